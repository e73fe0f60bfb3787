using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Synod.Client;

/// <summary>The declaration of all ledgers whose names begin with a prefix. The name in it is not used.</summary>
internal sealed record PrefixDeclaration(string Prefix, LedgerDeclaration Ledgers);

/// <summary>
/// Applies the declarations with a prefix to one ledger at a time: when this process creates it, or first writes to it. So a start costs
/// nothing for each ledger, and a ledger that sleeps keeps its chart until it is used.
/// </summary>
internal sealed partial class PrefixDeclarations(
    IEnumerable<PrefixDeclaration> prefixes, IEnumerable<LedgerDeclaration> named, ILogger<LedgerDeclarations> log)
{
    private readonly PrefixDeclaration[] _longestFirst = [.. prefixes.OrderByDescending(one => one.Prefix.Length)];
    private readonly HashSet<LedgerName> _exempt = [LedgerName.Directory, .. named.Select(ledger => ledger.Name)];

    // An entry for each declared ledger that this process has created or written to.
    private readonly ConcurrentDictionary<LedgerName, ChartState> _states = new();
    private readonly ConcurrentDictionary<LedgerName, Task> _runningChecks = new();

    private enum ChartState
    {
        Unchecked,

        /// <summary>The chart could not be set, and the log has said so. The next write tries again.</summary>
        Refused,

        /// <summary>The ledger has this declaration, or a later one.</summary>
        Settled,
    }

    public bool IsEmpty => _longestFirst.Length == 0;

    /// <summary>Creates a ledger. If it is declared, it gets the declared chart, and the declared values in place of defaults.</summary>
    /// <param name="createAsync">Creates a ledger exactly as given.</param>
    public async Task<Written<LedgerSummary>> CreateAsync(
        CreateLedger ledger, Func<CreateLedger, Task<Written<LedgerSummary>>> createAsync, IChartAccess charts,
        CancellationToken cancellationToken)
    {
        if (Find(ledger.Name) is not { } declared)
        {
            return await createAsync(ledger);
        }

        var created = await createAsync(declared.FillIn(ledger));
        if (created.IsNew)
        {
            // A recovery with data loss may have lost an earlier ledger of this name.
            _states.TryRemove(ledger.Name, out _);
        }

        if (created.Value.State is not null || IsSettled(ledger.Name))
        {
            return created;
        }

        try
        {
            await ApplyAsync(ledger.Name, declared, charts, cancellationToken);
            return created;
        }
        catch (SynodException e) when (created.IsNew || e is not SynodProblemException { Problem.Code: ProblemCodes.LedgerConflict })
        {
            // The other exceptions would claim that nothing has happened.
            throw new SynodOutcomeUnknownException(
                $"The ledger '{ledger.Name}' exists, but may lack its declared chart. Repeat the call. {e.Message}", e);
        }
    }

    /// <summary>Gives a declared ledger its chart, unless this process has done so. If this fails, the write must not be sent.</summary>
    public Task BeforeWriteAsync(LedgerName ledger, IChartAccess charts, CancellationToken cancellationToken)
    {
        if (IsSettled(ledger) || Find(ledger) is not { Chart: not null } declared)
        {
            return Task.CompletedTask;
        }

        return CheckTogetherAsync(ledger, declared, charts, cancellationToken);
    }

    private bool IsSettled(LedgerName ledger) => _states.GetValueOrDefault(ledger) == ChartState.Settled;

    private LedgerDeclaration? Find(LedgerName ledger)
    {
        if (_exempt.Contains(ledger))
        {
            return null;
        }

        return Array.Find(_longestFirst, one => ledger.Value.StartsWith(one.Prefix, StringComparison.Ordinal))?.Ledgers;
    }

    // Concurrent first writes wait for one check. They do not share its failure, which may be the cancellation of its caller.
    private async Task CheckTogetherAsync(
        LedgerName ledger, LedgerDeclaration declared, IChartAccess charts, CancellationToken cancellationToken)
    {
        var own = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            var first = _runningChecks.GetOrAdd(ledger, own.Task);
            if (first != own.Task)
            {
                await first.WaitAsync(cancellationToken);
            }

            if (!IsSettled(ledger))
            {
                await ApplyAsync(ledger, declared, charts, cancellationToken);
            }
        }
        finally
        {
            _runningChecks.TryRemove(KeyValuePair.Create(ledger, own.Task));
            own.SetResult();
        }
    }

    private async Task ApplyAsync(LedgerName ledger, LedgerDeclaration declared, IChartAccess charts, CancellationToken cancellationToken)
    {
        try
        {
            await DeclaredChart.ApplyAsync(charts, declared with { Name = ledger }, log, cancellationToken);
            _states[ledger] = ChartState.Settled;
        }
        catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.LedgerSealed)
        {
            // The seal refuses new writes itself, and lets retries and erasures pass. The chart is set after an undeletion.
        }
        catch (SynodProblemException e) when (e.Status is 400 or 403 or 409 or 422)
        {
            if (_states.TryAdd(ledger, ChartState.Refused))
            {
                LogRefused(log, ledger, e.Detail);
            }

            throw DeclaredChart.Refusal($"The application refuses writes to '{ledger}', which cannot get its declared chart. {e.Detail}");
        }
    }

    /// <seealso href="docs/operate/runbooks.md#a-declaration-is-not-applied"/>
    [LoggerMessage(
        EventId = 2500, Level = LogLevel.Error,
        Message = "The ledger '{Ledger}' cannot be given its declared chart, so this process refuses writes to it: {Problem}")]
    private static partial void LogRefused(ILogger log, LedgerName ledger, string problem);
}
