using Synod.Storage.Sqlite;

namespace Synod.Storage.Postgres;

/// <summary>Keeps a service's newest commits beyond its end: in <c>commits.json</c>, and in its other databases.</summary>
internal sealed class CommitMemory : IAsyncDisposable
{
    public const string FileName = "commits.json";

    // Far more than a store has databases. Those of earlier stores drop out.
    private const int MaxCommits = 64;

    private readonly PeriodicTimer _rounds = new(TimeSpan.FromSeconds(1));
    private readonly CrossCheck _crossCheck = new();
    private readonly Func<GuardedDatabase[]> _databases;
    private readonly MemoryFile<RememberedCommit?[]>? _file;
    private readonly RememberedCommit[] _atStart;
    private readonly Task _running;

    /// <param name="directory">The value of <c>--data</c>; null for none.</param>
    public CommitMemory(string? directory, Func<GuardedDatabase[]> databases)
    {
        _databases = databases;
        _file = directory is null ? null : new(directory, FileName);
        _atStart = [.. (_file?.AtStart ?? []).OfType<RememberedCommit>()];
        _running = Task.Run(RunAsync);
    }

    /// <inheritdoc cref="MemoryFile{T}.Warning"/>
    public string? Warning => _file?.Warning;

    /// <summary>The commits to look for at an address. A schema that is new there must have those of its former addresses.</summary>
    public RememberedCommit[] Recall(string address) =>
        [.. _atStart.Where(one => one.Address == address || !_atStart.Any(own => own.Address == address && own.Born == one.Born))];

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
            checking = checking.IsCompleted ? _crossCheck.RunAsync(_databases()) : checking;
        }

        Save();
        await CheckLastAsync().WaitAsync(Timeouts.SpareAccount).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task CheckLastAsync()
        {
            await checking;
            await new CrossCheck().RunAsync(_databases());
        }
    }

    // A database that is closed or away keeps its earlier entry.
    private void Save()
    {
        var own = _databases().Where(database => database.LacksCommitNotedIn is null).Select(database => database.LastCommit)
            .OfType<RememberedCommit>().ToArray();
        if (own.Length > 0)
        {
            _file?.Save([.. own.Concat(_atStart.Where(old => !own.Any(one => one.Born == old.Born))).Take(MaxCommits)]);
        }
    }
}
