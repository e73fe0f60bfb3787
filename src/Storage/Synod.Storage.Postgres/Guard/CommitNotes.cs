namespace Synod.Storage.Postgres;

/// <summary>A commit of one database, as <see cref="CrossCheck"/> has noted it in another.</summary>
/// <param name="Keeper">The address of the database that has the note.</param>
/// <param name="Acceptors">The names of the acceptors that the noted database had.</param>
internal sealed record CommitNote(string Keeper, RememberedCommit Noted, string Acceptors);

/// <summary>The notes that a process has read before the first votes of its databases. Any thread may use it.</summary>
/// <param name="all">Returns the databases of this process.</param>
internal sealed class CommitNotes(Func<GuardedDatabase[]> all)
{
    private readonly Lock _lock = new();
    private volatile CommitNote[] _known = [];

    /// <summary>The notes so far. A read that finds a new one replaces the array.</summary>
    public CommitNote[] Known => _known;

    /// <summary>Reads a database's own notes, and then those of the others that answer. An answer that comes later counts too.</summary>
    /// <param name="patience">The wait for the rest, once half of the databases have answered.</param>
    /// <exception cref="RequestException">The subject has failed.</exception>
    public async Task CollectAsync(GuardedDatabase subject, TimeSpan patience)
    {
        Add(await CrossCheck.ReadAsync(subject));
        var reads = all().Where(keeper => keeper.WasAsked && keeper.Address != subject.Address).Select(TryReadAsync).ToList();

        // The subject's plan cannot say how many are enough: it may be from before the store got its other databases.
        for (var missing = reads.Count / 2; missing > 0 && reads.Count > 0;)
        {
            var read = await Task.WhenAny(reads);
            reads.Remove(read);
            missing -= await read ? 1 : 0;
        }

        Task rest = Task.WhenAll(reads);
        await rest.WaitAsync(patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Closes a database if it lacks a known commit, and returns the notes that were compared.</summary>
    /// <exception cref="RequestException">The subject has failed.</exception>
    public async Task<CommitNote[]> CompareAsync(GuardedDatabase subject)
    {
        var notes = _known;
        await CrossCheck.CompareAsync(subject, notes.Where(note => note.Keeper != subject.Address), all());
        return notes;
    }

    private async Task<bool> TryReadAsync(GuardedDatabase keeper)
    {
        try
        {
            Add(await CrossCheck.ReadAsync(keeper));
            return true;
        }
        catch (RequestException)
        {
            return false;
        }
    }

    private void Add(CommitNote[] read)
    {
        lock (_lock)
        {
            if (read.Except(_known).Any())
            {
                _known = [.. read.UnionBy(_known, note => (note.Keeper, note.Noted.Address, note.Noted.Born))];
            }
        }
    }
}
