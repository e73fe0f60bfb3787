using Synod.Client;

namespace Synod.Gateway;

/// <summary>
/// The charts as the application that hosts the ledgers reaches them. It has declared the charts, so the caller of a write needs no
/// permission for the change, and is not its author.
/// </summary>
internal sealed class ServiceCharts(ILedgerService ledgers) : IChartAccess
{
    /// <summary>Gives the ledger of a write its declared chart, unless this process has done so.</summary>
    /// <param name="declared">The host's declarations with a prefix; null for none.</param>
    public static Task BeforeAsync(
        object request, PrefixDeclarations? declared, ILedgerService ledgers, CancellationToken cancellationToken)
    {
        if (declared is null or { IsEmpty: true } || request is not LedgerCommand command || ChangesLedgerItself(command))
        {
            return Task.CompletedTask;
        }

        return declared.BeforeWriteAsync(command.Name, new ServiceCharts(ledgers), cancellationToken);
    }

    public async Task<ChartDetails> ReadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        ResponseMapper.Of(await ledgers.AskAsync(ledger, new ReadChart(), cancellationToken));

    public async Task<ChartDetails> SetAsync(
        LedgerName ledger, IReadOnlyList<ChartRule> rules, int revision, CancellationToken cancellationToken)
    {
        // This lasts only until the method returns.
        Authorship.Current = AuthorId.None;
        try
        {
            return ResponseMapper.Of(await ledgers.AskAsync(ledger, new ChangeChart(rules, revision), cancellationToken));
        }
        catch (Exception e) when (e is RefusedException or UpgradeIncompleteException)
        {
            var problem = ProblemMapper.ProblemOf(e);
            throw new SynodProblemException(problem.Type.Status, Client.Problem.Of(problem.Type.Name, problem.Detail));
        }
    }

    private static bool ChangesLedgerItself(LedgerCommand command) => command.Kind
        is "create-ledger" or "join-consortium" or "change-chart" or "delete-ledger" or "undelete-ledger" or "purge-ledger";
}
