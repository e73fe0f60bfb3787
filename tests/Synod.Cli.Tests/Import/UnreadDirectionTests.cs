using System.Globalization;
using System.Text;

namespace Synod.Import.Tests;

/// <summary>A table says in a word that a line goes the other way than its mapping books it.</summary>
public sealed class UnreadDirectionTests
{
    private const string Card = "Date,Details,Amount,BillingAmountSign\n2025-10-14,Bookshop,120.00,\n2025-10-21,Grocer,780.00,\n";
    private const string Wallet = "Date,Amount,Status\n2025-11-13,-45.00,CARD CHARGED\n2025-11-14,-5.00,CARD CHARGED\n";
    private const string Refund = "2025-11-18,25.00,CARD REFUNDED\n";

    // Each layout has a spare column, and writes a line by its day, its amount without a sign, and its direction.
    private static readonly (string Header, string Answers, Func<string, string, bool, string> Write)[] Layouts =
    [
        ("Date,Amount", "--positive in", (day, amount, isIn) => $"{day},{(isIn ? "" : "-")}{amount}"),
        ("Date,Amount", "--positive out", (day, amount, isIn) => $"{day},{(isIn ? "-" : "")}{amount}"),
        ("Date,Paid in,Paid out", "", (day, amount, isIn) => isIn ? $"{day},{amount}," : $"{day},,{amount}"),
        ("Date,Amount,Debit/Credit", "", (day, amount, isIn) => $"{day},{amount},{(isIn ? "Credit" : "Debit")}"),
    ];

    private static readonly string[] SpareColumns = ["", "Sign", "Type", "Action", "Notes", "Category", "Description", "Reference", "Kode"];
    private static readonly string[] IncomingWords = ["CR", "Cr.", "Credit", "Sell", "Gutschrift", "Deposit", "Refunded", "收入"];
    private static readonly string[] OutgoingWords = ["DR", "debit", "Buy", "PURCHASE", "Withdrawal", "Lastschrift", "支出"];

    [Fact]
    public async Task A_mark_in_a_column_that_was_empty_in_the_first_month_stops_the_import()
    {
        const string Next = Card + "2025-11-20,Payment received,900.00,CR\n";
        var map = await Downloads.MapOfAsync(Card, "--asset INR --positive out");

        Assert.Null(await Downloads.ObjectionAsync(map, Card));
        Assert.StartsWith("line 4 has 'CR' in 'BillingAmountSign'", await Downloads.ObjectionAsync(map, Next), StringComparison.Ordinal);
        Assert.Null(await Downloads.ObjectionAsync(await Downloads.MapOfAsync(Next, "--asset INR"), Next));
        Assert.Equal("bank 0 in 3", await Downloads.OutcomeAsync(Next, "--asset INR"));
    }

    [Theory]
    [InlineData("Action", "Market buy", "1000.00", true)]
    [InlineData("Action", "Market buy", "-1000.00", false)]
    [InlineData("Action", "Market sell", "1000.00", false)]
    [InlineData("Description", "Best Buy", "1000.00", false)]
    [InlineData("Type", "D", "1000.00", true)]
    [InlineData("Grade", "D", "1000.00", false)]
    [InlineData("Type", "Refund", "1000.00", true)]
    [InlineData("Type", "Refund", "-1000.00", false)]
    public async Task A_word_stops_an_import_only_if_it_contradicts_its_line(string column, string word, string amount, bool stops)
    {
        var file = $"Date,{column},Amount\n2026-10-01,,2000.00\n2026-10-02,{word},{amount}\n2026-10-05,,550.00\n2026-10-09,,-300.00\n";

        var map = await Downloads.MapOfAsync("Date,Amount\n2026-09-01,2000.00\n", "--asset EUR --positive in");
        var objection = await Downloads.ObjectionAsync(map, file);

        Assert.Equal(stops, objection?.StartsWith($"line 3 has '{word}' in '{column}'", StringComparison.Ordinal) ?? false);
    }

    [Fact]
    public async Task A_rule_for_a_word_explains_it()
    {
        const string File = "Date,Text,Amount\n2026-10-01,Deposit,-900.00\n2026-10-02,Tea,-4.00\n";

        Assert.NotNull(await Downloads.ObjectionAsync(await Downloads.MapOfAsync(File, "--asset EUR"), File));
        Assert.Null(await Downloads.ObjectionAsync(await Downloads.MapOfAsync(File, "--asset EUR --category deposit=landlord"), File));
    }

    [Theory]
    [InlineData(Refund, "", "? booked CARD REFUNDED | not-booked CARD REFUNDED")]
    [InlineData(Refund, "--booked CARD_REFUNDED", "bank -2500 in 3")]
    [InlineData(Refund + "2025-11-19,-25.00,CARD REFUNDED\n", "", "bank -5000 in 4")]
    [InlineData("2025-11-18,25.00,CANCELLED\n", "", "bank -5000 in 2")]
    public async Task A_refund_among_purchases_is_asked_about(string lines, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(Wallet + lines, $"--asset USD --booked CARD_CHARGED {answers}"));

    [Fact]
    public async Task A_saved_mapping_stops_at_a_refund_that_it_leaves_out()
    {
        var map = await Downloads.MapOfAsync(Wallet, "--asset USD --booked CARD_CHARGED");

        var objection = await Downloads.ObjectionAsync(map, Wallet + Refund);

        Assert.StartsWith("line 4 has 'CARD REFUNDED' in 'Status', and is left out", objection, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_contradicting_word_in_a_spare_column_passes_in_silence()
    {
        for (var seed = 1; seed <= Effort.Of(60, 2_000); seed++)
        {
            var random = new Random(seed);
            var (header, answers, write) = Layouts[random.Next(Layouts.Length)];
            var spare = SpareColumns[random.Next(SpareColumns.Length)];
            var lines = Enumerable.Range(0, 8).Select(at => write($"2026-03-{13 + at}", AmountOf(random), at % 4 == 0)).ToArray();
            var marked = random.Next(lines.Length);
            var words = marked % 4 == 0 ? OutgoingWords : IncomingWords;
            var word = words[random.Next(words.Length)];
            string Write(string mark) =>
                $"{header},{spare}\n" + string.Concat(lines.Select((line, at) => $"{line},{(at == marked ? mark : "")}\n"));

            var saved = await Downloads.MapOfAsync(Write(""), $"--asset EUR {answers}");
            var suggestion = await Downloads.SuggestAsync(Encoding.UTF8.GetBytes(Write(word)), $"--asset EUR {answers}");

            Assert.Null(await Downloads.ObjectionAsync(saved, Write("")));
            Assert.True(await NoticesAsync(saved, Write(word), word), $"seed {seed}, saved\n{Write(word)}");
            Assert.True(
                suggestion.Questions.Count > 0 || await NoticesAsync(MapVersion2.Read(suggestion.Document), Write(word), word),
                $"seed {seed}, suggested\n{Write(word)}");
        }
    }

    private static string AmountOf(Random random) => (random.Next(1, 100_000) / 100m).ToString("0.00", CultureInfo.InvariantCulture);

    // A line with a cell beyond the named columns is refused.
    private static async Task<bool> NoticesAsync(ImportMap map, string file, string word) =>
        (await Downloads.ObjectionAsync(map, file))?.Contains($"'{word}'", StringComparison.Ordinal)
        ?? (await Downloads.RunAsync(map, Encoding.UTF8.GetBytes(file))).Tally.Refused == 1;
}
