namespace Synod.Runtime;

/// <summary>Collects the <see cref="Correction"/>s for a block's postings whose effective date differs from the block's time.</summary>
/// <param name="recordedAt">The time of the block.</param>
/// <param name="dated">How many of the block's entries have an effective date. It only sizes the list.</param>
internal sealed class CorrectedPast(Timestamp recordedAt, int dated)
{
    // The number of corrections that a committed cross-shard leg with one account produces. The list is sized with it, since a block may
    // have thousands of such legs.
    private const int CorrectionsPerLeg = 5;

    private static readonly Amount One = new(1);

    private readonly List<Correction> _corrections = new(CorrectionsPerLeg * dated);
    private readonly Dictionary<AccountId, (UInt128 Debits, UInt128 Credits)> _sums = [];

    /// <summary>The corrections of the entries so far.</summary>
    public IReadOnlyList<Correction> Corrections => _corrections;

    /// <summary>Adds the corrections of an entry, if its effective date differs from the block's time.</summary>
    public void Add(in EntryEffect effect)
    {
        // The date may also be later than the block's time: a cross-shard leg is dated by its coordinator shard, whose clock may be ahead.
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

        // A pending transaction that is posted in parts has only one "prepared" entry, so that entry is counted only with the last part.
        // Counting it twice would make reads by date skip an unrelated entry.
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

        // Only this shard's accounts get corrections. Any other accounts of the transfers are on other shards.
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
