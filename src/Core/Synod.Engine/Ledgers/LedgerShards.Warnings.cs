using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <content>
/// Warnings of refusals in a ledger with several shards. A shard cannot tell whether a refusal is final while the account has prepared
/// legs, and the last try may even be a preview. So the router reports each refusal that it returns.
/// </content>
public sealed partial class LedgerShards
{
    private async ValueTask<IReadOnlyList<CommandResult>> WarnOfRefusalsAsync(ValueTask<IReadOnlyList<CommandResult>> submission)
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
        await Task.WhenAll(limits.Select(WarnOfAsync));
        return results;
    }

    private async Task WarnOfAsync(AccountDebitLimit limit)
    {
        try
        {
            await ShardOf(limit.Account).RunAsync(new WarnOfRefusal(limit), CancellationToken.None);
        }
        catch (Exception e) when (e is UnavailableException or OutcomeUnknownException or StoreException or NoQuorumException)
        {
            // The caller's results stand, and the limit's next refusal warns.
        }
    }
}
