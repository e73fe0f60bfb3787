namespace Synod.Engine.Ports;

/// <summary>
/// An adjustment that lets the index compute totals by effective date, although it keeps them in the order of recording. A posting whose
/// effective date differs from its time of recording gets two corrections: one adds its amounts at the effective date, and the other
/// subtracts them at the time of recording. So the pair changes only the totals between those two times.
/// </summary>
/// <param name="Place">
/// The account's number in the order in which the shard's accounts were opened, from 0; or the number of a pseudo-account, such as
/// <see cref="OfNoAccount"/>.
/// </param>
/// <param name="At">The time from which the correction applies, and the position of the posting's entry.</param>
/// <param name="IsTakenBack">True if this correction subtracts the amounts; false if it adds them.</param>
/// <param name="Debits">The entry's debits of the account.</param>
/// <param name="Credits">The entry's credits of the account.</param>
public readonly record struct Correction(int Place, DatedPlace At, bool IsTakenBack, Amount Debits, Amount Credits)
{
    /// <summary>
    /// The number of a pseudo-account under which the index lists the postings that have their own effective date. For each such posting it
    /// stores one correction (a dated row with amounts) with a debit of 1. These rows find transactions by date, and their sum before a
    /// date is the number of such postings before that date.
    /// </summary>
    public const int OfNoAccount = int.MaxValue;

    /// <summary>
    /// The number of a pseudo-account under which the index counts the entries whose effective date differs from their time of recording.
    /// For each such entry it stores one correction (a dated row with amounts) at time 0 with a debit of 1. The counts let a read by date
    /// skip a long run of such entries, such as an import, in one step.
    /// </summary>
    public const int OfPassedEntry = int.MaxValue - 1;
}

/// <summary>
/// The result of a query for an account's corrections before some date: their sums, and the newest of them. A <see cref="Correction"/>
/// moves a posting's amounts from its time of recording to its effective date.
/// </summary>
/// <param name="Debits">The sum of the corrections' debits, modulo 2^128.</param>
/// <param name="Credits">The sum of the corrections' credits, modulo 2^128.</param>
/// <param name="Newest">
/// The newest corrections by date, newest first, up to the requested limit. Corrections that subtract amounts are left out.
/// </param>
public sealed record PastCorrections(UInt128 Debits, UInt128 Credits, IReadOnlyList<Correction> Newest)
{
    /// <summary>
    /// Converts an account's totals by time of recording into its totals by effective date, both as of the same time. It adds the summed
    /// corrections, which move each posting's amounts to its effective date. The result's pending amounts are zero.
    /// </summary>
    public Totals Correct(Totals recorded) => new(
        new Amount(unchecked(recorded.DebitsPosted.Value + Debits)), new Amount(unchecked(recorded.CreditsPosted.Value + Credits)),
        Amount.Zero, Amount.Zero);
}
