using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Collects a block's corrections (<see cref="Correction"/>): the index records that make totals by date count a posting at its effective
/// date. Only postings whose effective date differs from the block's time need them.
/// </summary>
/// <param name="recordedAt">The time of the block.</param>
/// <param name="dated">How many of the block's entries have an effective date. It only sizes the list.</param>
internal sealed class CorrectedPast(Timestamp recordedAt, int dated)
{
    // The number of corrections (index records for totals by date) that one shard's part of a committed cross-shard transaction produces,
    // if it has one account. The list of corrections is sized with it, since a block may have thousands of such parts.
    private const int CorrectionsPerLeg = 5;

    private static readonly Amount One = new(1);

    private readonly List<Correction> _corrections = new(CorrectionsPerLeg * dated);
    private readonly Dictionary<AccountId, (UInt128 Debits, UInt128 Credits)> _sums = [];

    /// <summary>The corrections collected so far: index records that make totals by date count a posting at its effective date.</summary>
    public IReadOnlyList<Correction> Corrections => _corrections;

    /// <summary>
    /// If an entry's effective date differs from the block's time, adds its corrections: the index records that make totals by date count
    /// the entry at its effective date.
    /// </summary>
    public void Add(in EntryEffect effect)
    {
        // The effective date may also be later than the block's time: a cross-shard transaction gets its date from the shard that
        // coordinates it, whose clock may be ahead.
        if (effect.Date is not { } date || date == recordedAt)
        {
            return;
        }

        _corrections.Add(new Correction(Correction.OfNoAccount, new(date, effect.Index), false, One, Amount.Zero));
        CountSkippableEntry(effect.Index);
        if (effect.IsPlainStep(out var step))
        {
            CountSkippableEntry(step.Prepared);
            var debits = step.IsDecision ? step.Posted.Amount : Amount.Zero;
            var credits = step.IsDecision ? Amount.Zero : step.Posted.Amount;
            Add(new Correction(effect.Accounts[0].Place, new(date, effect.Index), false, debits, credits));
            return;
        }

        // Count the earlier entry that prepared this commit among those that reads by date skip. A pending transaction that is posted in
        // parts has only one such entry, so it is counted only with the last part. Counting it twice would make those reads skip an
        // unrelated entry.
        var entry = effect.Entry;
        if (entry is HoldCommitted committed and not { Additions.Capture.IsLast: false })
        {
            CountSkippableEntry(committed.Position);
        }

        _sums.Clear();
        foreach (var (debit, credit, amount) in PostedBy(entry))
        {
            var (debits, credits) = _sums.GetValueOrDefault(debit);
            _sums[debit] = (debits + amount.Value, credits);
            (debits, credits) = _sums.GetValueOrDefault(credit);
            _sums[credit] = (debits, credits + amount.Value);
        }

        // Only this shard's accounts need their totals by date adjusted. Any other accounts of the transfers are on other shards.
        foreach (var account in effect.Accounts)
        {
            var (debits, credits) = _sums.GetValueOrDefault(account.Id);
            if (debits != UInt128.Zero || credits != UInt128.Zero)
            {
                Add(new Correction(account.Place, new(date, effect.Index), false, new Amount(debits), new Amount(credits)));
            }
        }
    }

    private void Add(in Correction posted)
    {
        _corrections.Add(posted);
        _corrections.Add(posted with { At = new(recordedAt, posted.At.Index), IsTakenBack = true });
    }

    private void CountSkippableEntry(ulong? entry)
    {
        if (entry is { } position)
        {
            _corrections.Add(new Correction(Correction.OfPassedEntry, new(default, position), false, One, Amount.Zero));
        }
    }

    private static TransferList PostedBy(Entry entry) => entry switch
    {
        TransactionPosted posted => posted.Transfers,
        PendingPosted posted => posted.Transfers,
        HoldCommitted committed => committed.Transfers,
        _ => throw new ArgumentException($"{entry.GetType().Name} has no date.", nameof(entry)),
    };
}
