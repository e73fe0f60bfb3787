using System.Buffers.Binary;
using System.Text;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Votes;

/// <summary>A version of a <see cref="ReplicatedValue"/>.</summary>
/// <param name="Number">Its number, from 1; 0 before the first one.</param>
/// <param name="Text">The version's text; null if it is empty or erased, or if there is no version yet.</param>
public sealed record TextVersion(ulong Number, string? Text)
{
    /// <summary>
    /// The number of the set of acceptors that decides the next version. If the store's current set is newer, the current set decides
    /// instead.
    /// </summary>
    internal int Set { get; init; }

    /// <summary>
    /// The number of the version that switched the chain to the acceptor set <see cref="Set"/>. It matters only while that set is newer
    /// than the store's current set.
    /// </summary>
    internal ulong Since { get; init; }
}

/// <summary>
/// A text that is replicated on the acceptors, for data outside the ledgers that all processes must agree on, such as Orleans' membership
/// table and the API keys. It has no leader: version n is slot n of a dedicated chain, and any process may propose it. Reads and
/// replacements are linearizable, from any number of processes and threads.
/// </summary>
/// <remarks>
/// Each slot is decided by single-decree Paxos. A writer proposes version n + 1 only after it has read version n, so a vote in a slot
/// proves that all lower slots are decided.
/// </remarks>
/// <param name="chain">The key of its chain.</param>
/// <param name="store">The acceptors.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for timeouts and pauses.</param>
public sealed partial class ReplicatedValue(ShardKey chain, IStoreAcceptors store, IEntropy entropy, TimeProvider time) : IMovingChain
{
    // A slot's value consists of the number of the acceptor set that decides the next slot (u32), 16 random bytes, and the text.
    private const int SetBytes = 4;
    private const int HeadBytes = SetBytes + 16;

    private readonly ShardAcceptors _acceptors = new(chain, store, Timeouts.Acceptor, time) { YieldsAtOnce = true };
    private readonly ValueSlots _slots = new(entropy, time);
    private readonly Lock _lock = new();

    // Guarded by _lock: the newest version that a read has returned.
    private TextVersion _known = new(0, null);

    /// <summary>The key of the chain that stores Orleans' membership table.</summary>
    public static ShardKey Silos { get; } = new(LedgerName.Directory, 101);

    /// <summary>The key of the chain that stores the document of API keys.</summary>
    public static ShardKey Keys { get; } = new(LedgerName.Directory, 102);

    /// <summary>The key of the chain that stores the last number issued to a server process, in a store on Azure tables.</summary>
    public static ShardKey Servers { get; } = new(LedgerName.Directory, 105);

    /// <inheritdoc/>
    public ShardKey Key => chain;

    /// <summary>
    /// True if reads must not write to the acceptors. A read then cannot complete an undecided slot, and may return a version that was only
    /// proposed.
    /// </summary>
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

    /// <summary>Reads the newest version. The result is at least as new as every version that was decided before the call began.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async Task<TextVersion> ReadAsync(CancellationToken cancellationToken)
    {
        var newest = Known;
        if (newest.Number == 0)
        {
            newest = new TextVersion(await SkipOldVersionsAsync(cancellationToken), null);
        }

        while (await _slots.FindAsync(
            await SetAfterAsync(newest, cancellationToken), new Slot(newest.Number + 1), ReadsOnly, cancellationToken) is { } value)
        {
            newest = After(newest, value);
        }

        if (chain == KeyLog)
        {
            // If this chain is the log of API key changes, check now that the slot after the newest version is really unused, and not lost.
            // The caller may write the next version into that slot, which would hide a loss.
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

    /// <summary>
    /// Compare-and-swap: proposes a text as the version after <paramref name="read"/>. If several callers try to replace the same version,
    /// only one succeeds.
    /// </summary>
    /// <returns>True if this call's text was decided; false if another writer's was.</returns>
    /// <exception cref="NoQuorumException">Too few acceptors answer: the text may or may not be decided.</exception>
    public Task<bool> TryReplaceAsync(TextVersion read, string text, CancellationToken cancellationToken)
    {
        return TryReplaceAsync(read, text, read.Set, cancellationToken);
    }

    /// <summary>
    /// Erases the texts of all versions except the newest, on the acceptors that answer. Readers do not need the earlier versions any more.
    /// </summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public Task EraseEarlierAsync(CancellationToken cancellationToken) => EraseEarlierAsync(new HashSet<int>(), cancellationToken);

    /// <inheritdoc cref="EraseEarlierAsync(CancellationToken)"/>
    /// <param name="missing">Receives the numbers of the acceptors that did not answer, and may still hold the texts.</param>
    internal async Task EraseEarlierAsync(ISet<int> missing, CancellationToken cancellationToken)
    {
        await EraseSlotsAsync(newest => FindUnerasedAsync(newest, cancellationToken), alsoInRetired: [], Cut, missing, cancellationToken);

        static ReadOnlyMemory<byte> Cut(ReadOnlyMemory<byte> value) => value[..HeadBytes];
    }

    /// <inheritdoc/>
    public async ValueTask<(ulong Slot, Hash256? Hash)> MoveAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        var newest = await ReadAsync(cancellationToken);
        while (plan.Stage == ChangeStage.Binding && newest.Set <= plan.Set && store.Plan.Set == plan.Set)
        {
            // Write a version that switches to the next set of acceptors. It repeats the current text. In the log of API key changes it is
            // empty instead, since repeating the text would duplicate the last record.
            await TryReplaceAsync(newest, chain == KeyLog ? "" : newest.Text ?? "", plan.Set + 1, cancellationToken);
            newest = await ReadAsync(cancellationToken);
        }

        return (store.Plan.Set > plan.Set ? 0 : newest.Set > plan.Set ? newest.Since : newest.Number, null);
    }

    /// <summary>Encodes a slot's value from a text and the number of the acceptor set that decides the next slot.</summary>
    internal static byte[] ValueOf(string text, int set, IEntropy entropy)
    {
        var value = ValueOf(text, set);

        // The random bytes let a writer recognize its own value, even if another writer proposed the same text.
        entropy.Fill(value.AsSpan(SetBytes..HeadBytes));
        return value;
    }

    /// <summary>Encodes a value without random bytes, so that several processes can write the same one.</summary>
    internal static byte[] ValueOf(string text, int set)
    {
        byte[] value = [.. new byte[HeadBytes], .. Encoding.UTF8.GetBytes(text)];
        BinaryPrimitives.WriteInt32BigEndian(value, set);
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

    // Returns the slots before the newest version that an erasure must rewrite. A slot is left out only if all acceptors have voted for a
    // value without text under the same ballot. No delayed request can then bring the text back.
    private async Task<IEnumerable<ulong>> FindUnerasedAsync(TextVersion newest, CancellationToken cancellationToken)
    {
        var last = Math.Max(newest.Number, 1) - 1;
        var all = Enumerable.Range(1, (int)last).Select(number => (ulong)number);

        // Retired acceptors are not searched, and the erasure on them needs the ballot of each slot's rewrite.
        if (store.Plan is not { Stage: ChangeStage.None, Retired: [] } plan)
        {
            return all;
        }

        var ballots = new Dictionary<ulong, Ballot>();
        var unerased = new SortedSet<ulong>();
        var silent = new HashSet<int>();
        foreach (var place in plan.All)
        {
            unerased.UnionWith(await SearchAsync(place.Number, last, IsUnerased, silent, cancellationToken));
        }

        return silent.Count > 0 ? all : unerased;

        bool IsUnerased(ulong slot, Vote? vote) =>
            vote is null || vote.Value.Length > HeadBytes || (!ballots.TryAdd(slot, vote.Ballot) && ballots[slot] != vote.Ballot);
    }

    private async Task EraseSlotsAsync(
        Func<TextVersion, Task<IEnumerable<ulong>>> slotsBefore, IEnumerable<ulong> alsoInRetired,
        Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> erase, ISet<int> missing, CancellationToken cancellationToken)
    {
        var ballots = new SortedDictionary<ulong, Ballot>();

        // Repeat the erasure if the store turns out to have new acceptors. A change of the acceptors that this process did not know of may
        // have copied the unerased texts to them.
        for (var highest = 0; highest < store.Plan.Highest; await store.RefreshAsync(cancellationToken))
        {
            highest = store.Plan.Highest;
            var newest = await ReadAsync(cancellationToken);
            foreach (var number in await slotsBefore(newest))
            {
                ballots[number] = await _acceptors.RewriteAsync(
                    number > newest.Since ? newest.Set : newest.Set - 1,
                    set => _slots.RewriteAsync(set, new Slot(number), erase, missing, cancellationToken), cancellationToken);
            }

            missing.UnionWith(await _acceptors.Holders.DestroyReplacedAsync(cancellationToken));
        }

        var retired = await store.EraseRetiredAsync(Key, [.. ballots.Keys.Union(alsoInRetired).Select(
            number => new SlotErasure(new Slot(number), erase) { Ballot = ballots.GetValueOrDefault(number) })]);
        var notes = new ErasureNotes(store, time);
        foreach (var number in ballots.Keys)
        {
            await notes.AddAsync(chain, number, positions: [], missing.Union(retired.Keys), entropy, cancellationToken);
        }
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

    // Returns a recent version number from which the first read can start, so that it skips the old versions. An exponential search finds
    // the last slot that has a vote, ignoring votes that switch to a newer set of acceptors. That slot may be undecided, but the one before
    // it is certainly decided. The result is two less than the slot found (or 0), so that the read begins with a decided version.
    private async Task<ulong> SkipOldVersionsAsync(CancellationToken cancellationToken)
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
