using System.Numerics;

namespace Synod.Runtime;

/// <summary>A filter for accounts.</summary>
/// <param name="Prefix">Only accounts whose ids begin with this; empty for all.</param>
/// <param name="Asset">Only accounts of this asset; null for any.</param>
public sealed record AccountFilter(string Prefix, Asset? Asset)
{
    /// <summary>Only accounts whose id contains this text, ignoring case; empty for any.</summary>
    public string Search { get; init; } = "";

    /// <summary>
    /// Only accounts that contain this text in their id or in a value of their newest metadata, ignoring case and accents; empty for any.
    /// </summary>
    public string Text { get; init; } = "";

    /// <summary>Only accounts whose newest metadata includes all of these key-value pairs.</summary>
    public Metadata Metadata { get; init; } = Metadata.None;

    /// <summary>
    /// The <see cref="AccountList.Heights"/> of the previous page, so that accounts opened since then are left out of all pages; null to
    /// list the accounts that exist now.
    /// </summary>
    public ValueList<ulong>? Heights { get; init; }
}

/// <summary>A page of a list of accounts, in the order of their ids.</summary>
/// <param name="Accounts">The accounts.</param>
/// <param name="Next">The id after which the next page begins; null at the end.</param>
public sealed record AccountList(IReadOnlyList<ListedAccount> Accounts, AccountId? Next)
{
    private static readonly Comparer<AccountId> ById = Comparer<AccountId>.Create(
        (one, other) => string.CompareOrdinal(one.Value, other.Value));

    /// <summary>For each shard, the height of the block as of which the list was made. Accounts opened later are left out.</summary>
    public ValueList<ulong>? Heights { get; init; }

    /// <summary>Merges one page from each of a ledger's shards into one page, sorted by id.</summary>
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
/// <param name="Holds">
/// Some of its prepared legs: amounts set aside for transactions that another shard decides. <see cref="SumHeld"/> adds up all of them.
/// </param>
public sealed record ListedAccount(int Shard, Account Account, IReadOnlyList<Hold> Holds)
{
    // A page may have a thousand accounts, so each lists only a few legs of pending transactions.
    private const int MaxPendingLegs = 8;

    /// <inheritdoc cref="AccountView.Legs"/>
    public LegSummary? Legs { get; init; }

    /// <summary>The account's newest metadata. Null unless the list was filtered by text or metadata, and null if it was erased.</summary>
    public Metadata? Metadata { get; init; }

    /// <summary>The account's debit limits and how much of each is used. Null unless the list was filtered by the use of limits.</summary>
    public IReadOnlyList<DebitLimitUsage>? DebitLimits { get; init; }

    /// <summary>
    /// The balance, less the amounts that pending transactions and prepared legs (funds set aside for cross-shard transactions) may still
    /// take. The overdraft is not included.
    /// </summary>
    public BigInteger Available
    {
        get
        {
            var totals = Account.Totals;
            var held = SumHeld();
            return totals.Balance(Account.NormalSide) - (Account.NormalSide == NormalSide.Credit
                ? (BigInteger)totals.DebitsPending.Value + held.Debits
                : (BigInteger)totals.CreditsPending.Value + held.Credits);
        }
    }

    /// <inheritdoc cref="AccountView.SumHeld"/>
    public Held SumHeld() => LegSummary.Sum(Account.Id, Holds, Legs);

    /// <summary>Returns an account of a shard with its legs.</summary>
    internal static ListedAccount Of(ShardState state, Account account)
    {
        var (holds, legs) = state.Legs.Of(account.Id, MaxPendingLegs);
        return new ListedAccount(state.Key.Number, account, holds) { Legs = legs };
    }

    /// <inheritdoc cref="AccountView.WithMarkedAsPending"/>
    internal ListedAccount WithMarkedAsPending() => Legs is { MarkedCount: > 0 } legs
        ? this with { Account = Account.WithPending(legs.Marked), Legs = legs with { Unlisted = legs.Unlisted - legs.Marked } }
        : this;
}
