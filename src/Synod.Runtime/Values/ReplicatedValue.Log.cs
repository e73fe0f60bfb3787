using System.Text;
using Synod.Consensus;

namespace Synod.Runtime;

/// <content>The use as a log, in which every version counts.</content>
public sealed partial class ReplicatedValue
{
    private const int SlotsAtOnce = 512;

    /// <summary>The chain of the key log.</summary>
    internal static ShardKey KeyLog { get; } = new(LedgerName.Directory, 104);

    /// <summary>The distances from the first slot without a vote at which a record shows that slot to be lost.</summary>
    internal static IReadOnlyList<ulong> GapProbes { get; } = [1, 2, 3, 4, 8, 16, 32, 64];

    /// <summary>Reads the versions after one, in pages, up to the newest.</summary>
    /// <returns>The newest version.</returns>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    internal async Task<TextVersion> ReadAfterAsync(TextVersion last, Action<List<TextVersion>> take, CancellationToken cancellationToken)
    {
        // Most calls find nothing, and on tables one slot is cheaper to read than a range.
        for (var limit = 1; await ReadPageAsync(last, limit, cancellationToken) is [.., var end] page; limit = SlotsAtOnce)
        {
            take(page);
            last = end;
        }

        return last;
    }

    /// <summary>As <see cref="ReadAfterAsync"/>, but does not take a lost slot for the end.</summary>
    /// <exception cref="CorruptRecordException">A slot has no vote, and a later one has a record.</exception>
    internal async Task<TextVersion> ReadWholeAsync(TextVersion last, Action<List<TextVersion>> take, CancellationToken cancellationToken)
    {
        last = await ReadAfterAsync(last, take, cancellationToken);
        if (await FindLaterRecordAsync(last, cancellationToken) is not { } later)
        {
            return last;
        }

        // A slot is used only when those before it are decided. They may have been decided since the first read.
        last = await ReadAfterAsync(last, take, cancellationToken);
        var (name, remedy) = chain == KeyLog ? ("key log", "Run 'synod mend'") : ("key document", "Put its row back, or restore a backup");
        return last.Number + 1 >= later ? last : throw new CorruptRecordException(
            $"Slot {last.Number + 1} of the {name} is lost: it has no vote, and slot {later} has a record. {remedy}.");
    }

    /// <summary>Leaves a promise in the slot after a decided version, so that the loss of that version is a gap.</summary>
    internal async Task MarkEndAsync(TextVersion newest, CancellationToken cancellationToken)
    {
        try
        {
            // This proposer never asks for a vote, and the first ballot of any other is higher.
            var acceptors = await SetAfterAsync(newest, cancellationToken);
            var proposer = new SlotProposer(new Slot(newest.Number + 1), new ProposerId(1), acceptors.Count);
            await acceptors.RunAsync(proposer, proposer.Prepare(), cancellationToken);
        }
        catch (NoQuorumException)
        {
            // The version is decided, so its caller must not be told that it failed.
        }
    }

    /// <summary>Erases a part of some versions, from the acceptors that answer.</summary>
    /// <param name="versions">Versions that have the part, or may have had it before an interrupted call.</param>
    /// <param name="last">The last version that may have it.</param>
    /// <param name="erase">Returns a text without the part.</param>
    /// <param name="missing">Gets the numbers of the other acceptors.</param>
    /// <param name="cancellationToken">Cancels at any point.</param>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    internal async Task EraseAsync(
        IReadOnlyList<TextVersion> versions, ulong last, Func<string, string> erase, ISet<int> missing, CancellationToken cancellationToken)
    {
        // A single acceptor may also have the part in a vote that lost, or that an earlier call did not reach.
        var slots = new SortedSet<ulong>(versions.Where(one => erase(one.Text!) != one.Text).Select(one => one.Number));
        foreach (var place in store.Plan.All)
        {
            slots.UnionWith(await SearchAsync(place.Number, last, text => erase(text) != text, missing, cancellationToken));
        }

        await EraseSlotsAsync(_ => slots, versions.Select(version => version.Number), Erase, missing, cancellationToken);

        ReadOnlyMemory<byte> Erase(ReadOnlyMemory<byte> value) =>
            TextOf(value) is { } text ? (byte[])[.. value.Span[..HeadBytes], .. Encoding.UTF8.GetBytes(erase(text))] : value;
    }

    // The highest probed slot in which an acceptor has a record; null for none.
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
        int number, ulong last, Func<string, bool> isWanted, ISet<int> missing, CancellationToken cancellationToken)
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
                    found.AddRange(state.Vote is { } vote && TextOf(vote.Value) is { } text && isWanted(text) ? [slot] : []);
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
