using Synod.Engine.Hosts;
using Synod.Engine.Ports;

namespace Synod.Cli;

/// <summary>Gives a restored or promoted store the heads and timers of its ledgers, so that its first start need not open them.</summary>
internal static class RestoredHeads
{
    private const int WritesAtOnce = 64;

    /// <summary>Writes the heads to a store that no process uses.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public static async Task WriteAsync(CommandSession session, IStoreAcceptors store, IReadOnlyList<SleepingHead> heads)
    {
        var sleep = new RestoredSleep(store, session.Host.Clock);
        await Workers.RunAsync(heads, WritesAtOnce, AddAsync, session.Cancel);
        await sleep.EndAsync(heads.Select(head => head.Time).DefaultIfEmpty().Max(), session.Cancel);

        async Task<bool> AddAsync(SleepingHead head)
        {
            await sleep.AddAsync(head, session.Cancel);
            return true;
        }
    }
}
