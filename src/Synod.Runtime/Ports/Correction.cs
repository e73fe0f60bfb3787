namespace Synod.Runtime;

/// <summary>
/// An adjustment that lets the index compute totals by effective date, although it keeps them in the order of recording. A posting whose
/// effective date differs from its time of recording gets two corrections: one adds its amounts at the effective date, and the other
/// subtracts them at the time of recording. So the pair changes only the totals between those two times.
/// </summary>
/// <param name="Place">
/// The account's number in the order in which the shard's accounts were opened, from 0; or <see cref="OfNoAccount"/>.
/// </param>
/// <param name="At">The time from which the correction applies, and the position of the posting's entry.</param>
/// <param name="IsTakenBack">True if this correction subtracts the amounts; false if it adds them.</param>
/// <param name="Debits">The entry's debits of the account.</param>
/// <param name="Credits">The entry's credits of the account.</param>
public readonly record struct Correction(int Place, DatedPlace At, bool IsTakenBack, Amount Debits, Amount Credits)
{
    /// <summary>
    /// A pseudo-account that tracks dated postings, that is, those with their own effective date. Each adds one correction with a debit of
    /// 1. The index uses these corrections to find transactions by date, and their sum is the number of dated postings before a date.
    /// </summary>
    public const int OfNoAccount = int.MaxValue;

    /// <summary>
    /// A pseudo-account that counts the entries of postings whose effective date differs from their time of recording. Each such entry adds
    /// one correction at time 0 with a debit of 1. From the sums, a read by date can skip a long run of such entries, such as an import, in
    /// one step.
    /// </summary>
    public const int OfPassedEntry = int.MaxValue - 1;
}

/// <summary>
/// A sort key that orders postings by date. Postings of the same date are ordered by their position in the shard's Merkle tree.
/// </summary>
/// <param name="Time">The date.</param>
/// <param name="Index">A position in the tree.</param>
public readonly record struct DatedPlace(Timestamp Time, ulong Index)
{
    /// <summary>The key that sorts after every posting.</summary>
    public static DatedPlace End { get; } = new(Timestamp.Max, ulong.MaxValue);

    /// <summary>True if this key sorts before the other key.</summary>
    public bool IsBefore(DatedPlace other) => Time != other.Time ? Time < other.Time : Index < other.Index;
}

/// <summary>The sums of an account's <see cref="Correction"/>s before some <see cref="DatedPlace"/>, and the newest of them.</summary>
/// <param name="Debits">The sum of their debits, modulo 2^128.</param>
/// <param name="Credits">The sum of their credits, modulo 2^128.</param>
/// <param name="Newest">
/// The corrections that add amounts (see <see cref="Correction.IsTakenBack"/>), the newest date first, up to the requested limit.
/// </param>
public sealed record PastCorrections(UInt128 Debits, UInt128 Credits, IReadOnlyList<Correction> Newest)
{
    /// <summary>
    /// Converts an account's totals as recorded up to a time into its totals by effective date at that time, by adding the corrections. The
    /// result's pending amounts are zero.
    /// </summary>
    public Totals Correct(Totals recorded) => new(
        new Amount(unchecked(recorded.DebitsPosted.Value + Debits)), new Amount(unchecked(recorded.CreditsPosted.Value + Credits)),
        Amount.Zero, Amount.Zero);
}
