using System.Collections.Concurrent;
using System.Diagnostics;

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

    /// <summary>Checks a database against the notes of all others that answer at once.</summary>
    /// <exception cref="RequestException">The subject has failed.</exception>
    public static Task CheckAsync(GuardedDatabase subject, GuardedDatabase[] all) => Task.WhenAll(
        from keeper in all
        where keeper.WasAsked && keeper.Address != subject.Address
        select CompareAsync(subject, keeper, all, Timeouts.SpareAccount));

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

    // Returns the names of the subject's acceptors if it has all noted commits, and otherwise null.
    private static async Task<string?> CompareAsync(
        GuardedDatabase subject, GuardedDatabase keeper, GuardedDatabase[] all, TimeSpan patience)
    {
        var identify = $"""
            select ({WriterRow.Born(subject.Schema)}), coalesce(string_agg(name, ',' order by name), '')
            from {subject.Schema}.item where kind = '{SharedTables.StoreTable}' and name like 'acceptor-%'
            """;
        var read = $"""
            select name, split_part(words, ' ', 1), version, split_part(words, ' ', 2)
            from {keeper.Schema}.item, btrim(fields, '"') words where kind = '{Kind}' and part = $1::text
            """;
        if (await subject.RunAsideAsync(new(identify)) is not [[long born, string acceptors]]
            || await keeper.TryReadUnguardedAsync(new(read, born), patience) is not { } notes)
        {
            return null;
        }

        foreach (var note in notes)
        {
            if (note is [string address, string id, long number, string held] && Applies(address, held) && Guid.TryParse(id, out var writer)
                && await subject.RunAsideAsync(new("select " + WriterRow.Lacks(subject.Schema, "$1", "$2"), writer, number)) is [[true]])
            {
                subject.LacksCommitNotedIn ??= keeper.Address;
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
            if (await CompareAsync(subject, keeper, all, Timeouts.Database) is { } acceptors)
            {
                var (address, born, commit) = subject.LastCommit!;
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
