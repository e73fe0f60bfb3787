using System.Buffers.Binary;
using System.Text;
using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>A version of a <see cref="ReplicatedValue"/>.</summary>
/// <param name="Number">Its number, from 1; 0 before the first one.</param>
/// <param name="Text">Its text; null until a version has one.</param>
public sealed record TextVersion(ulong Number, string? Text)
{
    /// <summary>The number of the set of acceptors that decides the next version, unless the store's base set is newer.</summary>
    internal int Set { get; init; }

    /// <summary>The first version that has named that set, if it is newer than the base set.</summary>
    internal ulong Since { get; init; }
}

/// <summary>
/// A text of which a majority of acceptors decides every version: version n is slot n of a chain of its own. Reads and replacements are
/// linearizable, from any number of processes and threads.
/// </summary>
/// <remarks>
/// Each slot is ordinary Paxos. A version is replaced only after it was read, so a vote says that all lower slots are decided.
/// </remarks>
/// <param name="chain">The key of its chain.</param>
/// <param name="store">The acceptors.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for timeouts and pauses.</param>
public sealed partial class ReplicatedValue(ShardKey chain, IStoreAcceptors store, IEntropy entropy, TimeProvider time) : IMovingChain
{
    // A value is the number of the set of acceptors (u32), 16 random bytes, and the text.
    private const int SetBytes = 4;
    private const int HeadBytes = SetBytes + 16;

    private readonly ShardAcceptors _acceptors = new(chain, store, Timeouts.Acceptor, time) { YieldsAtOnce = true };
    private readonly ValueSlots _slots = new(entropy, time);
    private readonly Lock _lock = new();

    // Guarded by _lock: the newest version that a read has returned.
    private TextVersion _known = new(0, null);

    /// <summary>The chain of the list of silos.</summary>
    public static ShardKey Silos { get; } = new(LedgerName.Directory, 101);

    /// <summary>The chain of the keys of callers.</summary>
    public static ShardKey Keys { get; } = new(LedgerName.Directory, 102);

    /// <summary>The chain whose versions number the servers of a store on tables.</summary>
    public static ShardKey Servers { get; } = new(LedgerName.Directory, 105);

    /// <inheritdoc/>
    public ShardKey Key => chain;

    /// <summary>True if a read must not write. It may then return a version that is only proposed.</summary>
    public bool ReadsOnly { get; init; }

    internal IStoreAcceptors Store => store;

    /// <summary>The newest version that a read has returned. Later ones may be decided.</summary>
    public TextVersion Known
    {
        get
        {
            lock (_lock)
            {
                return _known;
            }
        }
    }

    /// <summary>Reads the newest version: none after it was decided when the call began.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async Task<TextVersion> ReadAsync(CancellationToken cancellationToken)
    {
        var newest = Known;
        if (newest.Number == 0)
        {
            newest = new TextVersion(await SkipAsync(cancellationToken), null);
        }

        while (await _slots.FindAsync(
            await SetAfterAsync(newest, cancellationToken), new Slot(newest.Number + 1), ReadsOnly, cancellationToken) is { } value)
        {
            newest = After(newest, value);
        }

        if (chain == KeyLog)
        {
            // The caller may write the next slot, which would hide a gap.
            newest = await ReadWholeAsync(newest, _ => { }, cancellationToken);
        }

        lock (_lock)
        {
            if (!ReadsOnly && newest.Number > _known.Number)
            {
                _known = newest;
            }
        }

        return newest;
    }

    /// <summary>Decides the version after one that was read. Of several callers that replace the same version, one succeeds.</summary>
    /// <returns>False if another text was decided there.</returns>
    /// <exception cref="NoQuorumException">Too few acceptors answer: the text may or may not be decided.</exception>
    public Task<bool> TryReplaceAsync(TextVersion read, string text, CancellationToken cancellationToken)
    {
        return TryReplaceAsync(read, text, read.Set, cancellationToken);
    }

    /// <summary>Erases the texts of all versions but the newest, from the acceptors that answer. No read returns those any more.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public Task EraseEarlierAsync(CancellationToken cancellationToken) => EraseEarlierAsync(new HashSet<int>(), cancellationToken);

    /// <inheritdoc cref="EraseEarlierAsync(CancellationToken)"/>
    /// <param name="missing">Gets the numbers of the other acceptors.</param>
    internal async Task EraseEarlierAsync(ISet<int> missing, CancellationToken cancellationToken)
    {
        await EraseSlotsAsync(Earlier, alsoInRetired: [], Cut, missing, cancellationToken);

        static ReadOnlyMemory<byte> Cut(ReadOnlyMemory<byte> value) => value[..HeadBytes];

        static IEnumerable<ulong> Earlier(TextVersion newest) =>
            Enumerable.Range(1, Math.Max((int)newest.Number - 1, 0)).Select(number => (ulong)number);
    }

    /// <inheritdoc/>
    public async ValueTask<(ulong Slot, Hash256? Hash)> MoveAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        var newest = await ReadAsync(cancellationToken);
        while (plan.Stage == ChangeStage.Binding && newest.Set <= plan.Set && store.Plan.Set == plan.Set)
        {
            // A log must not repeat its last record.
            await TryReplaceAsync(newest, chain == KeyLog ? "" : newest.Text ?? "", plan.Set + 1, cancellationToken);
            newest = await ReadAsync(cancellationToken);
        }

        return (store.Plan.Set > plan.Set ? 0 : newest.Set > plan.Set ? newest.Since : newest.Number, null);
    }

    /// <summary>A slot's value with a text, and the number of the set of acceptors that decides the next slot.</summary>
    internal static byte[] ValueOf(string text, int set, IEntropy entropy)
    {
        byte[] value = [.. new byte[HeadBytes], .. Encoding.UTF8.GetBytes(text)];
        BinaryPrimitives.WriteInt32BigEndian(value, set);

        // The random bytes tell this value from another one with an equal text.
        entropy.Fill(value.AsSpan(SetBytes..HeadBytes));
        return value;
    }

    private static int SetOf(ReadOnlyMemory<byte> value) => BinaryPrimitives.ReadInt32BigEndian(value.Span);

    internal static string? TextOf(ReadOnlyMemory<byte> value) =>
        value.Length > HeadBytes ? Encoding.UTF8.GetString(value.Span[HeadBytes..]) : null;

    private static TextVersion After(TextVersion last, ReadOnlyMemory<byte> value) => new(last.Number + 1, TextOf(value))
    {
        Set = SetOf(value),
        Since = SetOf(value) > last.Set ? last.Number + 1 : last.Since,
    };

    private async Task EraseSlotsAsync(
        Func<TextVersion, IEnumerable<ulong>> slotsBefore, IEnumerable<ulong> alsoInRetired,
        Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> erase, ISet<int> missing, CancellationToken cancellationToken)
    {
        var ballots = new SortedDictionary<ulong, Ballot>();

        // Repeats if the plan has new acceptors: a change that this process did not know of may have copied the texts to them.
        for (var highest = 0; highest < store.Plan.Highest; await store.RefreshAsync(cancellationToken))
        {
            highest = store.Plan.Highest;
            var newest = await ReadAsync(cancellationToken);
            foreach (var number in slotsBefore(newest))
            {
                ballots[number] = await _acceptors.RewriteAsync(
                    number > newest.Since ? newest.Set : newest.Set - 1,
                    set => _slots.RewriteAsync(set, new Slot(number), erase, missing, cancellationToken), cancellationToken);
            }

            missing.UnionWith(await _acceptors.Holders.DestroyReplacedAsync(cancellationToken));
        }

        var notes = new ErasureNotes(store, time);
        foreach (var number in ballots.Keys)
        {
            await notes.AddAsync(chain, number, positions: [], missing, entropy, cancellationToken);
        }

        await store.EraseRetiredAsync(Key, [.. ballots.Keys.Union(alsoInRetired).Select(
            number => new SlotErasure(new Slot(number), erase) { Ballot = ballots.GetValueOrDefault(number) })]);
    }

    private ValueTask<AcceptorSet> SetAfterAsync(TextVersion version, CancellationToken cancellationToken) =>
        _acceptors.FindAsync(version.Set, cancellationToken);

    private async Task<bool> TryReplaceAsync(TextVersion read, string text, int set, CancellationToken cancellationToken)
    {
        var own = ValueOf(text, set, entropy);
        var acceptors = await SetAfterAsync(read, cancellationToken);
        var decided = await _slots.DecideAsync(acceptors, new Slot(read.Number + 1), own, cancellationToken);
        return decided!.Value.Span[..HeadBytes].SequenceEqual(own.AsSpan(..HeadBytes));
    }

    // Finds the end of the base set's slots in steps that double. Returns a number below that of a decided version, or 0.
    private async Task<ulong> SkipAsync(CancellationToken cancellationToken)
    {
        var acceptors = _acceptors.Of(0);
        var voted = 0UL;
        var step = 1UL;
        for (; await HasVoteAsync(voted + step); step *= 2)
        {
            voted += step;
        }

        for (step /= 2; step > 0; step /= 2)
        {
            voted += await HasVoteAsync(voted + step) ? step : 0;
        }

        return Math.Max(voted, 2) - 2;

        async Task<bool> HasVoteAsync(ulong slot) => (await ValueSlots.StatesAsync(acceptors, new Slot(slot), cancellationToken))
            .Any(state => state?.Vote is { } vote && SetOf(vote.Value) <= acceptors.Number);
    }
}
