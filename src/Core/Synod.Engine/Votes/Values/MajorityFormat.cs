using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// Reads and raises the store format (the number that says which versions can open a store), for a store in which each acceptor records
/// that number separately. An increase must reach a majority of the acceptors, and a read takes the highest number among a majority. So
/// every read sees every completed increase.
/// </summary>
/// <param name="set">Returns the newest set of acceptors.</param>
/// <param name="first">The initial store format. No acceptor records a lower one.</param>
/// <param name="holders">The word for the acceptors' hosts in error messages: "nodes" or "accounts".</param>
/// <param name="read">Reads the store format that one acceptor records.</param>
/// <param name="raise">Raises the store format that one acceptor records.</param>
public sealed class MajorityFormat(
    Func<IReadOnlyList<AcceptorPlace>> set, int first, string holders, Func<AcceptorPlace, CancellationToken, Task<int>> read,
    Func<AcceptorPlace, int, CancellationToken, Task> raise)
{
    // The highest store format that a majority of the acceptors is known to have.
    private volatile int _confirmedFormat = first;

    /// <inheritdoc cref="IStoreFormat.RaiseAsync"/>
    public async ValueTask RaiseAsync(int format, CancellationToken cancellationToken)
    {
        if (format <= _confirmedFormat)
        {
            return;
        }

        var (_, failure) = await MajorityAnswers.AskAsync(set(), async place =>
        {
            await raise(place, format, cancellationToken);
            return place;
        });
        _confirmedFormat = failure is null
            ? Math.Max(_confirmedFormat, format)
            : throw new StoreException($"No majority of the {holders} has format {format}. {failure}");
    }

    /// <inheritdoc cref="IStoreFormat.ReadAsync"/>
    public async ValueTask<int> ReadAsync(CancellationToken cancellationToken)
    {
        var (formats, failure) = await MajorityAnswers.AskAsync(set(), place => read(place, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        return failure is null
            ? formats.Max()
            : throw new StoreException($"No majority of the {holders} reports its store format. {failure}");
    }
}
