using Microsoft.Extensions.Logging;

namespace Synod.Client;

/// <summary>Reads and sets charts. A refusal is a <see cref="SynodProblemException"/>.</summary>
internal interface IChartAccess
{
    Task<ChartDetails> ReadAsync(LedgerName ledger, CancellationToken cancellationToken);

    /// <param name="revision">The revision that was read.</param>
    Task<ChartDetails> SetAsync(
        LedgerName ledger, IReadOnlyList<ChartRule> rules, int revision, ChartDeclaration declaration, CancellationToken cancellationToken);
}

/// <summary>The charts as a client reaches them, with its key.</summary>
internal sealed class ClientCharts(ISynodClient client) : IChartAccess
{
    public Task<ChartDetails> ReadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        client.ReadChartAsync(ledger, cancellationToken);

    public Task<ChartDetails> SetAsync(
        LedgerName ledger, IReadOnlyList<ChartRule> rules, int revision, ChartDeclaration declaration,
        CancellationToken cancellationToken) => client.DeclareChartAsync(ledger, rules, revision, declaration, cancellationToken);
}

/// <summary>Gives a ledger its declared chart. The change names the revision that it replaces, so hosts need no lock.</summary>
internal static partial class DeclaredChart
{
    /// <summary>Carries out the <see cref="ChartPlan"/>.</summary>
    /// <exception cref="SynodProblemException">The chart conflicts with the declaration, or the service refuses the change.</exception>
    public static async Task ApplyAsync(IChartAccess charts, LedgerDeclaration ledger, ILogger log, CancellationToken cancellationToken)
    {
        while (ledger.Chart is not null && !await TryApplyAsync(charts, ledger, log, cancellationToken))
        {
            // Staff, or another instance of the application, have changed the chart since it was read.
        }
    }

    /// <summary>The refusal of a start or a write, because a ledger lacks its declared chart.</summary>
    public static SynodProblemException Refusal(string detail) => new(409, Problem.Of(ProblemCodes.LedgerConflict, detail));

    private static async Task<bool> TryApplyAsync(
        IChartAccess charts, LedgerDeclaration ledger, ILogger log, CancellationToken cancellationToken)
    {
        var chart = await charts.ReadAsync(ledger.Name, cancellationToken);
        switch (ChartPlan.For(ledger, chart))
        {
            case ChartPlan.Conflict conflict:
                throw Refusal(conflict.Reason);
            case ChartPlan.Update update:
                return await TryUpdateAsync(charts, ledger.Name, update, chart.Revision, log, cancellationToken);
            case ChartPlan.Superseded:
                LogSuperseded(log, ledger.Name, chart.Declaration!.Version);
                return true;
            default:
                return true;
        }
    }

    private static async Task<bool> TryUpdateAsync(
        IChartAccess charts, LedgerName ledger, ChartPlan.Update update, int revision, ILogger log, CancellationToken cancellationToken)
    {
        try
        {
            var set = await charts.SetAsync(ledger, update.Rules, revision, update.Declaration, cancellationToken);
            LogSet(log, ledger, set.Revision);
            return true;
        }
        catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.ChartChanged)
        {
            return false;
        }
        catch (SynodProblemException e) when (!update.ChangesRules && (e.Status == 403 || e.Problem.Code == ProblemCodes.Clock))
        {
            // The declared rules are in force, so the application can run.
            LogNotRecorded(log, ledger, e.Message);
            return true;
        }
    }

    [LoggerMessage(
        EventId = 2501, Level = LogLevel.Information,
        Message = "The ledger '{Ledger}' now has its declared chart, as revision {Revision}.")]
    private static partial void LogSet(ILogger log, LedgerName ledger, int revision);

    /// <seealso href="docs/operate/runbooks.md#a-declaration-is-not-applied"/>
    [LoggerMessage(
        EventId = 2502, Level = LogLevel.Warning,
        Message = "The ledger '{Ledger}' keeps the chart of a later declaration. To replace it, declare a Version above {Version}.")]
    private static partial void LogSuperseded(ILogger log, LedgerName ledger, int version);

    /// <seealso href="docs/operate/runbooks.md#a-declaration-is-not-applied"/>
    [LoggerMessage(
        EventId = 2506, Level = LogLevel.Warning,
        Message = "The ledger '{Ledger}' has the declared rules, but the declaration cannot be recorded: {Problem}")]
    private static partial void LogNotRecorded(ILogger log, LedgerName ledger, string problem);
}
