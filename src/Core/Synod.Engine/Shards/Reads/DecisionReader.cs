using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>Reads from a coordinator shard's chain what it has decided about a participant's legs.</summary>
/// <param name="participant">The number of the participant.</param>
/// <param name="unindexed">The newest blocks, if the index lacks them.</param>
internal sealed class DecisionReader(
    int participant, ShardLayout layout, ChosenBlocks blocks, UnindexedBlocks unindexed, EarlierTransactions earlier)
{
    // The most parts of one pending transaction in one answer. Each answer walks back through all parts that the participant lacks.
    private const int MaxPartsAtOnce = 10_000;

    /// <summary>Returns the decision about the leg of a transaction that the shard has.</summary>
    /// <param name="lastCapture">The position of the newest capture, if the transaction was pending at <paramref name="size"/>.</param>
    /// <param name="size">A size of the shard's tree from before <paramref name="place"/> was read.</param>
    public async ValueTask<HoldDecision> DecisionAsync(
        Hold hold, TransactionPlace place, ulong? lastCapture, ulong size, CancellationToken cancellationToken)
    {
        var creation = (TransactionEntry)await EntryAsync(place.Creation, cancellationToken);
        if (creation.Agreement?.Names(participant, hold.Position) != true)
        {
            // The asking shard must release its prepared leg (the part that it has set aside), because the transaction was decided without
            // that leg: either on a single shard, or with a leg from another attempt.
            return await ReleasedAsync(place.Creation, cancellationToken);
        }

        if (creation is TransactionReserved
            && await CapturesAfterAsync(hold, place.Resolution ?? lastCapture, cancellationToken) is [_, ..] positions)
        {
            var parts = new List<HoldDecision>();
            foreach (var position in positions.Take(MaxPartsAtOnce))
            {
                parts.Add(await PartAsync(position, cancellationToken));
            }

            return parts[0] with { LaterParts = parts.Skip(1).ToArray() };
        }

        var end = place.Resolution is { } resolved ? await EntryAsync(resolved, cancellationToken) : null;
        return (creation, end as ResolutionEntry ?? (end as TransactionPosted)?.ToResolution()) switch
        {
            (TransactionPosted posted, _) =>
                await CommittedAsync(place.Creation, posted, posted.Transfers, cancellationToken),
            (_, null) => new HoldDecision(HoldOutcome.Reserved, default, null) { AsOf = size },
            (_, PendingPosted posted) =>
                await CommittedAsync(place.Resolution!.Value, posted, posted.Transfers, cancellationToken),
            _ => await ReleasedAsync(place.Resolution!.Value, cancellationToken),
        };
    }

    /// <summary>Returns the decision about the leg of a transaction that the shard does not have.</summary>
    public async ValueTask<HoldDecision> AbortOfAsync(Hold hold, CancellationToken cancellationToken)
    {
        var aborted = unindexed.FindAbort(hold.Id)
            ?? (await earlier.LastAbortsAsync([hold.Id], cancellationToken)).GetValueOrDefault(hold.Id);
        return aborted.Attempt >= hold.Attempt
            ? await ReleasedAsync(aborted.Index, cancellationToken)
            : new HoldDecision(HoldOutcome.Undecided, default, null);
    }

    /// <summary>
    /// Returns the positions of the captures (partial postings) of a pending transaction that the participant shard has not recorded yet,
    /// the oldest first.
    /// </summary>
    private async ValueTask<List<ulong>> CapturesAfterAsync(Hold hold, ulong? newest, CancellationToken cancellationToken)
    {
        var at = newest;
        var positions = new List<ulong>();
        while (at is { } position && (hold.LastCapture is not { } last || position > last))
        {
            var entry = await EntryAsync(position, cancellationToken);
            if (entry is TransactionPosted)
            {
                positions.Add(position);
            }

            at = entry.Additions?.Capture?.Previous;
        }

        positions.Reverse();
        return positions;
    }

    private async ValueTask<HoldDecision> PartAsync(ulong position, CancellationToken cancellationToken)
    {
        var part = (TransactionPosted)await EntryAsync(position, cancellationToken);
        var capture = part.Additions!.Capture!;
        return await CommittedAsync(position, part, part.Transfers, cancellationToken) with
        {
            Part = new CapturedPart(part.Id, capture.IsLast) { Previous = capture.Previous },
        };
    }

    private async ValueTask<HoldDecision> CommittedAsync(
        ulong position, Entry decision, TransferList posted, CancellationToken cancellationToken) => new(
            HoldOutcome.Committed, await ReferenceAsync(position, cancellationToken), Legs.Of(posted, layout, participant))
        {
            EffectiveAt = decision.EffectiveAt,
        };

    private async ValueTask<HoldDecision> ReleasedAsync(ulong entry, CancellationToken cancellationToken) =>
        new(HoldOutcome.Released, await ReferenceAsync(entry, cancellationToken), null);

    private async ValueTask<EntryReference> ReferenceAsync(ulong entry, CancellationToken cancellationToken) =>
        new(entry, unindexed.FindLeaf(entry) ?? (await blocks.OfEntryAsync(entry, cancellationToken)).Leaf(entry));

    private async ValueTask<Entry> EntryAsync(ulong position, CancellationToken cancellationToken) =>
        unindexed.FindEntry(position) ?? (await blocks.OfEntryAsync(position, cancellationToken)).Entry(position);
}
