using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace Synod.Storage.Postgres;

/// <summary>Has each database keep a note of a commit in each other one. A process with an empty disk can then notice a loss.</summary>
/// <remarks>
/// A note is replaced only if its commit is there, so the evidence outlasts restarts. It closes a database only for this process: a mark
/// would let one wrong <c>--store</c> end the sound ones.
/// </remarks>
internal sealed class CrossCheck
{
    public const string Kind = "SynodCommits";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<(GuardedDatabase, GuardedDatabase), long> _checkedAt = [];

    /// <summary>Checks the pairs that are due, and renews their notes.</summary>
    public Task RunAsync(GuardedDatabase[] all)
    {
        var open = Array.FindAll(all, database => database is { IsServing: true, LastCommit: not null });

        // The note of a copy that was only listed would close its original.
        return Task.WhenAll(
            from subject in open
            where subject.HasVoted
            from keeper in open
            where subject.Address != keeper.Address
            where !_checkedAt.TryGetValue((subject, keeper), out var last) || Stopwatch.GetElapsedTime(last) >= Period
            select TryRenewAsync(subject, keeper, all));
    }

    /// <summary>Reads the notes that a database keeps of the others. It skips garbled ones.</summary>
    /// <exception cref="RequestException">The keeper has failed.</exception>
    public static async Task<CommitNote[]> ReadAsync(GuardedDatabase keeper)
    {
        var read = $"""
            select name, part, split_part(words, ' ', 1), version, split_part(words, ' ', 2)
            from {keeper.Schema}.item, btrim(fields, '"') words where kind = '{Kind}'
            """;
        return [.. (await keeper.ReadUnguardedAsync(new(read))).Select(Parse).OfType<CommitNote>()];

        CommitNote? Parse(object[] row) => row is [string address, string part, string id, long number, string held]
            && long.TryParse(part, CultureInfo.InvariantCulture, out var born) && Guid.TryParse(id, out var writer)
            ? new(keeper.Address, new(address, born, new(writer, number)), held)
            : null;
    }

    /// <summary>Returns the names of the subject's acceptors if it has all noted commits. Otherwise closes it, and returns null.</summary>
    /// <exception cref="RequestException">The subject has failed.</exception>
    public static async Task<string?> CompareAsync(GuardedDatabase subject, IEnumerable<CommitNote> notes, GuardedDatabase[] all)
    {
        var identify = $"""
            select ({WriterRow.Born(subject.Schema)}), coalesce(string_agg(name, ',' order by name), '')
            from {subject.Schema}.item where kind = '{SharedTables.StoreTable}' and name like 'acceptor-%'
            """;
        if (await subject.RunAsideAsync(new(identify)) is not [[long born, string acceptors]])
        {
            return null;
        }

        foreach (var (keeper, (address, _, (writer, number), _), held) in notes.Where(note => note.Noted.Born == born))
        {
            if (Applies(address, held)
                && await subject.RunAsideAsync(new("select " + WriterRow.Lacks(subject.Schema, "$1", "$2"), writer, number)) is [[true]])
            {
                subject.LacksCommitNotedIn ??= keeper;
                return null;
            }
        }

        return acceptors;

        // A copy must have the commits of its original, unless it got an acceptor of its own, or this process uses both.
        bool Applies(string address, string held) =>
            address == subject.Address || (held == acceptors && !all.Any(one => one.Address == address && one.IsServing));
    }

    private async Task TryRenewAsync(GuardedDatabase subject, GuardedDatabase keeper, GuardedDatabase[] all)
    {
        try
        {
            if (await CompareAsync(subject, await ReadAsync(keeper), all) is { } acceptors)
            {
                var (address, born, commit, _) = subject.LastCommit!;
                var write = $"insert into {keeper.Schema}.item values ('{Kind}', $1::text, $2, $3, now(), $4) "
                    + "on conflict (kind, part, name) do update set version = $3, written = now(), fields = $4";
                await keeper.RunAsideAsync(new(write, born, address, commit.Number, $"\"{commit.Writer} {acceptors}\""));
                _checkedAt[(subject, keeper)] = Stopwatch.GetTimestamp();
            }
        }
        catch (RequestException)
        {
            // The status shows the database's failure, and the pair stays due.
        }
    }
}
