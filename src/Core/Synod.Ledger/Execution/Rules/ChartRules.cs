namespace Synod.Ledger;

/// <summary>
/// The chart of accounts says which accounts may exist, which transfers are allowed, and which accounts open on first use.
/// </summary>
internal readonly struct ChartRules(BlockOverlay block)
{
    private Timestamp Time => block.Time;

    private AccountOverlay Accounts => block.Accounts;

    private Chart Chart => block.Chart;

    /// <summary>The refusal of a new transaction's transfers by the chart; null if it allows them.</summary>
    public Refusal? RefusalOf(ReadOnlySpan<Transfer> transfers)
    {
        foreach (ref readonly var transfer in transfers)
        {
            if (!Chart.Allows(transfer.Debit, transfer.Credit))
            {
                return Refusals.AgainstChart(transfer);
            }
        }

        return null;
    }

    /// <summary>The refusal of an account whose name, asset or normal side the chart does not allow; null if it allows them.</summary>
    public Refusal? RefusalOf(AccountOpened opened) =>
        Chart.Allows(opened.Id, opened.Asset, opened.NormalSide) ? null : Refusals.AgainstChart(opened.Id, Chart.RuleOf(opened.Id));

    /// <summary>The refusal of a new account such as <c>customers:</c> under the rule <c>customers:*</c>; null for any other.</summary>
    /// <remarks>For commands only. Chains may have such accounts, so entries are not checked.</remarks>
    public Refusal? RefusalOfEmptyPart(AccountId id) =>
        Chart.RuleOf(id) is { } rule && AccountPatterns.HasEmptyWildcard(rule.Accounts, id) ? Refusals.EmptyPart(id) : null;

    /// <summary>The missing accounts of this shard that a command opens by the chart, if it is accepted.</summary>
    public Account[] OpenedBy(Command command)
    {
        if (Chart.Rules.Count == 0)
        {
            return [];
        }

        return command switch
        {
            SubmitTransaction submit => OpenedBy(submit.Transfers),
            PrepareTransaction prepare => OpenedBy(prepare.Transfers),
            DecideTransaction decide => OpenedBy(decide.Transaction),
            _ => [],
        };
    }

    /// <summary>The change that gives a new account the debit limits of its rule; null if the rule has none.</summary>
    /// <param name="opened">The account's opening.</param>
    /// <param name="index">The opening's position in the tree.</param>
    public AccountChanged? DefaultLimitsOf(AccountOpened opened, ulong index) => Chart.DebitLimitsOf(opened.Id) is { } limits
        ? new(Time, opened.Id, Revision: 1, index, opened.Overdraft, AccountStatus.Open, Metadata: null) { DebitLimits = limits }
        : null;

    private Account[] OpenedBy(IReadOnlyList<Transfer> transfers)
    {
        var named = transfers.SelectMany(transfer => new[] { transfer.Debit, transfer.Credit });
        return [.. named.Where(IsMissing).Distinct().Select(Chart.NewAccount).OfType<Account>()];
    }

    private bool IsMissing(AccountId id) => Accounts.FindNumber(id) < 0 && block.Elsewhere(id) is null;
}
