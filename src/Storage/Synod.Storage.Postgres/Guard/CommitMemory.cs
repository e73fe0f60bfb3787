using Synod.Storage.Sqlite;

namespace Synod.Storage.Postgres;

/// <summary>Keeps a service's newest commits beyond its end: in <c>commits.json</c>, and in its other databases.</summary>
internal sealed class CommitMemory : IAsyncDisposable
{
    public const string FileName = "commits.json";

    // Far more than a store has databases. Those of earlier stores drop out.
    private const int MaxCommits = 64;

    private readonly Lock _lock = new();
    private readonly PeriodicTimer _rounds = new(TimeSpan.FromSeconds(1));
    private readonly CrossCheck _crossCheck = new();
    private readonly Func<GuardedDatabase[]> _databases;
    private readonly MemoryFile<RememberedCommit?[]> _file;
    private readonly RememberedCommit[] _atStart;
    private readonly Task _running;

    /// <param name="directory">The value of <c>--data</c>, or else the folder beside the signing key.</param>
    public CommitMemory(string directory, Func<GuardedDatabase[]> databases)
    {
        _databases = databases;
        _file = new(directory, FileName);
        _atStart = [.. (_file.AtStart ?? []).OfType<RememberedCommit>()];
        Name = $"{Environment.MachineName} with {Path.GetFullPath(directory)}";
        _running = Task.Run(RunAsync);
    }

    /// <summary>Tells this process from others, for an operator.</summary>
    public string Name { get; }

    /// <summary>Why the next start may not know this process's commits; null if it will.</summary>
    public string? Warning => _file.Warning;

    /// <summary>The commits to look for at an address. A schema that is new there must have those of its former addresses.</summary>
    public RememberedCommit[] Recall(string address) =>
        [.. _atStart.Where(one => one.Address == address || !_atStart.Any(own => own.Address == address && own.Born == one.Born))];

    /// <summary>Writes the file. A database that is closed or away keeps its earlier entry.</summary>
    public void Save()
    {
        lock (_lock)
        {
            var used = Array.FindAll(_databases(), database => database.HasCommitted);
            var own = used.Where(database => database.LacksCommitNotedIn is null).Select(database => database.LastCommit)
                .OfType<RememberedCommit>().ToArray();
            var earlier = _atStart.Where(old => !own.Any(one => one.Born == old.Born))
                .Select(old => used.Any(database => database.Address == old.Address) ? old with { IsLast = false } : old);
            RememberedCommit[] all = [.. own.Concat(earlier).Take(MaxCommits)];
            if (!all.SequenceEqual(_atStart))
            {
                _file.Save(all);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        _rounds.Dispose();
        await _running;
    }

    private async Task RunAsync()
    {
        var checking = Task.CompletedTask;
        while (await _rounds.WaitForNextTickAsync())
        {
            Save();

            // A silent database must not delay the file.
            if (checking.IsCompleted)
            {
                checking = _crossCheck.RunAsync(_databases());
            }
        }

        Save();
        await CheckLastAsync().WaitAsync(Timeouts.SpareAccount).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task CheckLastAsync()
        {
            await checking;
            await new CrossCheck().RunAsync(_databases());
        }
    }
}
