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
        ServiceRequest request, PrefixDeclarations? declared, ILedgerService ledgers, CancellationToken cancellationToken)
    {
        if (declared is null or { IsEmpty: true } || request is not { IsWrite: true, About: { } ledger } || ChangesLedgerItself(request))
        {
            return Task.CompletedTask;
        }

        var charts = new ServiceCharts(ledgers);
        return request.Kind == "change-chart"
            ? charts.BeforeEditAsync(ledger, declared, cancellationToken)
            : charts.BeforeWriteAsync(ledger, declared, cancellationToken);
    }

    /// <summary>Gives a ledger its declared chart, unless this process has done so.</summary>
    /// <exception cref="RefusedException">The ledger cannot get that chart, so the write must not be made.</exception>
    public async Task BeforeWriteAsync(LedgerName ledger, PrefixDeclarations declared, CancellationToken cancellationToken)
    {
        try
        {
            await declared.BeforeWriteAsync(ledger, this, cancellationToken);
        }
        catch (SynodProblemException e)
        {
            throw new RefusedException(new(RefusalCode.LedgerConflict, e.Detail));
        }
    }

    /// <summary>Records a ledger's declaration before its chart is edited, so that the ledger can refuse the edit.</summary>
    public async Task BeforeEditAsync(LedgerName ledger, PrefixDeclarations declared, CancellationToken cancellationToken)
    {
        try
        {
            await declared.BeforeWriteAsync(ledger, this, cancellationToken);
        }
        catch (SynodProblemException)
        {
            // The chart conflicts with the declaration, and the edit may be the remedy.
        }
    }

    public async Task<ChartDetails> ReadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        ResponseMapper.Of(await ledgers.RunAsync(ledger, new ReadChart(), cancellationToken));

    public async Task<ChartDetails> SetAsync(
        LedgerName ledger, IReadOnlyList<ChartRule> rules, int revision, ChartDeclaration declaration, CancellationToken cancellationToken)
    {
        // This lasts only until the method returns.
        Authorship.Current = AuthorId.None;
        try
        {
            var change = new ChangeChart(rules, revision) { Declaration = declaration };
            return ResponseMapper.Of(await ledgers.RunAsync(ledger, change, cancellationToken));
        }
        catch (RefusedException e)
        {
            var problem = ProblemMapper.ProblemOf(e);
            throw new SynodProblemException(problem.Type.Status, Client.Problem.Of(problem.Type.Name, problem.Detail));
        }
    }

    private static bool ChangesLedgerItself(ServiceRequest request) => request.Kind
        is "create-ledger" or "join-consortium" or "declare-chart" or "delete-ledger" or "undelete-ledger" or "purge-ledger";
}
