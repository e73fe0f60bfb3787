using System.Globalization;
using Synod.Ledger;

namespace Synod.Import.Tests;

/// <summary>The rules of a reconciliation. A line is "DAY AMOUNT TEXT", a posting "DAY AMOUNT REFERENCE VALUE…".</summary>
public sealed class MatcherTests
{
    [Theory]
    [InlineData("9 50 paid ord 1001, thanks", "4 50 ORD-1001", "Reference 1=a")]
    [InlineData("9 50 ord1001", "14 50 ORD-1001", "Reference 1=a")]
    [InlineData("9 50 ORD-10012", "9 50 ORD-1001", "Amount 1=a")]
    [InlineData("9 50 10.01", "9 50 1001", "Amount 1=a")]
    [InlineData("9 50 rent; 9 60 101", "9 50 rent; 9 60 101", "Amount 1=a; Amount 2=b")]
    [InlineData("9 50 R-101", "9 50 x R-101", "Amount 1=a")]
    [InlineData("9 50 R-101", "9 50 R-101; 8 50 R-101", "")]
    [InlineData("9 50 R-101; 8 50 R-101", "9 50 R-101", "")]
    [InlineData("9 50 R-101", "9 50 R-101; 8 50 R-102", "Equal 1=a")]
    [InlineData("9 50 R-101; 8 20 R-101; 9 30 R-101", "9 50 R-101", "Equal 1=a")]
    [InlineData("9 50 R-101; 8 20 R-101; 9 30 cash", "9 50 R-101", "Equal 1=a")]
    [InlineData("9 50 R-101; 8 20 R-101; 9 31 cash", "9 50 R-101", "Reference 1=a")]
    [InlineData("1 50 R-101; 20 50 R-101", "1 50 R-101; 21 50 R-101", "Reference 1=a; Reference 2=b")]
    [InlineData("1 50 R-101; 20 50 R-101", "1 50 R-101; 22 50 R-101", "Reference 1=a; Equal 2=b")]
    [InlineData("1 60 R-101; 20 50 R-101", "1 60 R-101; 22 50 R-101", "Reference 1=a; Reference 2=b")]
    [InlineData("20 20 R-101; 21 30 R-101", "1 50 R-101; 23 50 R-101", "Equal 1,2=b")]
    [InlineData("9 50 R-101; 9 50 R-102", "9 50 R-101; 8 50 R-102", "Reference 1=a; Reference 2=b")]
    [InlineData("9 50 R-101 R-102", "8 20 R-101; 9 30 R-102", "Batch 1=a,b")]
    [InlineData("9 50 PO-77 W-45", "8 70 x PO-77 W-45; 9 -20 y PO-77 W-45", "Batch 1=a,b")]
    [InlineData("9 50 PO-77", "7 20 x PO-77; 8 30 y PO-77; 9 40 z PO-77", "")]
    [InlineData("9 50 PO-77; 9 50 PO-77", "7 20 x PO-77; 8 30 y PO-77", "")]
    [InlineData("8 20 R-101; 9 30 R-101", "9 50 R-101", "Parts 1,2=a")]
    [InlineData("9 50 R-101; 9 80 PO-77", "9 50 R-101; 9 50 R-101 PO-77; 9 30 x PO-77", "Batch 2=b,c; Reference 1=a")]
    [InlineData("22 50 R-101; 23 60 R-102", "1 50 R-101; 1 60 R-102", "Late 1=a; Late 2=b")]
    [InlineData("1 50 R-101", "29 50 R-101", "")]
    [InlineData("1 50 R-101; 29 50 R-101", "1 50 R-101; 7 50 R-101", "Reference 1=a")]
    [InlineData("9 90 R-101; 9 -110 R-102", "9 100 R-101; 9 -100 R-102", "Fee 1=a; Fee 2=b")]
    [InlineData("9 89 R-101; 9 -99 R-102", "9 100 R-101; 9 -100 R-102", "")]
    [InlineData("9 50 cash", "8 20 x; 8 30 y; 8 -5 z", "Day 1=a,b")]
    [InlineData("9 50 cash", "8 20 x; 8 30 y; 7 10 x; 7 40 y", "")]
    public void Each_rule_finds_its_matches_and_guesses_nothing(string lines, string postings, string matches) =>
        Assert.Equal(matches, string.Join("; ", Match(Lines(lines), Postings(postings)).Select(match =>
            $"{match.Rule} {string.Join(',', match.Lines.Select(l => l.Number))}={string.Join(',', match.Postings.Select(p => p.Id))}")));

    [Fact]
    public void Sure_matches_add_up_and_leave_no_more_for_a_second_run()
    {
        var random = new Random(59);
        string Some() => string.Join("; ", Enumerable.Range(0, 20).Select(_ =>
            $"{random.Next(1, 29)} {random.Next(1, 7)} R-10{random.Next(8)} R-10{random.Next(20)}"));
        for (var i = 0; i < 200; i++)
        {
            var (lines, postings) = (Lines(Some()), Postings(Some()));
            var sure = Match(lines, postings).FindAll(match => match.State == MatchState.New);

            var again = Matcher.Match(
                lines.Except(sure.SelectMany(m => m.Lines)), postings.Except(sure.SelectMany(m => m.Postings)),
                postings, Matcher.DefaultDays);

            Assert.All(sure, match => Assert.Equal(0, match.Difference));
            Assert.Distinct(sure.Concat(again).SelectMany(match => match.Items));
            Assert.DoesNotContain(again, match => match.State == MatchState.New);
        }
    }

    private static List<Pairing> Match(BankLine[] lines, Posting[] books) => Matcher.Match(lines, books, books, Matcher.DefaultDays);

    private static BankLine[] Lines(string text) => Read(text, (i, day, amount, words) =>
        new BankLine(TransactionId.Parse($"{i}"), day, amount) { Number = i + 1, Text = string.Join(' ', words) });

    private static Posting[] Postings(string text) => Read(text, (i, day, amount, words) =>
        new Posting(TransactionId.Parse($"{(char)('a' + i)}"), day, amount) { Reference = words[0], Texts = words[1..] });

    private static T[] Read<T>(string text, Func<int, DateOnly, int, string[], T> make) =>
    [
        .. text.Split("; ").Select(item => item.Split(' '))
            .Select((words, i) => make(i, new DateOnly(2025, 11, Number(words[0])), Number(words[1]), words[2..])),
    ];

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
