using System.Runtime.CompilerServices;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>Follows the links between a reservation, its captures and its replacements.</content>
internal sealed partial class ShardReads
{
    /// <inheritdoc cref="FindOrderSteps"/>
    public async IAsyncEnumerable<TransactionView> StepsAroundAsync(
        TransactionId member, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (seen, size) = Read(state => (SeenIn(state), state.TreeSize));
        var place = await FirstStepAsync(member, cancellationToken);
        while (place is not null)
        {
            // The step is read before its captures. So if it has ended, none of them is missing.
            var step = await ViewAsync(place, seen, size, cancellationToken);
            var captures = await CapturesAsync(step.Creation.Id, after: null, cancellationToken).ToListAsync(cancellationToken);
            captures.Reverse();
            foreach (var position in captures)
            {
                var capture = (TransactionEntry)await EntryAtAsync(position, cancellationToken);

                // The index may not have the newest capture yet.
                var ofCapture = await PlaceOfAsync(capture.Id, cancellationToken) ?? new TransactionPlace(position, null, null);
                yield return await ViewAsync(ofCapture, seen, size, cancellationToken);
            }

            yield return step;
            place = step.Resolution is PendingVoided { ReplacedBy: { } next } ? await PlaceOfAsync(next, cancellationToken) : null;
        }
    }

    private async ValueTask<TransactionPlace?> FirstStepAsync(TransactionId member, CancellationToken cancellationToken)
    {
        var place = await PlaceOfAsync(member, cancellationToken);
        while (place is not null && await StepBeforeAsync(place.Creation, cancellationToken) is { } earlier)
        {
            place = await PlaceOfAsync(earlier, cancellationToken);
        }

        return place;
    }

    // Returns the reservation that the transaction at a position captures or replaces.
    private async ValueTask<TransactionId?> StepBeforeAsync(ulong creation, CancellationToken cancellationToken)
    {
        if ((await EntryAtAsync(creation, cancellationToken)).Additions?.Capture is { } capture)
        {
            return capture.Reservation;
        }

        // A successor is always the entry after the release of its reservation.
        var previous = await EntryAtAsync(creation - 1, cancellationToken);
        return previous is PendingVoided { ReplacedBy: not null } release ? release.Id : (TransactionId?)null;
    }
}
