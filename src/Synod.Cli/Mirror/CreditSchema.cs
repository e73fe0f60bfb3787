namespace Synod.Cli;

/// <summary>A mirror's views for the finance of prepaid credit (docs/guides/mirror.md, "Credit by month").</summary>
/// <remarks>They count only posted amounts. So it does not matter whether a reservation draws from grants when it is made.</remarks>
internal static class CreditSchema
{
    // A correction may have a new payer repay the former one, or a former payee pay the new one (docs/reference/api/billing.md). The side
    // of such a line does not tell its column. The account's role in the order does.
    // corrections: the charges with an id "synod:correction:NUMBER:ORDER", in the order of their numbers.
    // steps: a corrected order's first transaction, and those that replaced it.
    // charges: the transfers of both. The cross joins keep SQLite from scanning a ledger's transfers for each correction.
    // roles: an account is a payer if the order has debited it before crediting it, and a payee in the opposite case. An account that
    //   began on both sides at once has no role.
    private const string RolesInOrders = """
        corrections as (
            select ledger, substr(ltrim(substr(id, 18), '0123456789'), 2) as order_id, id,
                   row_number() over (order by length(id), id) as turn
            from transactions where substr(id, 1, 17) = 'synod:correction:' and reverses is null
        ), steps (ledger, order_id, id) as (
            select ledger, order_id, order_id from corrections
            union
            select s.ledger, s.order_id, t.replaced_by
            from steps s join transactions t on t.ledger = s.ledger and t.id = s.id where t.replaced_by is not null
        ), charges as (
            select c.ledger, c.order_id, c.turn, a.debit_account, a.credit_account
            from (select ledger, order_id, id, turn from corrections union all select ledger, order_id, id, 0 from steps) as c
                 cross join transactions t cross join transfers a
            where t.ledger = c.ledger and t.id = c.id and a.ledger = t.ledger and a.shard = t.shard and a.position = t.position
        ), roles as (
            select ledger, order_id, account,
                   case when min(credited) is null or min(debited) < min(credited) then true
                        when min(debited) is null or min(credited) < min(debited) then false end as is_payer
            from (
                select ledger, order_id, debit_account as account, turn as debited, cast(null as bigint) as credited from charges
                union all
                select ledger, order_id, credit_account, cast(null as bigint), turn from charges
            ) as sides
            group by ledger, order_id, account
        )
        """;

    private static readonly MirrorView Accounts = new(
        "credit_accounts",
        "An account of the credit of a customer: by default, one that has held a grant. You may replace this view.",
        "select distinct ledger, account from grant_changes");

    // reversals: an undo counts in the column of its original, so a refund lowers "used", and a chargeback lowers "given". The reversal of
    //   an undo repeats the original. The root is the transaction with which such a series began.
    // grant_lines: the posted changes of each grant, with a sign and their running total.
    // grant_parts: a total below zero is a charge, which permanent money has paid. So only the change above zero belongs to the grant.
    // parts: permanent money has each whole line of the account, less the parts of its grants.
    // lines: each part, and whether it counts as used.
    private static readonly MirrorView Changes = new(
        "credit_changes",
        "What a transaction added to or took from the grants of one giver in a credit account. The giver is null for permanent money.",
        $"""
        with recursive {RolesInOrders}, reversals (ledger, id, root, is_undo) as (
            select t.ledger, t.id, original.id, true
            from transactions t join transactions original on original.ledger = t.ledger and original.id = t.reverses
            where t.reverses is not null and original.reverses is null
            union all
            select t.ledger, t.id, r.root, not r.is_undo from reversals r join transactions t on t.ledger = r.ledger and t.reverses = r.id
        ), grant_lines as (
            select ledger, changed_by, account, giver, kind,
                   case when kind in ('given', 'returned') then amount else -amount end as amount,
                   sum(case when kind in ('given', 'returned') then amount else -amount end) over (
                       partition by ledger, account, transaction_id, giver, original_expires_at order by position, number) as total
            from grant_changes where pending = 0
        ), grant_parts as (
            select ledger, changed_by, account, giver, kind in ('drawn', 'lapsed') as is_debit, kind = 'lapsed' as is_lapse,
                   case when total > 0 then total else 0 end - case when total > amount then total - amount else 0 end as amount
            from grant_lines
        ), parts as (
            select ledger, changed_by as id, account, giver, is_debit, is_lapse, amount from grant_parts
            union all
            select ledger, changed_by, account, null, is_debit, false, -amount from grant_parts
            union all
            select t.ledger, t.id, a.debit_account, null, true, false, -a.posted
            from transfers a join transactions t on t.ledger = a.ledger and t.shard = a.shard and t.position = a.position
            where a.posted > 0
            union all
            select t.ledger, t.id, a.credit_account, null, false, false, a.posted
            from transfers a join transactions t on t.ledger = a.ledger and t.shard = a.shard and t.position = a.position
            where a.posted > 0
        ), lines as (
            select p.*, coalesce(o.is_payer, p.is_debit <> coalesce(r.is_undo, false)) as is_use
            from parts p
                 left join reversals r on r.ledger = p.ledger and r.id = p.id
                 left join corrections c on c.ledger = p.ledger and c.id = coalesce(r.root, p.id)
                 left join roles o on o.ledger = c.ledger and o.order_id = c.order_id and o.account = p.account
        )
        select * from (
            select p.ledger, t.effective_day, p.id as transaction_id, p.account, a.asset, p.giver,
                   sum(case when not p.is_use then p.amount else 0 end) as given,
                   sum(case when p.is_use and not p.is_lapse then -p.amount else 0 end) as used,
                   sum(case when p.is_lapse then -p.amount else 0 end) as lapsed
            from lines p
                 join accounts a on a.ledger = p.ledger and a.id = p.account
                 join transactions t on t.ledger = p.ledger and t.id = p.id
            where (p.ledger, p.account) in (select ledger, account from credit_accounts)
            group by p.ledger, t.effective_day, p.id, p.account, a.asset, p.giver
        ) as changes
        where given <> 0 or used <> 0 or lapsed <> 0
        """,
        Reads: Accounts.Name);

    /// <summary>The views, each after those that it reads.</summary>
    /// <param name="month">The database's expression for the month of <c>effective_day</c>, such as 2026-11.</param>
    public static IEnumerable<MirrorView> Views(string month) => [Accounts, Changes, Months(month)];

    // Each ledger and giver gets a line of zeros for every month, so that the credit of an idle tenant is outstanding in that month too.
    private static MirrorView Months(string month) => new(
        "credit_months",
        "The credit of one giver in a ledger and month, and what is outstanding at its end. The giver is null for permanent money.",
        $"""
        with sums as (
            select ledger, {month} as month, asset, giver,
                   sum(given) as given, sum(used) as used, sum(lapsed) as lapsed
            from credit_changes group by 1, 2, 3, 4
        ), lines as (
            select * from sums
            union all
            select g.ledger, m.month, g.asset, g.giver, 0, 0, 0
            from (select distinct ledger, asset, giver from sums) as g cross join (select distinct month from sums) as m
        )
        select * from (
            select ledger, month, asset, giver, sum(given) as given, sum(used) as used, sum(lapsed) as lapsed,
                   sum(sum(given - used - lapsed)) over (partition by ledger, asset, giver order by month) as outstanding
            from lines group by ledger, month, asset, giver
        ) as months
        where given <> 0 or used <> 0 or lapsed <> 0 or outstanding <> 0
        """,
        Reads: Changes.Name);
}
