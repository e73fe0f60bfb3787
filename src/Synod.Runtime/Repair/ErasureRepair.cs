using System.Globalization;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// Completes the erasures that have missed an acceptor (docs/internals/acceptors.md, "Erasure"). The directory's leader does it for all
/// chains, and wakes no ledger. The loop of <see cref="VoteRepair"/> calls it.
/// </summary>
/// <param name="store">The acceptors.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock.</param>
internal sealed class ErasureRepair(StoreAcceptors store, IEntropy entropy, TimeProvider time)
{
    // The first attempt only learns the erasure's ballot.
    private const int MaxAttempts = 3;

    private static readonly TimeSpan MaxRound = TimeSpan.FromSeconds(1);

    private readonly ErasureNotes _notes = new(store, time);

    // Used by the loop only. A pass works through all notes, and leaves out an acceptor once it has not answered.
    private readonly Queue<(string Name, MissedErasure? Erasure)> _pass = [];
    private readonly HashSet<int> _silent = [];
    private long? _passBegan;
    private int _kept;

    // Written by the loop, read by any thread.
    private volatile string? _unfinished;

    /// <summary>The work that is left, in a sentence; null for none.</summary>
    public string? Unfinished => _unfinished;

    /// <summary>Works for about a second at most.</summary>
    /// <param name="directory">The directory's leader; null if that is another process.</param>
    /// <param name="stop">Cancels at any point.</param>
    /// <returns>True if more work can follow at once.</returns>
    public async Task<bool> RoundAsync(Shard? directory, CancellationToken stop)
    {
        if (directory is null)
        {
            _pass.Clear();
            _passBegan = null;
            _unfinished = null;
            return false;
        }

        var start = time.GetTimestamp();
        if (_pass.Count == 0 && (_passBegan is not { } began || time.GetElapsedTime(began) >= LeaderlessChains.SurveyPeriod))
        {
            _passBegan = start;
            await TryBeginPassAsync(stop);
        }

        while (_pass.TryDequeue(out var note))
        {
            _kept += await TryCloseAsync(note.Name, note.Erasure, directory, stop) ? 0 : 1;
            if (time.GetElapsedTime(start) >= MaxRound)
            {
                break;
            }
        }

        var left = _kept + _pass.Count;
        _unfinished = left == 0 ? null : string.Create(CultureInfo.InvariantCulture, $"Votes that an erasure has yet to reach: {left:N0}.");
        return _pass.Count > 0;
    }

    /// <summary>Runs another round of Paxos in the erasure's slot, and has the acceptor destroy its old value.</summary>
    /// <returns>True if the acceptor is rid of the erased bytes.</returns>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    /// <exception cref="StoreException">The plan cannot be read, or the old value may be left.</exception>
    public async Task<bool> TryCompleteAsync(MissedErasure erasure, CancellationToken stop)
    {
        // A round with the wrong set could change the slot's block.
        if (!await ((IStoreAcceptors)store).HasDecidedAllAsync(store.Plan.Set, stop))
        {
            return false;
        }

        var acceptors = new ShardAcceptors(ChainOf(erasure), store, Timeouts.Acceptor, time) { YieldsAtOnce = true }.Of(0);
        var proposer = new SlotProposer(new Slot(erasure.Slot), Shard.DrawProposerId(entropy), acceptors.Count);
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var answers = await acceptors.ProposeAgainAsync(proposer, Erase, stop);
            if (answers is null || answers.Values.Any(answer => answer is Rejected))
            {
                continue;
            }

            if (!answers.ContainsKey(erasure.Acceptor) || store.VotesOf(erasure.Acceptor) is not { } votes)
            {
                return false;
            }

            await votes.DestroyReplacedAsync(stop);
            return true;
        }

        return false;

        // The highest vote of a majority is one of the erasure's, unless a change has retired all acceptors that it reached.
        ReadOnlyMemory<byte> Erase(ReadOnlyMemory<byte> value) =>
            erasure.Positions is [] ? value : BlockErasure.Without(value, erasure.Positions.ToHashSet());
    }

    private static ShardKey ChainOf(MissedErasure erasure) => new(LedgerName.Parse(erasure.Ledger), erasure.Shard);

    private async Task TryBeginPassAsync(CancellationToken stop)
    {
        try
        {
            (await _notes.ReadAsync(stop)).ForEach(_pass.Enqueue);
            _silent.Clear();
            _kept = 0;
        }
        catch (NoQuorumException)
        {
            // The status reports the outage, and keeps the count of the last pass.
        }
    }

    /// <returns>False if the note stays for the next pass.</returns>
    private async Task<bool> TryCloseAsync(string name, MissedErasure? erasure, Shard directory, CancellationToken stop)
    {
        try
        {
            // A retired acceptor has its own warning, and a purge gives each acceptor its stubs by itself.
            var isDue = erasure is not null && !store.Plan.RetiredNumbers.Contains(erasure.Acceptor)
                && directory.FindListed(ChainOf(erasure).Ledger) is not { IsDeleted: true };
            if (isDue && !(await AnswersAsync(erasure!.Acceptor, stop) && await TryCompleteAsync(erasure, stop)))
            {
                return false;
            }

            await _notes.DeleteAsync(name, stop);
            return true;
        }
        catch (Exception e) when (e is StoreException or NoQuorumException)
        {
            return false;
        }
    }

    private async Task<bool> AnswersAsync(int number, CancellationToken stop)
    {
        if (!_silent.Add(number) || store.Plan.Find(number) is null)
        {
            return false;
        }

        // Slot 0 never has a record, so it cannot be damaged. If the read throws, the acceptor stays among the silent ones.
        var acceptor = new RepairedAcceptor(number, store.VotesOf(number));
        await RangeRepair.AskAsync(acceptor, (votes, token) => votes.ReadAsync(ShardKey.Directory, default, token), time, stop);
        return _silent.Remove(number);
    }
}
