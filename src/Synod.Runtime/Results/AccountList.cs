using System.Numerics;

namespace Synod.Runtime;

/// <summary>A filter for accounts.</summary>
/// <param name="Prefix">The prefix of their ids; empty for all.</param>
/// <param name="Asset">Their asset; null for any.</param>
public sealed record AccountFilter(string Prefix, Asset? Asset)
{
    /// <summary>A text that their ids contain, ignoring case; empty for any.</summary>
    public string Search { get; init; } = "";

    /// <summary>A text that their ids or a value of their newest metadata contain, ignoring case; empty for any.</summary>
    public string Text { get; init; } = "";

    /// <summary>Pairs that their newest metadata has, maybe among others.</summary>
    public Metadata Metadata { get; init; } = Metadata.None;

    /// <summary>The <see cref="AccountList.Heights"/> of the page before, so that all pages have the same accounts; null for now.</summary>
    public ValueList<ulong>? Heights { get; init; }
}

/// <summary>A page of a list of accounts, in the order of their ids.</summary>
/// <param name="Accounts">The accounts.</param>
/// <param name="Next">The id after which the next page begins; null at the end.</param>
public sealed record AccountList(IReadOnlyList<ListedAccount> Accounts, AccountId? Next)
{
    private static readonly Comparer<AccountId> ById = Comparer<AccountId>.Create(
        (one, other) => string.CompareOrdinal(one.Value, other.Value));

    /// <summary>For each shard, the newest block whose accounts the list includes.</summary>
    public ValueList<ulong>? Heights { get; init; }

    /// <summary>Joins the pages of a ledger's shards.</summary>
    internal static AccountList Merge(IReadOnlyList<AccountList> pages, int limit)
    {
        var sorted = pages.Select(page => new SortedPage<ListedAccount, AccountId>(page.Accounts, page.Next)).ToArray();
        var merged = SortedPage<ListedAccount, AccountId>.Merge(sorted, account => account.Account.Id, ById, limit, PageSize.Of);
        return new AccountList(merged.Items, merged.Next) { Heights = ListedBlocks.Of([.. pages.Select(page => page.Heights)]) };
    }
}

/// <summary>An account in a list.</summary>
/// <param name="Shard">The number of its shard.</param>
/// <param name="Account">The account with its totals.</param>
/// <param name="Holds">Its holds for transactions that other shards decide. They are not in its totals.</param>
public sealed record ListedAccount(int Shard, Account Account, IReadOnlyList<Hold> Holds)
{
    /// <summary>Its newest metadata, if the list was filtered by text or metadata; null in other lists, and if it was erased.</summary>
    public Metadata? Metadata { get; init; }

    /// <summary>Its debit limits with their use, if the list was filtered by them; null in other lists.</summary>
    public IReadOnlyList<DebitLimitUsage>? DebitLimits { get; init; }

    /// <summary>
    /// The balance, less the amounts that reservations and transactions of other shards may still take. The overdraft is not included.
    /// </summary>
    public BigInteger Available
    {
        get
        {
            var totals = Account.Totals;
            var held = Holds.Aggregate(default(Held), (sum, hold) => sum + Held.Of(hold, Account.Id));
            return totals.Balance(Account.NormalSide) - (Account.NormalSide == NormalSide.Credit
                ? (BigInteger)totals.DebitsPending.Value + held.Debits
                : (BigInteger)totals.CreditsPending.Value + held.Credits);
        }
    }

    /// <summary>The account, with its reserved holds counted as pending.</summary>
    internal ListedAccount WithReserved(IReadOnlySet<(int Shard, ulong Position)> reserved)
    {
        var mine = Holds.Where(hold => reserved.Contains((Shard, hold.Position))).ToArray();
        return mine.Length == 0
            ? this
            : this with
            {
                Account = mine.Aggregate(Account, (account, hold) => account.WithPending(Held.Of(hold, account.Id))),
                Holds = [.. Holds.Except(mine)],
            };
    }
}
