using System.Collections;
using System.ComponentModel;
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
        /// The command's transaction as it was when the result was made; null if the result does not carry it, as in batches.
        /// </summary>
        public TransactionView? Transaction { get; init; }

        /// <summary>
        /// The block that contains the command's new entry, if this process built that block. Null for an idempotent retry, and for a
        /// result from another process.
        /// </summary>
        internal BlockAnswers? NewIn { get; init; }
    }

    /// <summary>The command would be accepted. It was only previewed, and nothing changed.</summary>
    /// <param name="Transfers">
    /// The amounts that the command would post or reserve; empty if it opens an account or voids a transaction.
    /// </param>
    /// <param name="Accounts">The command's accounts on the shard that would decide it, as they would be after the command.</param>
    /// <param name="IsRepeat">True if it repeats an earlier command of the same preview.</param>
    public sealed record Previewed(IReadOnlyList<Transfer> Transfers, IReadOnlyList<ListedAccount> Accounts, bool IsRepeat) : CommandResult
    {
        /// <summary>The effects that the command would have on grants (credits that expire); null if it has none.</summary>
        public IReadOnlyList<GrantChange>? GrantChanges { get; init; }

        /// <summary>
        /// True if the command would create a pending transaction. The amounts that it takes from grants (credits that expire) are then
        /// only reserved.
        /// </summary>
        public bool Reserves { get; init; }

        /// <summary>
        /// The grants (credits that expire) that have already expired, and to which the command would return an amount. The rest of such a
        /// grant would go back at once to the account that gave it, and <see cref="Accounts"/> shows the balances after that. Null if
        /// there are none.
        /// </summary>
        public IReadOnlyList<ListedGrant>? Lapses { get; init; }
    }

    /// <summary>A rule of the ledger refused the command, and nothing changed.</summary>
    /// <param name="Why">The rule, and the details.</param>
    public sealed record Refused(Refusal Why) : CommandResult;

    /// <summary>The command was not executed, or its outcome is unknown. The exception's type says which.</summary>
    /// <param name="Why">
    /// <see cref="OutcomeUnknownException"/>, or one that means "not executed": <see cref="UnavailableException"/>, or rarely
    /// <see cref="UpgradeIncompleteException"/>.
    /// </param>
    public sealed record Failed(Exception Why) : CommandResult;
}

/// <summary>Where an entry is.</summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="Height">The height of the entry's block.</param>
/// <param name="Index">Its position in the shard's tree.</param>
/// <param name="Timestamp">The timestamp of the entry's block.</param>
public readonly record struct EntryPlace(int Shard, ulong Height, ulong Index, Timestamp Timestamp);

/// <summary>
/// The results of a list of commands, in the same order. Nearly all commands succeed, so a success is stored only as a reference to its
/// block and a position. The indexer allocates a new <see cref="CommandResult.Done"/> for it at each access.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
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

    /// <summary>
    /// True if a command wrote a new entry: it succeeded, and was not an idempotent retry. Unlike the indexer, this allocates no result.
    /// </summary>
    /// <param name="results">The results of commands.</param>
    /// <param name="index">The command's index in the list.</param>
    /// <param name="place">Where the command's entry is; the default value if the command has no entry.</param>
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

    /// <summary>Packs the results for sending to another process. Consecutive new entries of one block become one run.</summary>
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

    /// <summary>Unpacks results that another process packed with <see cref="ToRuns"/>.</summary>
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

    // Returns the leaf hashes of the results from index start on, for as long as their entries are consecutive in the block.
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

    /// <summary>Returns one result of a list in its compact form, without allocating a <see cref="CommandResult"/>.</summary>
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

/// <summary>The result of one command in compact form, which needs no allocation for a new entry.</summary>
/// <param name="From">
/// Either a <see cref="CommandResult"/>, or the <see cref="NewEntries"/> of the block that contains the command's new entry.
/// </param>
/// <param name="Index">
/// The new entry's position in the shard's tree; used only if <paramref name="From"/> is a <see cref="NewEntries"/>.
/// </param>
internal readonly record struct Answer(object? From, ulong Index = 0)
{
    /// <summary>Where the command's entry is. Valid only if the command succeeded.</summary>
    public EntryPlace Place => From is NewEntries block ? block.PlaceOf(Index) : ((CommandResult.Done)From!).Place;

    /// <summary>The position and leaf hash of the command's entry, by which other shards refer to it. Valid only after a success.</summary>
    public EntryReference Reference =>
        From is NewEntries block ? new(Index, block.LeafOf(Index)) : new(Place.Index, ((CommandResult.Done)From!).Leaf);

    /// <summary>
    /// Returns the same result without its reference to the block, so that the block can be freed. The results of a batch can span hundreds
    /// of blocks.
    /// </summary>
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
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ResultRun(EntryPlace First, ReadOnlyMemory<byte> Leaves, CommandResult? Other)
{
    /// <summary>How many results the run has.</summary>
    public int Count => Other is null ? Leaves.Length / Hash256.Size : 1;
}
