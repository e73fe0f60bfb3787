using System.Globalization;
using System.Numerics;

namespace Synod.Import;

/// <summary>The state of an account once <paramref name="Writes"/> are sent. Long lists are made while they are read.</summary>
/// <param name="Mapping">The text of the mapping.</param>
/// <param name="Questions">The open questions. With a question there is no statement yet.</param>
/// <param name="RefusedLines">The first lines that cannot be read.</param>
/// <param name="Matches">The matches of the file's lines, and the cleared postings.</param>
/// <param name="OpenLines">The lines without a match or a proposal.</param>
/// <param name="OpenPostings">The postings without a match or a proposal.</param>
/// <param name="Writes">The requests that save it: the change of the account first, and marks last.</param>
/// <param name="Statement">The way from the books' balance to the bank's.</param>
/// <param name="Warning">Warnings, one a line.</param>
internal sealed record Reconciliation(
    string Mapping, IReadOnlyList<OpenQuestion> Questions, IReadOnlyList<RefusedLine> RefusedLines, IEnumerable<ReconciledMatch> Matches,
    IEnumerable<ReconciledLine> OpenLines, IEnumerable<ReconciledPosting> OpenPostings, IEnumerable<PlannedWrite> Writes,
    ReconciledStatement? Statement = null, string? Warning = null)
{
    public static Reconciliation Asking(string mapping, IReadOnlyList<OpenQuestion> questions) =>
        new(mapping, questions, [], [], [], [], []);

    /// <summary>An amount as the API writes it.</summary>
    public static string Minor(BigInteger amount) => amount.ToString(CultureInfo.InvariantCulture);
}

/// <summary>Signed minor units that add up to the bank's balance. Without that balance, nothing is known to be unexplained.</summary>
internal sealed record ReconciledStatement(
    string Account, string Asset, DateOnly Date, DateOnly Since, string Books, string NotAtBank, string NotInBooks,
    IReadOnlyList<string> Causes, string? Unexplained = null, string? Bank = null);

/// <summary>A match, without the lines that other files have of it.</summary>
internal sealed record ReconciledMatch(
    string State, string Rule, IEnumerable<ReconciledLine> Lines, IEnumerable<ReconciledPosting> Postings, string Difference)
{
    public static ReconciledMatch Of(Pairing match) => new(
        match.State.ToString().ToLowerInvariant(), match.Rule.ToString().ToLowerInvariant(),
        match.Lines.Where(line => line.Number > 0).Select(ReconciledLine.Of), match.Postings.Select(p => ReconciledPosting.Of(p, null)),
        Reconciliation.Minor(match.Difference));
}

internal sealed record ReconciledLine(long Line, string Id, DateOnly Date, string Amount, string Text)
{
    public static ReconciledLine Of(BankLine line) =>
        new(line.Number, line.Id.Value, line.Day, Reconciliation.Minor(line.Amount), line.Text);
}

/// <summary>A posting. An open one may be booked twice, with the imported line of the given number.</summary>
internal sealed record ReconciledPosting(
    string Id, DateOnly Date, string Amount, string Reference, string Text, IEnumerable<string> OtherSide, long? BookedTwiceWith = null)
{
    public static ReconciledPosting Of(Posting posting, BankLine? twin) => new(
        posting.Id.Value, posting.Day, Reconciliation.Minor(posting.Amount), posting.Reference, string.Join(" · ", posting.Texts),
        posting.OtherSide.Select(id => id.Value), twin?.Number);
}
