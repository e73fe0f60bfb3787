using System.Diagnostics;

namespace Synod.Engine.Shards;

/// <content>The traces of the block's callers.</content>
internal sealed partial class PendingBlock
{
    /// <summary>Adds the entries of the traced callers to <see cref="BlockTraces"/>. The block must be sealed.</summary>
    public void RememberTraces()
    {
        List<TracedEntries>? traced = null;
        var first = 0;
        for (var piece = 0; piece < taken.Count; first += _counts[piece++])
        {
            if (taken[piece].Source.Caller is { Recorded: true, IdFormat: ActivityIdFormat.W3C, Id: { } traceParent }
                && FindEntries(first, _counts[piece]) is [_, ..] entries)
            {
                traced ??= [];
                traced.Add(new TracedEntries(entries[0], entries[^1], traceParent));
            }
        }

        if (traced is not null)
        {
            BlockTraces.OfProcess.Add(draft.BlockHash, [.. traced]);
        }
    }

    // The positions of the entries of some executed commands. Refusals, idempotent retries and previews have none.
    private ulong[] FindEntries(int first, int count) =>
        [.. _executed.GetRange(first, count).Where(one => one is { Other: null, Instead: null }).Select(one => one.Index)];
}
