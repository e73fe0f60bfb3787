using System.Globalization;

namespace Synod.Ledger;

/// <summary>One comparison of the chains of a ledger in their current state, transaction by transaction.</summary>
/// <param name="chains">The chains by the numbers of their shards; null for one of which nothing was read.</param>
/// <param name="layout">Where the ledger's accounts are.</param>
internal sealed class LedgerCheck(ChainAuditor?[] chains, ShardLayout layout)
{
    private readonly LedgerBalance _balance = new();
    private readonly List<RefusedCommit> _refused = [];
    private ulong _decisions;
    private ulong _undecided;
    private ulong _reserved;
    private ulong _unsettled;

    // Transactions come in no particular order, so the fault to report is chosen by FaultRank.
    private (FaultRank Rank, AuditException Fault)? _first;

    /// <summary>Compares them.</summary>
    /// <param name="missing">Entries that a chain names and that are missing.</param>
    /// <exception cref="AuditException">They do not fit each other.</exception>
    public LedgerAuditReport Run(IReadOnlyList<MissingEntries> missing)
    {
        foreach (var parts in Transactions())
        {
            CheckId(parts);
            for (var shard = 0; shard < parts.Length; shard++)
            {
                if (parts[shard]?.Facts is { } facts)
                {
                    Check(parts, shard, facts);
                }
            }
        }

        if (_first is { } first)
        {
            throw first.Fault;
        }

        var there = chains.OfType<ChainAuditor>().ToArray();
        foreach (var chain in there)
        {
            _balance.Add(chain.Books);
        }

        // The balance is checked only if no named entry is missing, since its amounts would be missing too.
        var one = there[0];
        var hasAllAmounts = missing.All(entries => entries.ClosedBefore is not null);
        if (hasAllAmounts && _balance.Imbalance() is { } imbalance)
        {
            throw one.Fault(imbalance);
        }

        return new LedgerAuditReport(
            one.Shard.Ledger, chains.Length, _decisions, _undecided, _reserved, _unsettled,
            hasAllAmounts ? _balance.Totals : [], missing)
        {
            RefusedCommits = _refused.OrderBy(commit => commit.Id.Value, StringComparer.Ordinal).ToArray(),
        };
    }

    private IEnumerable<AuditedTransaction?[]> Transactions()
    {
        var histories = Array.ConvertAll(chains, chain => chain?.Books.History);
        return Array.Exists(histories, history => history is SortedTransactions)
            ? SortedTransactions.Across(Array.ConvertAll(histories, history => (SortedTransactions?)history))
            : RememberedTransactions.Across(Array.ConvertAll(histories, history => (RememberedTransactions?)history));
    }

    private void CheckId(AuditedTransaction?[] parts)
    {
        var creator = -1;
        for (var shard = 0; shard < parts.Length; shard++)
        {
            if (parts[shard]?.Creation is not { } creation)
            {
                continue;
            }

            if (creator >= 0)
            {
                var (height, entry) = chains[creator]!.PlaceOf(parts[creator]!.Creation!.Value.Position);
                Report(new FaultRank(false, shard, false, creation.Position), string.Create(
                    CultureInfo.InvariantCulture,
                    $"The transaction id '{parts[shard]!.Id}' was used on two shards: also in shard {chains[creator]!.Shard}, "
                    + $"block {height}, entry {entry}."));
                return;
            }

            creator = shard;
        }
    }

    private void Check(AuditedTransaction?[] parts, int shard, CrossShardFacts facts)
    {
        if (facts.Decision is { } decision)
        {
            _decisions++;
            if (DecisionProblem(parts, shard, decision) is { } problem)
            {
                Report(new FaultRank(true, shard, false, parts[shard]!.Creation!.Value.Position), problem);
            }
            else
            {
                foreach (var vote in decision.Agreement!.Votes.Where(vote => IsThere(vote.Shard, vote.Prepared.Position)))
                {
                    FindRefused(facts, parts[vote.Shard]!.Facts!, vote);
                }
            }
        }

        foreach (var (at, entry) in facts.Ends)
        {
            if (EndProblem(parts, shard, facts, (HoldEnded)entry) is { } problem)
            {
                Report(new FaultRank(true, shard, true, at.Position), problem);
            }
        }

        if (facts.OpenHold is { } hold)
        {
            var entry = (TransactionPrepared)hold.Entry;
            CountOpen(parts, shard, hold.At.Position, entry with { Transfers = CountParts(parts[entry.Home]?.Facts, facts, shard, entry) });
        }
    }

    // Finds the postings of the coordinator shard whose legs the participant has refused: they are dated before its settled date, and it
    // has not committed them. A participant settles a date only after it has posted all earlier legs. So such a leg cannot be merely late,
    // even if the two chains were read at different times.
    private void FindRefused(CrossShardFacts home, CrossShardFacts here, LegVote vote)
    {
        var participant = chains[vote.Shard]!;
        var hold = (TransactionPrepared)here.Find(vote.Prepared)!;
        var unwritten = home.Postings.Where(posting => posting.Entry.EffectiveAt < participant.SettledBefore)
            .ExceptBy(here.Ends.Select(end => end.Entry).OfType<HoldCommitted>().Select(end => end.Decision), posting => posting.At);
        foreach (var (_, entry) in unwritten)
        {
            _refused.Add(new RefusedCommit(participant.Shard, (entry as TransactionPosted)?.Id ?? hold.Id, entry.EffectiveAt));

            // Version 1.3 went on after a refused part, so the hold may have ended. An open hold's parts are counted with it.
            if (here.OpenHold is null && entry is TransactionPosted part)
            {
                _balance.Add(hold, Legs.Of(part.Transfers, layout, vote.Shard), layout, vote.Shard, isPending: false);
            }
        }
    }

    private void Report(FaultRank rank, string reason)
    {
        if (_first is null || rank.CompareTo(_first.Value.Rank) < 0)
        {
            _first = (rank, chains[rank.Shard]!.FaultAt(rank.Position, reason));
        }
    }

    private string? DecisionProblem(AuditedTransaction?[] parts, int home, TransactionEntry entry)
    {
        var agreement = entry.Agreement!;
        for (var i = 0; i < entry.Transfers.Count; i++)
        {
            foreach (var id in (ReadOnlySpan<AccountId>)[entry.Transfers[i].Debit, entry.Transfers[i].Credit])
            {
                // An unknown account is not reported here: its shard's vote is then missing too.
                var owner = chains[layout.ShardOf(id)];
                if (owner?.Books.AssetOf(id) is { } asset && asset != agreement.Assets[i])
                {
                    return $"It moves {agreement.Assets[i]}, and the account '{id}' counts {asset}.";
                }
            }
        }

        foreach (var vote in agreement.Votes)
        {
            if (IsThere(vote.Shard, vote.Prepared.Position)
                && VoteProblem(parts[vote.Shard], home, entry, agreement, vote) is { } problem)
            {
                return $"The vote of shard {chains[vote.Shard]!.Shard} for '{entry.Id}' {problem}.";
            }
        }

        return null;
    }

    private string? VoteProblem(AuditedTransaction? part, int home, TransactionEntry entry, Agreement agreement, LegVote vote)
    {
        if (part?.Facts?.Find(vote.Prepared.Position) is not { Entry: TransactionPrepared prepared } found)
        {
            return $"is the entry at position {vote.Prepared.Position}, which holds nothing of it";
        }

        if (found.At != vote.Prepared)
        {
            return "has another leaf hash";
        }

        return Legs.Problem(prepared, entry, agreement, home)
            ?? (Legs.Holds(prepared, entry, layout, vote.Shard) ? null : "holds other transfers");
    }

    private string? EndProblem(AuditedTransaction?[] parts, int shard, CrossShardFacts facts, HoldEnded ended)
    {
        var hold = (TransactionPrepared)facts.Find(ended.Position)!.Value.Entry;
        if (!IsThere(hold.Home, ended.Decision.Position))
        {
            return null;
        }

        var home = parts[hold.Home];
        if (ended is not HoldCommitted committed)
        {
            return IsReleasedBy(home, hold, ended, shard)
                ? null
                : $"{Named(hold, ended)} does not give up what is held here for '{hold.Id}'.";
        }

        if (PostedBy(home?.Facts, ended, shard) is not var (decision, posted))
        {
            return $"{Named(hold, ended)} does not post what is held here for '{hold.Id}'.";
        }

        if (committed.Additions is not null && committed.EffectiveAt != decision.EffectiveAt)
        {
            return $"{Named(hold, ended)} counts from {decision.EffectiveAt} on, and '{hold.Id}' here from {committed.EffectiveAt}.";
        }

        // For a part of a reservation, the participant's entry has the part's own id.
        var part = decision as TransactionPosted;
        if (committed.Additions?.Capture is var here
            && (here?.IsLast != part?.Additions?.Capture?.IsLast || (here is not null && committed.Id != part!.Id)))
        {
            return $"{Named(hold, ended)} posts another part of '{hold.Id}'.";
        }

        return committed.Transfers.Equals(Legs.Of(posted, layout, shard))
            ? null
            : $"{Named(hold, ended)} posts other amounts of '{hold.Id}'.";
    }

    private string Named(TransactionPrepared hold, HoldEnded ended) =>
        $"The decision that it names, position {ended.Decision.Position} of shard {chains[hold.Home]!.Shard},";

    /// <summary>The decision that the end of a hold names, and the transfers that it posts; null if it posts nothing.</summary>
    private static (Entry Decision, TransferList Posted)? PostedBy(CrossShardFacts? home, HoldEnded ended, int shard) =>
        home?.Find(ended.Decision) switch
        {
            TransactionPosted posted when Names(home, shard, ended.Position) => (posted, posted.Transfers),
            PendingPosted posted when Names(home, shard, ended.Position) => (posted, posted.Transfers),
            _ => null,
        };

    private static bool IsReleasedBy(AuditedTransaction? home, TransactionPrepared hold, HoldEnded ended, int shard) =>
        home?.Facts?.Find(ended.Decision) switch
        {
            TransactionAborted aborted => aborted.Attempt >= hold.Attempt,
            PendingVoided or PendingExpired => true,
            _ => home?.Creation == ended.Decision && !Names(home.Facts, shard, ended.Position),
        };

    private static bool Names(CrossShardFacts? home, int shard, ulong position) =>
        home?.Decision?.Agreement?.Names(shard, position) ?? false;

    /// <summary>
    /// Counts the parts of a reservation that are decided but not recorded here yet. Returns the rest of the hold after all parts.
    /// </summary>
    private TransferList CountParts(CrossShardFacts? home, CrossShardFacts here, int shard, TransactionPrepared hold)
    {
        var written = here.Ends.Select(end => ((HoldEnded)end.Entry).Decision.Position).ToHashSet();
        var left = hold.Transfers;
        foreach (var (position, part) in home?.Parts ?? [])
        {
            var leg = Legs.Of(part.Transfers, layout, shard);
            left = left.Less(leg);
            if (!written.Contains(position))
            {
                _balance.Add(hold, leg, layout, shard, isPending: false);
            }
        }

        return left;
    }

    private void CountOpen(AuditedTransaction?[] parts, int shard, ulong position, TransactionPrepared hold)
    {
        var home = parts[hold.Home];
        if (home?.Creation is null)
        {
            var isAborted = home?.Facts?.LastAbort >= hold.Attempt;
            _unsettled += isAborted ? 1UL : 0;
            _undecided += isAborted ? 0 : 1UL;
        }
        else if (!Names(home.Facts, shard, position))
        {
            _unsettled++;
        }
        else if (home.Facts is { Decision: TransactionReserved, Resolution: null })
        {
            _reserved++;
            _balance.Add(hold, hold.Transfers, layout, shard, isPending: true);
        }
        else
        {
            _unsettled++;
            if (PostedOf(home.Facts!) is { } posted)
            {
                _balance.Add(hold, Legs.Of(posted, layout, shard), layout, shard, isPending: false);
            }
        }
    }

    private static TransferList? PostedOf(CrossShardFacts home) =>
        (home.Decision as TransactionPosted)?.Transfers ?? (home.Resolution as PendingPosted)?.Transfers;

    private bool IsThere(int shard, ulong position) => position < chains[shard]?.Books.Entries;

    /// <summary>The order of faults: duplicate ids first, then by shard, then decisions before ends, then by position.</summary>
    private readonly record struct FaultRank(bool IsBetweenEntries, int Shard, bool IsEnd, ulong Position) : IComparable<FaultRank>
    {
        public int CompareTo(FaultRank other) => (IsBetweenEntries, Shard, IsEnd, Position)
            .CompareTo((other.IsBetweenEntries, other.Shard, other.IsEnd, other.Position));
    }
}
