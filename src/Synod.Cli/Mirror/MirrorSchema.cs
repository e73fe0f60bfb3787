namespace Synod.Cli;

/// <summary>The tables and views of a mirror (docs/guides/mirror.md), the same in every database.</summary>
internal static class MirrorSchema
{
    /// <summary>A column of <see cref="Progress"/> that came with the tables of <see cref="GrantSchema"/>.</summary>
    public const string GrantsHeight = "grants_height";

    /// <summary>The last column of every table: the name of the row's ledger.</summary>
    public const string Ledger = "ledger";

    public static readonly MirrorTable<MirroredShard> Progress = new(
        "mirror", "shard", "How far the mirror is. Changed together with the rows, so that it goes on exactly there.",
        new("shard", ColumnType.Number, "The shard.", row => (long)row.Number),
        new("height", ColumnType.Number, "Its newest block that is in the tables; 0 for none.", row => (long)row.Height),
        new("entries", ColumnType.Number, "How many entries the shard has up to there.", row => (long)row.Entries),
        new("block", ColumnType.Text, "The hash of that block.", row => row.Block.ToString()),
        new("authors_height", ColumnType.Number, "Its newest block whose transactions have their authors.",
            row => (long)row.AuthorsHeight),
        new(GrantsHeight, ColumnType.Number, "Its newest block whose grants are in the tables.", row => (long)row.GrantsHeight));

    /// <summary>Only the mirror of a pattern has this table.</summary>
    public static readonly MirrorTable<MirrorProblem> Problems = new(
        "mirror_problems", "since", "A ledger that cannot be copied, so that its rows are missing or out of date.",
        new("problem", ColumnType.Text, "The reason.", row => row.Message),
        new("since", ColumnType.Time, "When the mirror noted this reason.", row => row.Since));

    public static readonly MirrorTable<MirroredAccount> Accounts = new(
        "accounts", "id", "An account.",
        new("id", ColumnType.Text, "Its id.", row => row.Entry.Id.Value),
        new("asset", ColumnType.Text, "What it counts: USD/2 is in cents.", row => row.Entry.Asset.Value),
        new("normal_side", ColumnType.Text, "credit or debit: the side on which its balance grows.",
            row => Texts.Side(row.Entry.NormalSide)),
        new("overdraft", ColumnType.Amount, "How far it may go against that side; null for unlimited.", row => row.Entry.Overdraft.Limit),
        new("status", ColumnType.Text, "open, frozen or closed.", _ => Texts.Status(AccountStatus.Open)),
        new("metadata", ColumnType.Json, "A map of strings; null for none.", row => row.Metadata),
        new("opened_at", ColumnType.Time, "When it was opened.", row => row.Entry.Timestamp),
        new("metadata_position", ColumnType.Number, "The index of the entry that set its metadata; null if an older version wrote the row.",
            row => (long)row.Position),
        new("day_limit", ColumnType.Amount, "The most that may be debited in a day; null for no limit.", _ => null),
        new("month_limit", ColumnType.Amount, "The most that may be debited in a month; null for no limit.", _ => null),
        new("week_limit", ColumnType.Amount, "The most that may be debited in a week; null for no limit.", _ => null));

    public static readonly MirrorTable<MirroredTransaction> Transactions = new(
        "transactions", "shard, position", "A transaction.",
        new("shard", ColumnType.Number, "The shard that decided it.", row => (long)row.Shard),
        new("position", ColumnType.Number, "The index of its entry in the tree of that shard, as in its receipt.",
            row => (long)row.Position),
        new("id", ColumnType.Text, "Its id.", row => row.Entry.Id.Value),
        new("reference", ColumnType.Text, "The reference that the client gave; empty for none.", row => row.Entry.Reference.Value),
        new("status", ColumnType.Text, "posted, pending, voided or expired.", row => row.IsReserved ? "pending" : "posted"),
        new("recorded_at", ColumnType.Time, "When it was made.", row => row.Entry.Timestamp),
        new("effective_at", ColumnType.Time, "From when on its postings count; null if nothing is posted.",
            row => row.IsReserved ? null : row.Entry.EffectiveAt),
        new("expires_at", ColumnType.Time, "When its reservation expires; null for never, or if it was posted at once.",
            row => (row.Entry as TransactionReserved)?.Expiry),
        new("ended_at", ColumnType.Time, "When its reservation was posted, voided or expired; null if it was not, or had none.", _ => null),
        new("reverses", ColumnType.Text, "The id of the transaction that this one undoes; null for none.",
            row => row.Entry.Original?.Value),
        new("part_of", ColumnType.Text, "The id of the reservation that this one posts a part of; null for none.",
            row => row.Entry.Additions?.Capture?.Reservation.Value),
        new("metadata", ColumnType.Json, "A map of strings, in its newest version; null for none.", row => row.Metadata),
        new("effective_day", ColumnType.Day, "The day of effective_at in the time zone of the ledger.",
            row => row.IsReserved ? null : row.Entry.EffectiveAt),
        new("author", ColumnType.Text, "The id of the key or token that submitted it; null if access control was off.",
            row => row.Author == AuthorId.None ? null : row.Author.ToString()),
        new("replaced_by", ColumnType.Text, "The id of the transaction that replaced its reservation; null for none.", _ => null));

    public static readonly MirrorTable<MirroredTransfer> Transfers = new(
        "transfers", "shard, position, number", "A transfer of a transaction, which has the same shard and position.",
        new("shard", ColumnType.Number, "The shard of the transaction.", row => (long)row.Transaction.Shard),
        new("position", ColumnType.Number, "The position of the transaction.", row => (long)row.Transaction.Position),
        new("number", ColumnType.Number, "Its place in the transaction, from 0.", row => (long)row.Number),
        new("debit_account", ColumnType.Text, "The account that is debited.", row => row.Transfer.Debit.Value),
        new("credit_account", ColumnType.Text, "The account that is credited.", row => row.Transfer.Credit.Value),
        new("amount", ColumnType.Amount, "What the transaction was made with, in minor units.", row => row.Transfer.Amount),
        new("posted", ColumnType.Amount, "How much of it is posted; null while it is reserved, 0 if it was released.",
            row => row.Transaction.IsReserved ? null : row.Transfer.Amount));

    /// <summary>The staging table for <see cref="ChangeAccounts"/>.</summary>
    public static readonly MirrorTable<MirroredChange> Changed = new(
        "changed", "id", "What changes of an account.",
        new("id", ColumnType.Text, "The account.", row => row.Entry.Id.Value),
        new("overdraft", ColumnType.Amount, "Its overdraft; null for unlimited.", row => row.Entry.Overdraft.Limit),
        new("status", ColumnType.Text, "Its status.", row => Texts.Status(row.Entry.Status)),
        new("metadata_position", ColumnType.Number, "The entry of its new metadata; null for none.", row => (long?)row.MetadataPosition),
        new("metadata", ColumnType.Json, "Its new metadata.", row => row.Metadata),
        new("day_limit", ColumnType.Amount, "Its limit for a day.", row => row.LimitPer(LimitPeriod.Day)),
        new("month_limit", ColumnType.Amount, "Its limit for a month.", row => row.LimitPer(LimitPeriod.Month)),
        new("week_limit", ColumnType.Amount, "Its limit for a week.", row => row.LimitPer(LimitPeriod.Week)));

    /// <summary>The staging table for <see cref="MarkTransactions"/>.</summary>
    public static readonly MirrorTable<MirroredMark> Marked = new(
        "marked", "shard, position", "The newest metadata of a transaction.",
        new("shard", ColumnType.Number, "The shard of the transaction.", row => (long)row.Shard),
        new("position", ColumnType.Number, "The position of the transaction.", row => (long)row.Position),
        new("metadata", ColumnType.Json, "Its metadata.", row => row.Metadata));

    /// <summary>The staging table for <see cref="NameAuthors"/>.</summary>
    public static readonly MirrorTable<MirroredAuthor> Authored = new(
        "authored", "shard, first_position", "Neighbouring entries of one author.",
        new("shard", ColumnType.Number, "Their shard.", row => (long)row.Shard),
        new("first_position", ColumnType.Number, "The first of them.", row => (long)row.First),
        new("last_position", ColumnType.Number, "The last of them.", row => (long)row.Last),
        new("author", ColumnType.Text, "The author.", row => row.Author.ToString()));

    /// <summary>The staging table for <see cref="EndReservations"/>.</summary>
    public static readonly MirrorTable<EndedTransfer> Ended = new(
        "ended", "shard, id, number", "What the end of a reservation did of its transfers.",
        new("shard", ColumnType.Number, "The shard of the transaction.", row => (long)row.Shard),
        new("id", ColumnType.Text, "The transaction.", row => row.Entry.Id.Value),
        new("number", ColumnType.Number, "The transfer; -1 for all.", row => (long)(row.Number ?? -1)),
        new("posted", ColumnType.Amount, "How much of it is posted.", row => row.Posted),
        new("status", ColumnType.Text, "What became of the transaction.", row => row.Status),
        new("ended_at", ColumnType.Time, "When.", row => row.Entry.Timestamp),
        new("effective_at", ColumnType.Time, "From when on it counts.", row => row.EffectiveAt),
        new("effective_day", ColumnType.Day, "The day of that.", row => row.EffectiveAt),
        new("replaced_by", ColumnType.Text, "Its successor.", row => (row.Entry as PendingVoided)?.ReplacedBy?.Value));

    // In the views and statements, a plus sign makes SQLite find a transaction by its id, and not by its shard or position.

    /// <summary>The views, each after those that it reads. A new column comes last, or PostgreSQL cannot replace the view.</summary>
    public static readonly MirrorView[] Views =
    [
        new("entries", "A posted line of an account: one for each side of each transfer.", """
            select a.debit_account as account, t.effective_at, t.id as transaction_id, t.reference, a.credit_account as other_account,
                   a.posted as debit, cast(0 as numeric) as credit, t.recorded_at, a.shard, a.position, a.number, t.effective_day,
                   a.ledger
            from transfers a join transactions t on t.ledger = a.ledger and t.shard = a.shard and t.position = a.position
            where a.posted > 0
            union all
            select a.credit_account, t.effective_at, t.id, t.reference, a.debit_account,
                   cast(0 as numeric), a.posted, t.recorded_at, a.shard, a.position, a.number, t.effective_day,
                   a.ledger
            from transfers a join transactions t on t.ledger = a.ledger and t.shard = a.shard and t.position = a.position
            where a.posted > 0
            """),
        new("open_parts", "A transfer of a transaction that has posted a part of a reservation, the rest of which is still reserved.", """
            select a.*
            from transactions t
                 join transactions r on r.ledger = t.ledger and +r.shard = t.shard and r.id = t.part_of and r.status = 'pending'
                 join transfers a on a.ledger = t.ledger and a.shard = t.shard and a.position = t.position
            where t.part_of is not null
            """),
        new("balances", "The totals of an account, in minor units. The balance is credits less debits: all of an asset come to zero. "
            + "The normal balance is that of the API: it grows on the normal side of the account.", """
            select account, max(asset) as asset, sum(credit) - sum(debit) as balance, sum(debit) as debits_posted,
                   sum(credit) as credits_posted, sum(reserved_debit) as debits_pending, sum(reserved_credit) as credits_pending,
                   (sum(credit) - sum(debit)) * max(sign) as normal_balance, ledger
            from (
                select id as account, asset, cast(0 as numeric) as debit, cast(0 as numeric) as credit,
                       cast(0 as numeric) as reserved_debit, cast(0 as numeric) as reserved_credit,
                       case normal_side when 'debit' then -1 else 1 end as sign, ledger
                from accounts
                union all
                select debit_account, cast(null as text), coalesce(posted, 0), cast(0 as numeric),
                       case when posted is null then amount else 0 end, cast(0 as numeric), null, ledger
                from transfers
                union all
                select credit_account, cast(null as text), cast(0 as numeric), coalesce(posted, 0),
                       cast(0 as numeric), case when posted is null then amount else 0 end, null, ledger
                from transfers
                union all
                select part.debit_account, cast(null as text), cast(0 as numeric), cast(0 as numeric), -part.amount, cast(0 as numeric),
                       null, part.ledger
                from open_parts as part
                union all
                select part.credit_account, cast(null as text), cast(0 as numeric), cast(0 as numeric), cast(0 as numeric), -part.amount,
                       null, part.ledger
                from open_parts as part
            ) as lines
            group by ledger, account
            """, Reads: "open_parts"),
    ];

    /// <summary>Changes the accounts that are in <see cref="Changed"/>.</summary>
    public const string ChangeAccounts = """
        update accounts set overdraft = changed.overdraft, status = changed.status,
            day_limit = changed.day_limit, month_limit = changed.month_limit, week_limit = changed.week_limit,
            metadata = case when changed.metadata_position is null then accounts.metadata else changed.metadata end,
            metadata_position = coalesce(changed.metadata_position, accounts.metadata_position)
        from changed where accounts.ledger = changed.ledger and accounts.id = changed.id;
        """;

    /// <summary>Gives the transactions that are in <see cref="Marked"/> their metadata.</summary>
    public const string MarkTransactions = """
        update transactions set metadata = marked.metadata
        from marked
        where transactions.ledger = marked.ledger and transactions.shard = marked.shard and transactions.position = marked.position;
        """;

    /// <summary>Gives transactions the authors that are in <see cref="Authored"/>.</summary>
    public const string NameAuthors = """
        update transactions set author = authored.author
        from authored
        where transactions.ledger = authored.ledger and transactions.shard = authored.shard
            and transactions.position between authored.first_position and authored.last_position;
        """;

    /// <summary>Ends the reservations that are in <see cref="Ended"/>.</summary>
    public const string EndReservations = """
        update transactions set status = ended.status, ended_at = ended.ended_at, effective_at = ended.effective_at,
            effective_day = ended.effective_day, replaced_by = ended.replaced_by
        from ended
        where transactions.ledger = ended.ledger and +transactions.shard = ended.shard and transactions.id = ended.id and ended.number <= 0;

        update transfers set posted = ended.posted
        from ended
             join transactions on transactions.ledger = ended.ledger and +transactions.shard = ended.shard and transactions.id = ended.id
        where transfers.ledger = transactions.ledger and transfers.shard = transactions.shard
            and transfers.position = +transactions.position and ended.number in (transfers.number, -1);
        """;

    /// <summary>The index that the mirror itself needs.</summary>
    public static string FirstIndexOf(MirrorScope scope) => $"create index transactions_id on transactions ({scope.KeyOf("id")})";

    /// <summary>
    /// The indexes for readers. They are created after the first load, which is much cheaper than maintaining them during it.
    /// </summary>
    public static string IndexesOf(MirrorScope scope) => $"""
        create index if not exists transactions_effective_at on transactions (effective_at);
        create index if not exists transactions_effective_day on transactions (effective_day);
        create index if not exists transactions_reference on transactions (reference) where reference <> '';
        create index if not exists transactions_reverses on transactions ({scope.KeyOf("reverses")}) where reverses is not null;
        create index if not exists transactions_part_of on transactions ({scope.KeyOf("part_of")}) where part_of is not null;
        create index if not exists transfers_debit_account on transfers ({scope.KeyOf("debit_account")});
        create index if not exists transfers_credit_account on transfers ({scope.KeyOf("credit_account")});
        """;
}
