using Microsoft.Extensions.Logging;

namespace Synod.Client;

/// <summary>Reads and sets charts. A refusal is a <see cref="SynodProblemException"/>.</summary>
internal interface IChartAccess
{
    Task<ChartDetails> ReadAsync(LedgerName ledger, CancellationToken cancellationToken);

    /// <param name="revision">The revision that was read.</param>
    Task<ChartDetails> SetAsync(LedgerName ledger, IReadOnlyList<ChartRule> rules, int revision, CancellationToken cancellationToken);
}

/// <summary>The charts as a client reaches them, with its key.</summary>
internal sealed class ClientCharts(ISynodClient client) : IChartAccess
{
    public Task<ChartDetails> ReadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        client.ReadChartAsync(ledger, cancellationToken);

    public Task<ChartDetails> SetAsync(
        LedgerName ledger, IReadOnlyList<ChartRule> rules, int revision, CancellationToken cancellationToken) =>
        client.SetChartAsync(ledger, rules, revision, cancellationToken);
}

/// <summary>Gives a ledger its declared chart. The change names the revision that it replaces, so hosts need no lock.</summary>
internal static partial class DeclaredChart
{
    /// <summary>Sets the chart if the ledger has never had one, or has one of the earlier charts. Any other chart stays.</summary>
    public static async Task ApplyAsync(IChartAccess charts, LedgerDeclaration ledger, ILogger log, CancellationToken cancellationToken)
    {
        while (ledger.Chart is { } rules && !await TrySetAsync(charts, ledger, Normalized(rules), log, cancellationToken))
        {
            // Staff, or another version of the application, have changed the chart since it was read.
        }
    }

    // With their defaults filled in, as the service returns them.
    private static ValueList<ChartRule> Normalized(IReadOnlyList<ChartRule> rules) => Chart.Create(0, rules)!.Rules;

    private static string DifferenceOf(IReadOnlyList<ChartRule> stored, IReadOnlyList<ChartRule> declared)
    {
        var patterns = stored.Except(declared).Concat(declared.Except(stored)).Select(rule => $"'{rule.Accounts}'").Distinct().ToArray();
        return patterns is [] ? "the order of the rules" : "the rules for " + string.Join(", ", patterns);
    }

    private static async Task<bool> TrySetAsync(
        IChartAccess charts, LedgerDeclaration ledger, ValueList<ChartRule> declared, ILogger log, CancellationToken cancellationToken)
    {
        var chart = await charts.ReadAsync(ledger.Name, cancellationToken);
        var stored = Normalized(chart.Rules);
        var isSame = stored.SequenceEqual(declared);
        if (isSame && chart.Complete)
        {
            return true;
        }

        if (!isSame && chart.Revision > 0 && !ledger.EarlierCharts.Any(earlier => stored.SequenceEqual(Normalized(earlier))))
        {
            LogDiffers(log, ledger.Name, chart.Revision, DifferenceOf(stored, declared));
            return true;
        }

        try
        {
            var set = await charts.SetAsync(ledger.Name, declared, chart.Revision, cancellationToken);
            LogSet(log, ledger.Name, set.Revision);
            return true;
        }
        catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.ChartChanged)
        {
            return false;
        }
    }

    [LoggerMessage(
        EventId = 2501, Level = LogLevel.Information,
        Message = "The ledger '{Ledger}' now has its declared chart, as revision {Revision}.")]
    private static partial void LogSet(ILogger log, LedgerName ledger, int revision);

    /// <seealso href="docs/operate/runbooks.md#a-declaration-is-not-applied"/>
    [LoggerMessage(
        EventId = 2502, Level = LogLevel.Warning,
        Message = "The chart of '{Ledger}' (revision {Revision}) differs from the declared one in {Difference}, and stays as it is. "
            + "Declare its rules as Chart to keep them, or in EarlierCharts to replace them.")]
    private static partial void LogDiffers(ILogger log, LedgerName ledger, int revision, string difference);
}
