using System.Collections;
using System.Runtime.InteropServices;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>The result of one command.</summary>
public abstract record CommandResult
{
    private CommandResult()
    {
    }

    /// <summary>The command is in the chain, durably.</summary>
    /// <param name="Place">Where its entry is.</param>
    /// <param name="IsRepeat">True if it was already in the chain, and nothing changed.</param>
    public sealed record Done(EntryPlace Place, bool IsRepeat) : CommandResult
    {
        /// <summary>The entry's leaf hash.</summary>
        public Hash256 Leaf { get; init; }

        /// <summary>
        /// The command's transaction at the time of the answer; null if it is not included, as in batches.
        /// </summary>
        public TransactionView? Transaction { get; init; }

        /// <summary>
        /// The block with its new entry, if this process made that block; null for a repeat, and for a result from another process.
        /// </summary>
        internal BlockAnswers? NewIn { get; init; }
    }

    /// <summary>The command would be accepted. It was only previewed, and nothing changed.</summary>
    /// <param name="Transfers">The amounts that it would post or reserve; none for an opening or a void.</param>
    /// <param name="Accounts">Its accounts on its home shard, as they would be after it.</param>
    /// <param name="IsRepeat">True if it repeats an earlier command of the same preview.</param>
    public sealed record Previewed(IReadOnlyList<Transfer> Transfers, IReadOnlyList<ListedAccount> Accounts, bool IsRepeat) : CommandResult
    {
        /// <summary>The effects that it would have on grants; null for none, and from an older silo.</summary>
        public IReadOnlyList<GrantChange>? GrantChanges { get; init; }

        /// <summary>True if it would make a pending transaction, so that its draws are only reserved.</summary>
        public bool Reserves { get; init; }

        /// <summary>
        /// The expired grants to which it would return an amount. <see cref="Accounts"/> still counts the amount left of each, which would
        /// lapse at once. Null for none, and from an older silo.
        /// </summary>
        public IReadOnlyList<ListedGrant>? Lapses { get; init; }
    }

    /// <summary>A rule refused it, and nothing changed.</summary>
    /// <param name="Why">The rule, and the details.</param>
    public sealed record Refused(Refusal Why) : CommandResult;

    /// <summary>It was not executed, or its outcome is unknown: see the exception's type.</summary>
    /// <param name="Why">
    /// <see cref="OutcomeUnknownException"/>, or one that means "not executed": <see cref="UnavailableException"/>, or rarely
    /// <see cref="UpgradeIncompleteException"/>.
    /// </param>
    public sealed record Failed(Exception Why) : CommandResult;
}

/// <summary>Where an entry is.</summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="Height">Its block.</param>
/// <param name="Index">Its position in the shard's tree.</param>
/// <param name="Timestamp">When, in block time.</param>
public readonly record struct EntryPlace(int Shard, ulong Height, ulong Index, Timestamp Timestamp);

/// <summary>
/// The results of commands. Nearly all commands become entries, whose results are stored without objects. As a list, it creates such a
/// result at each access.
/// </summary>
public sealed class CommandResults : IReadOnlyList<CommandResult>
{
    private readonly Answer[] _answers;

    internal CommandResults(int count) => _answers = new Answer[count];

    /// <inheritdoc/>
    public int Count => _answers.Length;

    /// <summary>True if any command was refused.</summary>
    internal bool HasRefusals => Array.Exists(_answers, answer => answer.From is CommandResult.Refused);

    /// <inheritdoc/>
    public CommandResult this[int index] => _answers[index] switch
    {
        { From: NewEntries block, Index: var entry } => block.Done(entry),
        var other => (CommandResult)other.From!,
    };

    /// <summary>True if a command is new in the chain. Gives the place that its <see cref="CommandResult.Done"/> would have.</summary>
    /// <param name="results">The results of commands.</param>
    /// <param name="index">Which of them.</param>
    /// <param name="place">Where its entry is.</param>
    public static bool IsNew(IReadOnlyList<CommandResult> results, int index, out EntryPlace place)
    {
        ArgumentNullException.ThrowIfNull(results);
        if (results is CommandResults { _answers: var answers } && answers[index] is { From: NewEntries block, Index: var entry })
        {
            place = block.PlaceOf(entry);
            return true;
        }

        var done = results[index] as CommandResult.Done;
        place = done?.Place ?? default;
        return done is { IsRepeat: false };
    }

    /// <inheritdoc/>
    public IEnumerator<CommandResult> GetEnumerator()
    {
        for (var i = 0; i < Count; i++)
        {
            yield return this[i];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The results in the form in which they travel to another process.</summary>
    public IReadOnlyList<ResultRun> ToRuns()
    {
        var runs = new List<ResultRun>();
        for (var i = 0; i < Count; i += runs[^1].Count)
        {
            runs.Add(_answers[i] is { From: NewEntries block, Index: var first }
                ? new ResultRun(block.PlaceOf(first), LeavesFrom(i, block, first), Other: null)
                : new ResultRun(default, default, this[i]));
        }

        return runs;
    }

    /// <summary>Restores results that came from another process.</summary>
    public static CommandResults Of(IReadOnlyList<ResultRun> runs)
    {
        ArgumentNullException.ThrowIfNull(runs);
        var results = new CommandResults(runs.Sum(run => run.Count));
        var next = 0;
        foreach (var run in runs)
        {
            var entries = new NewEntries(run.First, MemoryMarshal.Cast<byte, Hash256>(run.Leaves.Span).ToArray());
            for (var i = 0; i < run.Count; i++)
            {
                results._answers[next++] = run.Other is { } other ? new Answer(other) : new Answer(entries, run.First.Index + (ulong)i);
            }
        }

        return results;
    }

    // The leaf hashes of the run of answers whose entries are consecutive in the block.
    private byte[] LeavesFrom(int start, NewEntries block, ulong first)
    {
        var end = start + 1;
        while (end < Count && _answers[end].From == block && _answers[end].Index == first + (ulong)(end - start))
        {
            end++;
        }

        var leaves = new Hash256[end - start];
        for (var i = 0; i < leaves.Length; i++)
        {
            leaves[i] = block.LeafOf(first + (ulong)i);
        }

        return MemoryMarshal.AsBytes(leaves.AsSpan()).ToArray();
    }

    /// <summary>The result of one of several commands.</summary>
    internal static Answer AnswerOf(IReadOnlyList<CommandResult> results, int index) =>
        results is CommandResults { _answers: var answers } ? answers[index] : new Answer(results[index]);

    /// <summary>Sets a command's result; false, with no change, if it already has one.</summary>
    internal bool TryAnswer(int index, in Answer answer)
    {
        ref var place = ref _answers[index];
        if (place.From is not null)
        {
            return false;
        }

        place = answer;
        return true;
    }
}

/// <summary>The result of one command.</summary>
/// <param name="From">The result, or the <see cref="NewEntries"/> that create it.</param>
/// <param name="Index">The position in the shard's tree of its new entry, if a block makes the result.</param>
internal readonly record struct Answer(object? From, ulong Index = 0)
{
    /// <summary>The place of a done command's entry.</summary>
    public EntryPlace Place => From is NewEntries block ? block.PlaceOf(Index) : ((CommandResult.Done)From!).Place;

    /// <summary>A reference to that entry, for other shards.</summary>
    public EntryReference Reference =>
        From is NewEntries block ? new(Index, block.LeafOf(Index)) : new(Place.Index, ((CommandResult.Done)From!).Leaf);

    /// <summary>The same result, which does not keep its block in memory. The results of a batch can span hundreds of blocks.</summary>
    public Answer WithoutBlock() => From switch
    {
        BlockAnswers block => new(block.Places, Index),
        CommandResult.Done { NewIn: not null } done => new(done with { NewIn = null }),
        _ => this,
    };
}

/// <summary>A run of results: consecutive new entries of one block, or a single result of another kind.</summary>
/// <param name="First">Where the first entry is.</param>
/// <param name="Leaves">The leaf hashes of the entries, 32 bytes each.</param>
/// <param name="Other">The result if it is not a new entry; null for entries.</param>
public readonly record struct ResultRun(EntryPlace First, ReadOnlyMemory<byte> Leaves, CommandResult? Other)
{
    /// <summary>How many results the run has.</summary>
    public int Count => Other is null ? Leaves.Length / Hash256.Size : 1;
}
