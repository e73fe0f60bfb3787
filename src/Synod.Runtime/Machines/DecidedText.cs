using System.Text;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>A version of a <see cref="DecidedText"/>.</summary>
/// <param name="Number">Its number, from 1; 0 before the first one.</param>
/// <param name="Text">Its text; null before the first one.</param>
public sealed record TextVersion(ulong Number, string? Text);

/// <summary>
/// A text of which a majority of acceptors decides every version: version n is slot n of a chain of its own. Reads and replacements are
/// linearizable, from any number of processes and threads.
/// </summary>
/// <remarks>
/// Each slot is ordinary Paxos. A version is replaced only after it was read, so a vote says that all lower slots are decided.
/// </remarks>
/// <param name="chain">The key of its chain.</param>
/// <param name="votes">The votes of each acceptor, in the order of their numbers; null for one that is lost.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for time-outs and pauses.</param>
public sealed class DecidedText(ShardKey chain, IReadOnlyList<ISlotStore?> votes, IEntropy entropy, TimeProvider time)
{
    // A value is the number of the set of acceptors (u32, always 0), 16 random bytes, and the text.
    private const int SetBytes = 4;
    private const int HeadBytes = SetBytes + 16;

    private readonly AcceptorSet _acceptors = MachineCalls.AcceptorsOf(chain, votes, time);
    private readonly Lock _lock = new();

    // Guarded by _lock: the newest version that a read has returned.
    private TextVersion _known = new(0, null);

    /// <summary>The chain of the list of silos.</summary>
    public static ShardKey Silos { get; } = new(LedgerName.Directory, 101);

    /// <summary>The chain of the keys of callers.</summary>
    public static ShardKey Keys { get; } = new(LedgerName.Directory, 102);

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

        while (await FindAsync(new Slot(newest.Number + 1), cancellationToken) is { } value)
        {
            newest = new TextVersion(newest.Number + 1, Encoding.UTF8.GetString(value.Span[HeadBytes..]));
        }

        lock (_lock)
        {
            _known = newest.Number > _known.Number ? newest : _known;
        }

        return newest;
    }

    /// <summary>Decides the version after one that was read. Of several callers that replace the same version, one succeeds.</summary>
    /// <returns>False if another text was decided there.</returns>
    /// <exception cref="NoQuorumException">Too few acceptors answer: the text may or may not be decided.</exception>
    public async Task<bool> TryReplaceAsync(TextVersion read, string text, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(read);
        byte[] own = [.. new byte[HeadBytes], .. Encoding.UTF8.GetBytes(text)];

        // The random bytes tell this call from another one with an equal text.
        entropy.Fill(own.AsSpan(SetBytes..HeadBytes));
        var decided = await DecideAsync(new Slot(read.Number + 1), own, cancellationToken);
        return decided!.Value.Span[..HeadBytes].SequenceEqual(own.AsSpan(..HeadBytes));
    }

    /// <summary>Erases the texts of all versions but the newest, from the acceptors that answer. No read returns those any more.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async Task EraseEarlierAsync(CancellationToken cancellationToken)
    {
        var newest = await ReadAsync(cancellationToken);
        for (var number = 1UL; number < newest.Number; number++)
        {
            var proposer = NewProposer(new Slot(number));
            for (var attempt = 0; !await TryEraseAsync(proposer, cancellationToken); attempt++)
            {
                await PauseAsync(attempt, cancellationToken);
            }
        }

        await _acceptors.DestroyReplacedAsync(cancellationToken);
    }

    private async Task<bool> TryEraseAsync(SlotProposer proposer, CancellationToken cancellationToken) =>
        await _acceptors.ProposeAgainAsync(proposer, value => value[..HeadBytes], cancellationToken) is { } answers
        && !answers.Any(answer => answer is Rejected);

    // Finds the end of the chain in steps that double. Returns a number below that of a decided version, or 0.
    private async Task<ulong> SkipAsync(CancellationToken cancellationToken)
    {
        var (voted, step) = (0UL, 1UL);
        for (; await HasVoteAsync(voted + step); step *= 2)
        {
            voted += step;
        }

        for (step /= 2; step > 0; step /= 2)
        {
            voted += await HasVoteAsync(voted + step) ? step : 0;
        }

        return Math.Max(voted, 2) - 2;

        async Task<bool> HasVoteAsync(ulong slot) => (await StatesAsync(new Slot(slot), cancellationToken)).Any(s => s?.Vote is not null);
    }

    // The value that is decided in a slot; null if none was when the call began.
    private async Task<ReadOnlyMemory<byte>?> FindAsync(Slot slot, CancellationToken cancellationToken)
    {
        var states = await StatesAsync(slot, cancellationToken);
        if (states.All(state => state?.Vote is null))
        {
            return null;
        }

        return Quorum.FindChosen(states)?.Value ?? await DecideAsync(slot, null, cancellationToken);
    }

    private async Task<SlotState?[]> StatesAsync(Slot slot, CancellationToken cancellationToken) =>
        [.. (await _acceptors.ReadAsync(slot, 1, cancellationToken)).Select(states => states is [var first, ..] ? first : null)];

    // Without a value of its own, it returns null if a majority has not voted.
    private async Task<ReadOnlyMemory<byte>?> DecideAsync(Slot slot, byte[]? own, CancellationToken cancellationToken)
    {
        var proposer = NewProposer(slot);
        for (var attempt = 0; ; attempt++)
        {
            if (await _acceptors.RunAsync(proposer, proposer.Prepare(), cancellationToken) == ProposerPhase.Prepared)
            {
                if (proposer.Adopted is null && own is null)
                {
                    return null;
                }

                var request = proposer.Adopted is null ? proposer.ProposeOwn(own) : proposer.ProposeAdopted();
                if (await _acceptors.RunAsync(proposer, request, cancellationToken) == ProposerPhase.Chosen)
                {
                    return proposer.Chosen;
                }
            }

            await PauseAsync(attempt, cancellationToken);
        }
    }

    private SlotProposer NewProposer(Slot slot) => new(slot, Shard.DrawProposerId(entropy), _acceptors.Count);

    // Random and growing, up to a second, so that two proposers stop preempting each other.
    private Task PauseAsync(int attempt, CancellationToken cancellationToken)
    {
        Span<byte> random = stackalloc byte[1];
        entropy.Fill(random);
        var longestMs = 32 << Math.Min(attempt, 5);
        return Task.Delay(TimeSpan.FromMilliseconds(1 + (longestMs * random[0] / 256)), time, cancellationToken);
    }
}
