using System.Globalization;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <summary>
/// Completes the erasures of metadata that did not reach an acceptor, for example because it was down (docs/internals/acceptors.md,
/// "Erasure"). It reads the <see cref="MissedErasure"/> records, repeats each erasure's Paxos round, and deletes the record. A retired
/// acceptor's vote is rewritten in place instead. The process that leads the ledger list does this for all chains, without waking any
/// ledger. The loop of <see cref="VoteRepair"/> calls it.
/// </summary>
/// <param name="store">The acceptors.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock.</param>
internal sealed class ErasureRepair(StoreAcceptors store, IEntropy entropy, TimeProvider time)
{
    // The most Paxos attempts for repeating an erasure. One is not enough: the first attempt is rejected, and only reveals the ballot of
    // the original erasure, which the next attempt must exceed.
    private const int MaxAttempts = 3;

    private static readonly TimeSpan MaxRound = TimeSpan.FromSeconds(1);

    private readonly ErasureNotes _notes = new(store, time);

    // Used by the repair loop only. A pass works through all records of missed erasures. Once an acceptor fails to answer, its records are
    // skipped for the rest of the pass.
    private readonly Queue<(string Name, MissedErasure? Erasure)> _pass = [];
    private readonly HashSet<int> _silent = [];
    private long? _passBegan;
    private int _kept;

    // Written by the loop, read by any thread.
    private volatile string? _unfinished;

    /// <summary>A status message with the number of votes that still have to be erased; null if there are none.</summary>
    /// <remarks>It leaves out retired acceptors. They have a warning of their own, and nobody should wait for their return.</remarks>
    public string? Unfinished => _unfinished;

    /// <summary>Completes pending erasures for up to about one second.</summary>
    /// <param name="ledgerList">
    /// The shard of the list of ledgers, if this process leads it. If null, another process is responsible, and nothing is done.
    /// </param>
    /// <param name="stop">Cancels at any point.</param>
    /// <returns>True if more work can follow at once.</returns>
    public async Task<bool> RoundAsync(Shard? ledgerList, CancellationToken stop)
    {
        if (ledgerList is null)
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
            var isClosed = await TryCloseAsync(note.Name, note.Erasure, ledgerList, stop);
            _kept += isClosed || IsOfRetired(note.Erasure) ? 0 : 1;
            if (time.GetElapsedTime(start) >= MaxRound)
            {
                break;
            }
        }

        var left = _kept + _pass.Count(note => !IsOfRetired(note.Erasure));
        _unfinished = left == 0 ? null : string.Create(CultureInfo.InvariantCulture, $"Votes that an erasure has yet to reach: {left:N0}.");
        return _pass.Count > 0;
    }

    /// <summary>
    /// Finishes an erasure of metadata that one acceptor missed: runs another Paxos round in the slot, and has that acceptor destroy its
    /// old value.
    /// </summary>
    /// <returns>True if that acceptor no longer holds the erased bytes.</returns>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    /// <exception cref="StoreException">
    /// The store's list of acceptors cannot be read, or the acceptor could not destroy its old value.
    /// </exception>
    public async Task<bool> TryCompleteAsync(MissedErasure erasure, CancellationToken stop)
    {
        // Wait if the acceptors are being switched. A Paxos round with an outdated set of acceptors could change the slot's block.
        if (!await ((IStoreAcceptors)store).HasDecidedAllAsync(store.Plan.Set, stop))
        {
            return false;
        }

        var acceptors = AcceptorsOf(erasure);
        var proposer = new SlotProposer(new Slot(erasure.Slot), ProposerIds.Draw(entropy), acceptors.Count);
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

        // The value that the Paxos round finds normally lacks the metadata already. Erase the metadata again anyway, because all acceptors
        // that the original erasure reached may have been replaced since.
        ReadOnlyMemory<byte> Erase(ReadOnlyMemory<byte> value) =>
            erasure.Positions is [] ? value : BlockErasure.Without(value, erasure.Positions.ToHashSet());
    }

    private static ShardKey ChainOf(MissedErasure erasure) => new(LedgerName.Parse(erasure.Ledger), erasure.Shard);

    private AcceptorSet AcceptorsOf(MissedErasure erasure) =>
        new ShardAcceptors(ChainOf(erasure), store, Timeouts.Acceptor, time) { YieldsAtOnce = true }.Of(0);

    private bool IsOfRetired(MissedErasure? erasure) => erasure is not null && store.Plan.RetiredNumbers.Contains(erasure.Acceptor);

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
            // Ignore the failure. The status already reports the outage, and keeps showing the count from the last pass.
        }
    }

    /// <returns>True if the record of the missed erasure was deleted; false if it stays for the next pass.</returns>
    private async Task<bool> TryCloseAsync(string name, MissedErasure? erasure, Shard ledgerList, CancellationToken stop)
    {
        try
        {
            // A deleted ledger needs no erasure, since its purge overwrites its blocks on every acceptor.
            var isDue = erasure is not null && ledgerList.FindListed(ChainOf(erasure).Ledger) is not { IsDeleted: true };
            if (isDue && !await TryRepeatAsync(erasure!, stop))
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

    private async Task<bool> TryRepeatAsync(MissedErasure erasure, CancellationToken stop)
    {
        if (!IsOfRetired(erasure))
        {
            return await AnswersAsync(erasure.Acceptor, stop) && await TryCompleteAsync(erasure, stop);
        }

        // An operator has declared a forgotten acceptor destroyed.
        if (store.Plan.Retired.FirstOrDefault(place => place.Number == erasure.Acceptor) is not { } retired)
        {
            return true;
        }

        return _silent.Add(retired.Number) && await TryEraseRetiredAsync(erasure, retired, stop) && _silent.Remove(retired.Number);
    }

    private async Task<bool> TryEraseRetiredAsync(MissedErasure erasure, AcceptorPlace retired, CancellationToken stop)
    {
        if (erasure.Positions is not [])
        {
            return await TryRewriteAsync(block => BlockErasure.Without(block, erasure.Positions.ToHashSet()));
        }

        // The record must not contain the erased text, so copy the value that the current acceptors have. Read that again afterwards,
        // because the copy may have undone a concurrent erasure.
        return await FindChosenAsync(erasure, stop) is { } chosen && await TryRewriteAsync(_ => chosen.Value)
            && await FindChosenAsync(erasure, stop) is { } now && now.Value.Span.SequenceEqual(chosen.Value.Span);

        Task<bool> TryRewriteAsync(Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> erase) =>
            store.TryEraseRetiredAsync(retired, ChainOf(erasure), new SlotErasure(new Slot(erasure.Slot), erase), stop);
    }

    // In a decided slot, the vote with the highest ballot among a majority is for the chosen value, and lacks what was erased. Returns null
    // while the acceptors are being switched.
    private async Task<Vote?> FindChosenAsync(MissedErasure erasure, CancellationToken stop)
    {
        var set = store.Plan.Set;
        var states = await ValueSlots.StatesAsync(AcceptorsOf(erasure), new Slot(erasure.Slot), stop);
        var highest = states.Select(state => state?.Vote).MaxBy(vote => vote?.Ballot);
        return await ((IStoreAcceptors)store).HasDecidedAllAsync(set, stop) ? highest : null;
    }

    private async Task<bool> AnswersAsync(int number, CancellationToken stop)
    {
        if (!_silent.Add(number) || store.Plan.Find(number) is null)
        {
            return false;
        }

        // Probe with slot 0, which never has a record and so cannot be damaged. If the read throws, the acceptor stays in _silent.
        var acceptor = new RepairedAcceptor(number, store.VotesOf(number));
        await RangeRepair.AskAsync(acceptor, (votes, token) => votes.ReadAsync(ShardKey.Directory, default, token), time, stop);
        return _silent.Remove(number);
    }
}
