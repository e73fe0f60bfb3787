using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// During an outage of the index's blob storage, separates the commands whose history (earlier transactions) can still be read from those
/// that need an unreachable blob. Most payments need no blob, because Bloom filters show that their ids are new.
/// </summary>
/// <param name="read">Reads the history of commands.</param>
internal sealed class ReadableCommands(Func<IReadOnlyList<TakenCommands>, ValueTask<History>> read)
{
    // Limits the failed reads, since each may cost a round trip. Until the limit, a group of commands whose read fails is halved to find
    // the culprits. After it, the whole group is left out.
    private int _failuresLeft = 256;

    /// <summary>The commands that must not be executed, and why.</summary>
    public List<(TakenCommands Commands, StoreException Why)> LeftOut { get; } = [];

    /// <summary>Returns the history of the readable commands, and adds all other commands to <see cref="LeftOut"/>.</summary>
    public async ValueTask<History> ReadAsync(IReadOnlyList<TakenCommands> commands)
    {
        while (true)
        {
            var readable = new List<TakenCommands>();
            foreach (var some in commands)
            {
                await FindReadableAsync(some, readable);
            }

            if (readable.Count == 0)
            {
                return History.Empty;
            }

            commands = readable;
            try
            {
                return await read(readable);
            }
            catch (StoreException e) when (e.IsOfBlobs)
            {
                // The commands were readable a moment ago, so an index page has been evicted from the cache since. Check them again.
                _failuresLeft--;
                if (_failuresLeft <= 0)
                {
                    LeftOut.AddRange(readable.Select(some => (some, e)));
                    return History.Empty;
                }
            }
        }
    }

    private async ValueTask FindReadableAsync(TakenCommands commands, List<TakenCommands> readable)
    {
        try
        {
            await read([commands]);
            readable.Add(commands);
        }
        catch (StoreException e) when (e.IsOfBlobs)
        {
            var (source, first, count) = commands;
            _failuresLeft--;
            if (_failuresLeft <= 0 || count == 1 || source.SubmitOptions.IsIndivisible || source.Steps is not null)
            {
                LeftOut.Add((commands, e));
                return;
            }

            await FindReadableAsync(new TakenCommands(source, first, count / 2), readable);
            await FindReadableAsync(new TakenCommands(source, first + (count / 2), count - (count / 2)), readable);
        }
    }
}
