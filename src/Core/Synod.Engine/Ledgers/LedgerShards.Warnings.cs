using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <content>
/// Warnings of refusals in a ledger with several shards. A shard cannot tell whether a refusal is final while the account has prepared
/// legs, and the last try may even be a preview. So the router reports each refusal that it returns.
/// </content>
public sealed partial class LedgerShards
{
    /// <summary>Gets a line for each refusal that could not be reported.</summary>
    public ILogger Log { get; init; } = NullLogger.Instance;

    private async ValueTask<IReadOnlyList<CommandResult>> WarnOfRefusalsAsync(
        ValueTask<IReadOnlyList<CommandResult>> submission, CancellationToken cancellationToken)
    {
        var results = await submission;
        if (results is CommandResults { HasRefusals: false } or [CommandResult.Done])
        {
            return results;
        }

        var limits = results.OfType<CommandResult.Refused>()
            .Select(refused => FinalRefusals.LimitToWarnOf(refused.Why))
            .OfType<AccountDebitLimit>()
            .DistinctBy(limit => (limit.Account, limit.Per));

        // A caller that gives up gets its results at once, and the warnings go on without it.
        await Task.WhenAll(limits.Select(WarnOfAsync)).WaitAsync(cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return results;
    }

    private async Task WarnOfAsync(AccountDebitLimit limit)
    {
        var shard = ShardOf(limit.Account);
        try
        {
            if (!await shard.RunAsync(new WarnOfRefusal(limit), CancellationToken.None))
            {
                NoteMissedWarning(shard, cause: null);
            }
        }
        catch (Exception e)
        {
            NoteMissedWarning(shard, e);
        }
    }

    private void NoteMissedWarning(IShard shard, Exception? cause)
    {
        ShardMetrics.CountMissedWarning();
        LogMissedWarning(Log, cause, shard.Key);
    }

    /// <seealso href="docs/operate/runbooks.md#a-shard-does-not-answer"/>
    [LoggerMessage(
        EventId = 2224, Level = LogLevel.Warning,
        Message = "{Shard} may have missed the warning that a debit limit has refused a payment. The limit's next refusal warns.")]
    private static partial void LogMissedWarning(ILogger log, Exception? cause, ShardKey shard);
}
