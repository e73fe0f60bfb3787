namespace Synod.Cli;

/// <summary>A mirror's tables and view for credits that expire (docs/guides/mirror.md, "Grants").</summary>
internal static class GrantSchema
{
    public static readonly MirrorTable<MirroredGrantChange> Changes = new(
        "grant_changes", "shard, position, number", "The effect of a transfer on a grant.",
        new("shard", ColumnType.Number, "The shard of its entry.", row => (long)row.Shard),
        new("position", ColumnType.Number, "The index of its entry in the tree of that shard.", row => (long)row.Position),
        new("number", ColumnType.Number, "Its place among the changes of that entry, from 0.", row => (long)row.Number),
        new("account", ColumnType.Text, "The account that holds the grant.", row => row.Holder.Value),
        new("transaction_id", ColumnType.Text, "The transaction that gave the grant.", row => row.Change.Transaction.Value),
        new("giver", ColumnType.Text, "The account that the grant debited.", row => row.Change.Giver.Value),
        new("original_expires_at", ColumnType.Time, "The expiry that the grant was given with.", row => row.Change.ExpiresAt),
        new("kind", ColumnType.Text, "given, drawn, returned or lapsed.", row => Texts.Of(row.Change.Kind)),
        new("amount", ColumnType.Amount, "The amount, in minor units.", row => row.Change.Amount),
        new("pending", ColumnType.Number, "1 for the draw of a pending transaction, which its posting reports again; otherwise 0.",
            row => row.IsPending ? 1L : 0L),
        new("changed_by", ColumnType.Text, "The transaction of the transfer.", row => row.ChangedBy.Value),
        new("reservation", ColumnType.Text, "The pending transaction that the entry makes, posts or captures from; null for none.",
            row => row.Reservation?.Value),
        new("effective_day", ColumnType.Day, "The effective date in the time zone of the ledger; null if pending is 1.",
            row => row.IsPending ? null : row.Entry.EffectiveAt));

    public static readonly MirrorTable<MirroredGrantExpiry> Expiries = new(
        "grant_expiries", "shard, position, number", "A change of the expiry of a grant.",
        new("shard", ColumnType.Number, "The shard of its entry.", row => (long)row.Shard),
        new("position", ColumnType.Number, "The index of its entry in the tree of that shard.", row => (long)row.Position),
        new("number", ColumnType.Number, "Its place among the grants of that entry, from 0.", row => (long)row.Number),
        new("account", ColumnType.Text, "The account that holds the grant.", row => row.Grant.Holder.Value),
        new("transaction_id", ColumnType.Text, "The transaction that gave the grant.", row => row.Entry.Id.Value),
        new("giver", ColumnType.Text, "The account that the grant debited.", row => row.Grant.Giver.Value),
        new("original_expires_at", ColumnType.Time, "The expiry that the grant was given with.", row => row.Grant.OriginalExpiresAt),
        new("expires_at", ColumnType.Time, "The new expiry.", row => row.Entry.ExpiresAt),
        new("recorded_at", ColumnType.Time, "When it was changed.", row => row.Entry.Timestamp));

    // The posted changes add up to the amount left, plus the reserved amount, less the charge. A grant with a charge has nothing left.
    // A reservation holds a part of a grant only if it drew when it was made, as those of version 2.0 did. Its captures spend that part.
    // The plus sign makes SQLite find a reservation by its id, and not among all transactions of its shard.
    public static readonly MirrorView View = new("grants", "A grant, with its present expiry and its totals in minor units.", """
        select g.account, a.asset, g.transaction_id, g.giver, g.original_expires_at,
               coalesce((select e.expires_at from grant_expiries e
                         where e.ledger = g.ledger and e.account = g.account and e.transaction_id = g.transaction_id and e.giver = g.giver
                             and e.original_expires_at = g.original_expires_at
                         order by e.position desc limit 1), g.original_expires_at) as expires_at,
               g.given, g.lapsed, g.reserved,
               case when g.unspent > g.reserved then g.unspent - g.reserved else 0 end as remaining,
               case when g.unspent < g.reserved then g.reserved - g.unspent else 0 end as charged,
               g.ledger
        from (
            select ledger, account, transaction_id, giver, original_expires_at, sum(given) as given, sum(lapsed) as lapsed,
                   sum(case when held > 0 then held else 0 end) as reserved, sum(unspent) as unspent
            from (
                select c.ledger, c.account, c.transaction_id, c.giver, c.original_expires_at,
                       sum(case when c.kind = 'given' then c.amount else 0 end) as given,
                       sum(case when c.kind = 'lapsed' then c.amount else 0 end) as lapsed,
                       sum(case when r.id is null then 0 when c.pending = 1 then c.amount else -c.amount end) as held,
                       sum(case when c.pending = 1 then 0 when c.kind in ('given', 'returned') then c.amount else -c.amount end) as unspent
                from grant_changes c
                     left join transactions r on r.ledger = c.ledger and r.id = c.reservation and +r.shard = c.shard
                         and r.status = 'pending'
                group by c.ledger, c.account, c.transaction_id, c.giver, c.original_expires_at, r.id
            ) as by_reservation
            group by ledger, account, transaction_id, giver, original_expires_at
        ) as g join accounts a on a.ledger = g.ledger and a.id = g.account
        """);

    /// <summary>The indexes for readers, which are created with <see cref="MirrorSchema.IndexesOf"/>.</summary>
    public static string IndexesOf(MirrorScope scope) => $"""
        create index if not exists grant_changes_grant on grant_changes ({scope.KeyOf("account, transaction_id")});
        create index if not exists grant_expiries_grant on grant_expiries ({scope.KeyOf("account, transaction_id")});
        """;
}
