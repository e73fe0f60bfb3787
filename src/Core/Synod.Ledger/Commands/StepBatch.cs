using System.Collections;
using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// One step of many postings across shards, in columns (docs/internals/cross-shard.md, "Batches"). A home gets the whole transactions, and
/// a participant its <see cref="TransactionBatch.LegsOn">legs</see>. As a list, it creates a command at each access.
/// </summary>
/// <remarks>The arrays are kept, so the caller must not change them.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StepBatch : IReadOnlyList<Command>
{
    private readonly StepTerms[] _terms;
    private readonly EntryReference[] _votes;
    private readonly StepDecision[] _decisions;

    // Null if each row has one participant.
    private readonly LegVote[][]? _furtherVotes;

    internal StepBatch(
        StepKind kind, TransactionBatch transactions, StepTerms[] terms, EntryReference[] votes, StepDecision[] decisions,
        LegVote[][]? furtherVotes = null)
    {
        Kind = kind;
        Transactions = transactions;
        _terms = terms;
        _votes = votes;
        _decisions = decisions;
        _furtherVotes = furtherVotes;
        if (terms.Length != Count || votes.Length != (kind == StepKind.Prepare ? 0 : Count)
            || decisions.Length != (kind == StepKind.Commit ? Count : 0) || (furtherVotes?.Length ?? Count) != Count)
        {
            throw new ArgumentException("Each column has one row for each transaction.", nameof(transactions));
        }

        for (var i = 0; i < Count; i++)
        {
            if (!transactions.IsPosting(i) || terms[i] is not { Other: >= 0 and < ShardKey.MaxShards, Attempt: >= 1 }
                || terms[i].Asset == default || !AreInOrder(terms[i].Other, FurtherVotesOf(i)))
            {
                throw new ArgumentException($"Step {i} lacks a posting, its shards, an attempt or an asset.", nameof(transactions));
            }
        }
    }

    /// <summary>Which step.</summary>
    public StepKind Kind { get; }

    /// <summary>The transactions.</summary>
    public TransactionBatch Transactions { get; }

    /// <inheritdoc/>
    public int Count => Transactions.Count;

    /// <inheritdoc/>
    public Command this[int index]
    {
        get
        {
            var submit = Transactions[index];
            var (other, attempt, asset) = _terms[index];
            var transfers = submit.Transfers as TransferList ?? new TransferList(submit.Transfers);
            var assets = new ValueList<Asset>([.. Enumerable.Repeat(asset, transfers.Count)]);
            return Kind switch
            {
                StepKind.Prepare => new PrepareTransaction(submit.Id, other, attempt, IsPending: false, transfers, assets),
                StepKind.Decide => new DecideTransaction(
                    submit, new Agreement(attempt, assets, new ValueList<LegVote>([new(other, _votes[index]), .. FurtherVotesOf(index)]))),
                _ => new CommitHold(submit.Id, _votes[index].Position, _decisions[index].Entry, transfers)
                {
                    EffectiveAt = EffectiveAt(index),
                },
            };
        }
    }

    /// <summary>Asks a participant to hold its legs.</summary>
    /// <exception cref="ArgumentException">A transaction is not a posting, or a column does not fit.</exception>
    public static StepBatch Prepare(TransactionBatch transactions, StepTerms[] terms) => new(StepKind.Prepare, transactions, terms, [], []);

    /// <summary>Asks a home to commit the transactions.</summary>
    /// <param name="terms">The terms of each.</param>
    /// <param name="votes">The participant's entry that holds each leg.</param>
    /// <exception cref="ArgumentException">A transaction is not a posting, or a column does not fit.</exception>
    public static StepBatch Decide(TransactionBatch transactions, StepTerms[] terms, EntryReference[] votes) =>
        new(StepKind.Decide, transactions, terms, votes, []);

    /// <summary>The same for transactions that may have several participants.</summary>
    /// <param name="terms">The terms of each.</param>
    /// <param name="votes">The first participant's entry for each.</param>
    /// <param name="furtherVotes">For each, the votes of its other participants, in the order of their numbers.</param>
    /// <exception cref="ArgumentException">A transaction is not a posting, or a column does not fit.</exception>
    public static StepBatch Decide(TransactionBatch transactions, StepTerms[] terms, EntryReference[] votes, LegVote[][] furtherVotes) =>
        new(StepKind.Decide, transactions, terms, votes, [], furtherVotes);

    /// <summary>Asks a participant to post the legs that it holds.</summary>
    /// <param name="terms">The terms of each.</param>
    /// <param name="votes">The participant's entry that holds each leg.</param>
    /// <param name="decisions">The home's decision for each.</param>
    /// <exception cref="ArgumentException">A transaction is not a posting, or a column does not fit.</exception>
    public static StepBatch Commit(TransactionBatch transactions, StepTerms[] terms, EntryReference[] votes, StepDecision[] decisions) =>
        new(StepKind.Commit, transactions, terms, votes, decisions);

    /// <inheritdoc/>
    public IEnumerator<Command> GetEnumerator() => Enumerable.Range(0, Count).Select(index => this[index]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    internal ref readonly StepTerms TermsOf(int index) => ref _terms[index];

    internal ref readonly EntryReference VoteOf(int index) => ref _votes[index];

    internal ReadOnlySpan<LegVote> FurtherVotesOf(int index) => _furtherVotes?[index];

    /// <summary>True for a step of a plain transfer between two shards.</summary>
    internal bool IsPlain(int index) => Transactions.IsPlainTransfer(index) && FurtherVotesOf(index).IsEmpty;

    internal ref readonly StepDecision DecisionOf(int index) => ref _decisions[index];

    /// <summary>The date of a committed leg: that of its transaction, or else the time of the decision.</summary>
    internal Timestamp EffectiveAt(int index) => Transactions.DateOf(index) ?? _decisions[index].Time;

    private static bool AreInOrder(int first, ReadOnlySpan<LegVote> further) =>
        further.IsEmpty || (further[0].Shard is var next and < ShardKey.MaxShards && next > first && AreInOrder(next, further[1..]));
}

/// <summary>The step that a <see cref="StepBatch"/> asks for.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum StepKind
{
    /// <summary>Each row is a <see cref="PrepareTransaction"/>.</summary>
    Prepare,

    /// <summary>Each row is a <see cref="DecideTransaction"/>.</summary>
    Decide,

    /// <summary>Each row is a <see cref="CommitHold"/>.</summary>
    Commit,
}

/// <summary>The terms of a step, beside its transaction.</summary>
/// <param name="Other">The transaction's other shard: the home for a participant, and the first participant for the home.</param>
/// <param name="Attempt">The attempt, from 1.</param>
/// <param name="Asset">The asset of all its accounts.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct StepTerms(int Other, int Attempt, Asset Asset);

/// <summary>A home's decision to commit a transaction.</summary>
/// <param name="Time">The time of its block.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct StepDecision(EntryReference Entry, Timestamp Time);
