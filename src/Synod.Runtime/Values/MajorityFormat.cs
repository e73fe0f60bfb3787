namespace Synod.Runtime;

/// <summary>The format of a store that declares it in the descriptions of a majority of its acceptors.</summary>
/// <param name="set">Returns the newest set of acceptors.</param>
/// <param name="first">The format that every description has at least.</param>
/// <param name="holders">"nodes" or "accounts", for messages.</param>
/// <param name="read">Reads the format of one description.</param>
/// <param name="raise">Raises the format of one description.</param>
public sealed class MajorityFormat(
    Func<IReadOnlyList<AcceptorPlace>> set, int first, string holders, Func<AcceptorPlace, CancellationToken, Task<int>> read,
    Func<AcceptorPlace, int, CancellationToken, Task> raise)
{
    // A majority is known to have this format.
    private volatile int _raised = first;

    /// <inheritdoc cref="IStoreFormat.RaiseAsync"/>
    public async ValueTask RaiseAsync(int format, CancellationToken cancellationToken)
    {
        if (format <= _raised)
        {
            return;
        }

        var (_, failure) = await MajorityAnswers.AskAsync(set(), async place =>
        {
            await raise(place, format, cancellationToken);
            return place;
        });
        _raised = failure is null
            ? Math.Max(_raised, format)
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
