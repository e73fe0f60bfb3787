using System.Text;
using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <content>
/// Lets the value serve as an append-only log, such as the log of changes to the API keys. Readers of a log need every version, and not
/// only the newest.
/// </content>
public sealed partial class ReplicatedValue
{
    private const int SlotsAtOnce = 512;

    /// <summary>The key of the chain that records each change of an API key.</summary>
    internal static ShardKey KeyLog { get; } = new(LedgerName.Directory, 104);

    /// <summary>
    /// The slots to check when the chain seems to end, as distances from the first slot without a vote. If any of them has a record, the
    /// chain does not end there: the slot without a vote has lost its record.
    /// </summary>
    internal static IReadOnlyList<ulong> GapProbes { get; } = [1, 2, 3, 4, 8, 16, 32, 64];

    /// <summary>Reads all versions after <paramref name="last"/>, and passes them to <paramref name="take"/> a page at a time.</summary>
    /// <returns>The newest version.</returns>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    internal async Task<TextVersion> ReadAfterAsync(TextVersion last, Action<List<TextVersion>> take, CancellationToken cancellationToken)
    {
        // Read a single slot first: most calls find no new version, and in Azure tables one slot is cheaper to read than a range.
        for (var limit = 1; await ReadPageAsync(last, limit, cancellationToken) is [.., var end] page; limit = SlotsAtOnce)
        {
            take(page);
            last = end;
        }

        return last;
    }

    /// <summary>
    /// Like <see cref="ReadAfterAsync"/>, but it also probes beyond the first empty slot, so that a lost slot is not mistaken for the end
    /// of the chain.
    /// </summary>
    /// <exception cref="CorruptRecordException">A slot has no vote, and a later one has a record.</exception>
    internal async Task<TextVersion> ReadWholeAsync(TextVersion last, Action<List<TextVersion>> take, CancellationToken cancellationToken)
    {
        last = await ReadAfterAsync(last, take, cancellationToken);
        if (await FindLaterRecordAsync(last, cancellationToken) is not { } later)
        {
            return last;
        }

        // A record beyond an empty slot suggests that the empty slot was lost, because a slot is written only after all earlier slots are
        // decided. But other writers may have filled the empty slot since the first read, so read again before reporting a loss.
        last = await ReadAfterAsync(last, take, cancellationToken);
        var (name, remedy) = chain == KeyLog ? ("key log", "Run 'synod mend'") : ("key document", "Put its row back, or restore a backup");
        return last.Number + 1 >= later ? last : throw new CorruptRecordException(
            $"Slot {last.Number + 1} of the {name} is lost: it has no vote, and slot {later} has a record. {remedy}.");
    }

    /// <summary>
    /// Makes a later loss of the newest version detectable, by writing a Paxos promise into the slot after it. If the version is lost,
    /// <see cref="ReadWholeAsync"/> then finds a record after an empty slot, and reports the loss instead of returning an older version.
    /// </summary>
    internal async Task MarkEndAsync(TextVersion newest, CancellationToken cancellationToken)
    {
        try
        {
            // A fixed, low proposer id is safe here: this proposer only prepares and never proposes a value, and any other proposer's first
            // ballot is higher.
            var acceptors = await SetAfterAsync(newest, cancellationToken);
            var proposer = new SlotProposer(new Slot(newest.Number + 1), new ProposerId(1), acceptors.Count);
            await acceptors.RunAsync(proposer, proposer.Prepare(), cancellationToken);
        }
        catch (NoQuorumException)
        {
            // Ignored: the version itself is already decided, so the caller must not be told that its write failed.
        }
    }

    /// <summary>Rewrites versions of the log so that some of their text is erased, on all acceptors that answer.</summary>
    /// <param name="versions">
    /// The versions that contain the text to erase, or that may have contained it before an earlier, interrupted erasure.
    /// </param>
    /// <param name="last">The number of the last version that may contain the text to erase.</param>
    /// <param name="erase">Returns a version's text with the erasure applied.</param>
    /// <param name="missing">Receives the numbers of the acceptors that did not answer, and may still hold the text.</param>
    /// <param name="cancellationToken">Cancels at any point.</param>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    internal async Task EraseAsync(
        IReadOnlyList<TextVersion> versions, ulong last, Func<string, string> erase, ISet<int> missing, CancellationToken cancellationToken)
    {
        // Also search each acceptor separately. One may hold the text in a vote that was not chosen, or in a vote that an earlier erasure
        // missed.
        var slots = new SortedSet<ulong>(versions.Where(one => erase(one.Text!) != one.Text).Select(one => one.Number));
        foreach (var place in store.Plan.All)
        {
            slots.UnionWith(await SearchAsync(place.Number, last, HasText, missing, cancellationToken));
        }

        await EraseSlotsAsync(
            _ => Task.FromResult<IEnumerable<ulong>>(slots), versions.Select(version => version.Number), Erase, missing, cancellationToken);

        bool HasText(ulong _, Vote? vote) => vote is not null && TextOf(vote.Value) is { } text && erase(text) != text;

        ReadOnlyMemory<byte> Erase(ReadOnlyMemory<byte> value) =>
            TextOf(value) is { } text ? (byte[])[.. value.Span[..HeadBytes], .. Encoding.UTF8.GetBytes(erase(text))] : value;
    }

    // Looks for records beyond the apparent end of the chain, at the distances in GapProbes. Returns the highest such slot in which an
    // acceptor has a record; null if all are empty.
    private async Task<ulong?> FindLaterRecordAsync(TextVersion last, CancellationToken cancellationToken)
    {
        var acceptors = await SetAfterAsync(last, cancellationToken);
        var found = await Task.WhenAll(GapProbes.Select(distance => ProbeAsync(last.Number + 1 + distance)));
        return found.Max();

        async Task<ulong?> ProbeAsync(ulong slot)
        {
            var states = await ValueSlots.StatesAsync(acceptors, new Slot(slot), cancellationToken);
            return states.Any(state => state is not null) ? slot : null;
        }
    }

    private async Task<List<ulong>> SearchAsync(
        int number, ulong last, Func<ulong, Vote?, bool> isWanted, ISet<int> missing, CancellationToken cancellationToken)
    {
        var acceptor = new AcceptorSet([store.Open(number, chain)], Timeouts.Acceptor, time) { Numbers = [number] };
        var found = new List<ulong>();
        try
        {
            for (var slot = 1UL; slot <= last;)
            {
                var answers = await acceptor.ReadAsync(new Slot(slot), (int)Math.Min(last - slot + 1, SlotsAtOnce), cancellationToken);
                foreach (var state in answers[0]!.DefaultIfEmpty(SlotState.Empty))
                {
                    found.AddRange(isWanted(slot, state.Vote) ? [slot] : []);
                    slot++;
                }
            }
        }
        catch (NoQuorumException)
        {
            missing.Add(number);
        }

        return found;
    }

    private async Task<List<TextVersion>> ReadPageAsync(TextVersion last, int limit, CancellationToken cancellationToken)
    {
        var acceptors = await SetAfterAsync(last, cancellationToken);
        var answers = await acceptors.ReadAsync(new Slot(last.Number + 1), limit, cancellationToken);
        var page = new List<TextVersion>();
        while (last.Set <= acceptors.Number)
        {
            SlotState?[] states = [.. answers.Select(answer => answer?.ElementAtOrDefault(page.Count))];
            if (states.All(state => state?.Vote is null)
                || (Quorum.FindChosen(states)?.Value ?? await FindAsync(new Slot(last.Number + 1))) is not { } value)
            {
                break;
            }

            page.Add(last = After(last, value));
        }

        return page;

        Task<ReadOnlyMemory<byte>?> FindAsync(Slot slot) => _slots.FindAsync(acceptors, slot, ReadsOnly, cancellationToken);
    }
}
