using System.Diagnostics;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// A block under construction: commands taken from the mailbox, executed on a draft over the current state, with the outcome of each.
/// Execution does not change the shard's state, so dropping this object undoes it. No caller is answered before the outcomes are certain.
/// </summary>
/// <param name="draft">The draft that collects the block's entries.</param>
/// <param name="taken">The commands in their order, as one <i>piece</i> for each caller's submission.</param>
internal sealed partial class PendingBlock(BlockDraft draft, IReadOnlyList<TakenCommands> taken)
{
    // The smallest number of Merkle leaves that is worth hashing on another thread.
    private const int MinLeavesPerTask = 512;

    private readonly List<Executed> _executed = [];

    // For each element of taken (one caller's commands): how many of its commands were executed.
    private readonly int[] _counts = new int[taken.Count];

    // For each element of taken (one caller's commands): why none of its commands may be executed, such as a missed deadline; or null.
    private readonly UnavailableException?[] _pieceFailures = new UnavailableException?[taken.Count];
    private readonly List<Task> _hashing = [];

    // The commands that are skipped because the stored transactions that they refer to cannot be read; null if there are none.
    private Dictionary<(WaitingCommands Source, int Number), UnavailableException>? _leftOut;

    public BlockDraft Draft => draft;

    /// <summary>The commands that were taken from the mailbox for this block, grouped by submission.</summary>
    public IReadOnlyList<TakenCommands> Taken => taken;

    /// <summary>The activities of the callers that are traced.</summary>
    public IEnumerable<Activity> TracedCallers => taken.Select(commands => commands.Source.Caller).OfType<Activity>();

    /// <summary>How many commands there are.</summary>
    public int Count { get; } = taken.Sum(t => t.Count);

    /// <summary>Where the index found the transactions that the commands name; null if the index was not asked.</summary>
    public IReadOnlyDictionary<TransactionId, TransactionPlace>? LookUp { get; set; }

    /// <summary>True if a command was refused.</summary>
    public bool HasRefusal => _executed.Exists(executed => executed.Other is Outcome.Refused);

    /// <summary>True once an acceptor may have received the block.</summary>
    public bool IsProposed { get; private set; }

    /// <summary>
    /// Marks commands to fail as unavailable instead of being executed. Pass an atomic batch or a preview (dry run) only as a whole.
    /// </summary>
    public void LeaveOut(TakenCommands commands, StoreException why)
    {
        var unavailable = ServiceAnswer.Unavailable(why);
        for (var i = commands.First; i < commands.First + commands.Count; i++)
        {
            _leftOut ??= [];
            _leftOut[(commands.Source, i)] = unavailable;
        }
    }

    /// <summary>
    /// Executes as many of the commands as the block has room for, and puts the rest back. If a command must wait for the next block, the
    /// later commands of the same caller wait too. Other callers are not held up.
    /// </summary>
    public void Execute(History history, IEntropy entropy)
    {
        draft.EnsureCapacity(Count);
        _executed.EnsureCapacity(Count);
        var salts = new DrawnSalts(entropy.Fill);
        for (var piece = 0; piece < taken.Count; piece++)
        {
            _pieceFailures[piece] = taken[piece].Source.RefusalIn(draft);
            if (_pieceFailures[piece] is null && !TryExecutePiece(piece, history, entropy, salts))
            {
                Undo(piece, history, entropy);
                break;
            }
        }

        WarnOfRefusals();
        draft.NameAuthors();
    }

    private void WarnOfRefusals()
    {
        var first = 0;
        for (var piece = 0; piece < taken.Count; first += _counts[piece++])
        {
            var source = taken[piece].Source;
            if (source.SubmitOptions.IsPreview)
            {
                continue;
            }

            for (var i = 0; i < _counts[piece]; i++)
            {
                // The router may try a refused step again with other amounts, so it reports the final refusal itself.
                if (_executed[first + i].Other is Outcome.Refused { Why.DebitLimit: not null } refused
                    && source[taken[piece].First + i] is not CrossShardCommand)
                {
                    draft.WarnOf(refused.Why);
                }
            }
        }
    }

    /// <summary>Executes the commands of one caller. Returns false if that left a part of a failed atomic batch in the draft.</summary>
    private bool TryExecutePiece(int piece, History history, IEntropy entropy, DrawnSalts salts)
    {
        var (source, first, count) = taken[piece];
        _counts[piece] = 0;
        if (source.SubmitOptions.IsIndivisible && _leftOut?.ContainsKey((source, first)) != true)
        {
            return TryExecuteTogether(piece, history, entropy);
        }

        draft.ActFor(source.Author);
        for (var i = first; i < first + count; i++)
        {
            if (draft.EntryCount == Block.MaxEntries || !TryExecute(source, i, history, entropy, salts, out var executed))
            {
                source.PutBack(i);
                break;
            }

            _counts[piece]++;
            _executed.Add(executed);
            if (draft.TakeLeaves(MinLeavesPerTask) is { } leaves)
            {
                _hashing.Add(HashInBackgroundAsync(leaves));
            }
        }

        return true;
    }

    /// <summary>
    /// Records the outcomes of commands that a consortium has already executed as a signed batch. Commands without an outcome did not fit
    /// into the block, and return to the mailbox.
    /// </summary>
    public void Adopt(IReadOnlyList<(ulong Index, Outcome? Other)> outcomes)
    {
        _executed.EnsureCapacity(Count);
        for (var piece = 0; piece < taken.Count; piece++)
        {
            var (source, first, count) = taken[piece];
            for (; _counts[piece] < count && _executed.Count < outcomes.Count; _counts[piece]++)
            {
                var (index, other) = outcomes[_executed.Count];
                _executed.Add(new Executed(index, other));
            }

            source.PutBack(first + _counts[piece]);
        }
    }

    /// <summary>Seals the block, and returns its bytes for the acceptors.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> SealAsync()
    {
        foreach (var hashing in _hashing)
        {
            await hashing;
        }

        var value = BlockCodec.Encode(draft.Seal());
        IsProposed = true;
        return value;
    }

    /// <summary>Returns the commands to the mailbox, to be executed again. The caller must know that they have had no effect.</summary>
    public void PutBack()
    {
        foreach (var (source, first, _) in taken)
        {
            source.PutBack(first);
        }
    }

    /// <summary>
    /// Answers all commands. Call it only after the block is chosen and applied. The result of an idempotent retry is read from the block
    /// that has the original entry.
    /// </summary>
    public ValueTask AnswerAsync(int shard, ShardChain chain, ChosenBlocks blocks, CancellationToken cancellationToken) => AnswerAsync(
        shard, chain.AccountsOf, async index =>
        {
            var block = await blocks.OfEntryAsync(index, cancellationToken);
            return new CommandResult.Done(block.Place(shard, index), IsRepeat: true) { Leaf = block.Leaf(index) };
        });

    /// <summary>Answers all commands, with the given lookups of accounts and of the results of earlier entries.</summary>
    public async ValueTask AnswerAsync(int shard, AccountsOf accountsOf, Func<ulong, ValueTask<CommandResult.Done>> earlier)
    {
        // All results are computed before any is answered. If a lookup fails halfway, no command may have been answered, since they may be
        // executed again.
        var block = draft.IsEmpty ? null : new BlockAnswers(shard, draft, accountsOf);
        var answers = new Answer[_executed.Count];
        for (var i = 0; i < answers.Length; i++)
        {
            answers[i] = _executed[i].Other switch
            {
                null when _executed[i].Instead is Preview preview => new Answer(preview.On(shard)),
                null when _executed[i].Instead is CommandResult result => new Answer(result),
                null => new Answer(block, _executed[i].Index),
                Outcome.Repeated repeated when repeated.Index >= draft.FirstIndex =>
                    new Answer(block!.Done(repeated.Index) with { IsRepeat = true, NewIn = null }),
                Outcome.Repeated repeated => new Answer(await RepeatAsync(earlier, repeated.Index)),
                Outcome.Refused refused => new Answer(ResultOf(refused.Why)),
                var other => throw new InvalidOperationException($"Unknown outcome {other.GetType().Name}."),
            };
        }

        var position = 0;
        for (var piece = 0; piece < taken.Count; piece++)
        {
            var (source, first, count) = taken[piece];
            if (_pieceFailures[piece] is { } why)
            {
                source.Answer(first, Enumerable.Repeat(new Answer(new CommandResult.Failed(why)), count).ToArray());
            }
            else
            {
                source.Answer(first, answers.AsSpan(position, _counts[piece]));
            }

            position += _counts[piece];
        }
    }

    private static async ValueTask<CommandResult> RepeatAsync(Func<ulong, ValueTask<CommandResult.Done>> earlier, ulong index)
    {
        try
        {
            return await earlier(index);
        }
        catch (StoreException e) when (e.IsOfBlobs)
        {
            return new CommandResult.Failed(ServiceAnswer.Unavailable(e));
        }
    }

    private bool TryExecute(WaitingCommands source, int number, History history, IEntropy entropy, DrawnSalts salts, out Executed executed)
    {
        if (_leftOut?.TryGetValue((source, number), out var why) == true)
        {
            executed = new Executed { Instead = new CommandResult.Failed(why!) };
            return true;
        }

        if (source.Transactions is { } transactions)
        {
            var isExecuted = draft.TryExecuteWith(salts, transactions, number, history, out var index, out var other);
            executed = new Executed(index, other);
            return isExecuted;
        }

        if (source.Steps is { } steps)
        {
            var isExecuted = draft.TryExecuteWith(salts, steps, number, history, out var index, out var other);
            executed = new Executed(index, other);
            return isExecuted;
        }

        return TryExecute(draft, source[number], history, entropy, out executed);
    }

    private static bool TryExecute(BlockDraft target, Command command, History history, IEntropy entropy, out Executed executed)
    {
        // Generating a random salt costs as much as executing a command, so only commands that need a salt get one.
        var salt = MetadataSalt.IsNeededFor(command) ? NewSalt(entropy) : default;
        var isExecuted = target.TryExecute(command, history, salt, out var outcome);
        executed = outcome is Outcome.Applied applied ? new Executed(applied.Index, null) : new Executed(0, outcome);
        return isExecuted;
    }

    private static async Task HashInBackgroundAsync(LeafHashing leaves)
    {
        await Task.Yield();
        leaves.Run();
    }

    /// <summary>Generates a random salt for the hash of an entry's metadata.</summary>
    public static MetadataSalt NewSalt(IEntropy entropy)
    {
        Span<byte> salt = stackalloc byte[MetadataSalt.Size];
        entropy.Fill(salt);
        return new MetadataSalt(salt);
    }

    /// <summary>
    /// The result of executing a command. Nearly every command becomes an entry, and then only the entry's position is kept.
    /// </summary>
    /// <param name="Index">Its entry's position in the shard's tree.</param>
    /// <param name="Other">Its outcome if it has no entry of its own.</param>
    private readonly record struct Executed(ulong Index, Outcome? Other)
    {
        /// <summary>
        /// The result of a command that has neither an entry nor an outcome. For a dry run it is the <see cref="Preview"/>, and for a
        /// command that was skipped it is the failure. Null for all other commands.
        /// </summary>
        public object? Instead { get; init; }
    }
}
