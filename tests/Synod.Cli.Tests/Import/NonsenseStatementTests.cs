using System.Globalization;
using System.Text;
using Xunit.Abstractions;

namespace Synod.Import.Tests;

/// <summary>
/// Statements in a language that no list has, from known books. Each import gives the true dates, currency and balance, or asks.
/// </summary>
public sealed class NonsenseStatementTests(ITestOutputHelper output)
{
    private const int MaxRounds = 8;

    [Fact]
    public async Task An_answerer_who_knows_the_books_gets_the_true_lines_or_no_import()
    {
        var seeds = Effort.Of(60, 2_000);
        var (imported, proved) = (0, 0);
        for (var seed = 1; seed <= seeds; seed++)
        {
            var bank = new NonsenseBank(new Random(seed));
            var first = bank.Write(month: 3, hasNews: false);
            if (await AnswerAsync(bank, first, seed) is not var (map, needsYes))
            {
                continue;
            }

            imported++;
            proved += needsYes ? 0 : 1;
            Assert.True(await ImportsAsync(map, first, seed), $"seed {seed}\n{first.File}");
            var next = bank.Write(month: 4, hasNews: false);
            Assert.True(await ImportsAsync(map, next, seed), $"seed {seed}\n{next.File}");
            await ImportsAsync(map, bank.Write(month: 4, hasNews: true), seed);
            if (bank.HasBalance)
            {
                await ImportsAsync(map, bank.Write(month: 4, hasNews: false, carriesBalance: true), seed);
            }

            if (bank.HasTotals)
            {
                Assert.True(await AnswerAsync(bank, CutOff(first), seed) is null, $"seed {seed}\n{CutOff(first).File}");
                await ImportsAsync(map, CutOff(bank.Write(month: 4, hasNews: false)), seed);
            }
        }

        // Refusing everything would be right too, and of no use.
        output.WriteLine($"{imported} of {seeds} imported, {proved} without a yes");
        Assert.InRange(imported, seeds * 3 / 4, seeds);
        Assert.InRange(proved, 1, imported - 1);
    }

    private static NonsenseStatement CutOff(NonsenseStatement statement) =>
        statement with { File = string.Join('\n', statement.File.Split('\n')[..^3]) };

    // Null if no answer is true, or if the summary is wrong.
    private static async Task<(ImportMap Map, bool NeedsYes)?> AnswerAsync(NonsenseBank bank, NonsenseStatement statement, int seed)
    {
        var answers = seed % 2 == 0 ? "--asset EUR" : "";
        for (var round = 0; round < MaxRounds; round++)
        {
            var (suggestion, run) = await Downloads.TryAsync(Encoding.UTF8.GetBytes(statement.File), answers);
            if (run is not null)
            {
                Assert.True(run.Tally.Refused == 0, $"seed {seed}: lines are refused without a question, with {answers}\n{statement.File}");
                var expected = $"net change of bank: {(statement.Change / 100m).ToString("N2", CultureInfo.InvariantCulture)} EUR";
                suggestion = suggestion.ConfirmedBy(run, hasYes: run.Confirmation?.Summary!.Contains(expected) == true);
                return suggestion.Questions.Count > 0 ? null : (MapOf(suggestion, bank.NormalSide), run.Confirmation is not null);
            }

            var given = suggestion.Questions.Select(question => question.Readings.FirstOrDefault(bank.IsTrue)).OfType<OpenReading>()
                .Select(reading => $" --{reading.Option} {reading.Value?.Replace(' ', '_') ?? "EUR"}").ToArray();
            if (given.Length == 0)
            {
                return null;
            }

            answers += string.Concat(given);
        }

        return null;
    }

    private static ImportMap MapOf(Suggestion suggestion, string side)
    {
        var accounts = suggestion.Document.Accounts.Select(one => one.Match == "bank" ? one with { NormalSide = side } : one);
        return ImportMap.Parse(MapText.Write(suggestion with { Document = suggestion.Document with { Accounts = [.. accounts] } }));
    }

    // False if the import stops, or refuses a line. An import that ends well must have booked the truth.
    private static async Task<bool> ImportsAsync(ImportMap map, NonsenseStatement statement, int seed)
    {
        var content = Encoding.UTF8.GetBytes(statement.File);
        if (await Downloads.ObjectionAsync(map, statement.File) is not null
            || await Downloads.RunAsync(map, content) is not { Tally.Refused: 0 } run)
        {
            return false;
        }

        var check = Assert.Single(run.Checks);
        var days = (await Maps.ReadAsync(map, content)).Where(row => row.Transaction is not null)
            .Select(row => DateOnly.FromDateTime(row.Transaction!.EffectiveAt!.Value.ToDateTimeOffset().UtcDateTime));
        Assert.True(
            (check.Asset, long.Parse(check.NetChange, CultureInfo.InvariantCulture)) == ("EUR/2", statement.Change)
                && days.SequenceEqual(statement.Days),
            $"seed {seed}: {check} on {string.Join(' ', days)}, not {statement.Change}\n{statement.File}");
        return true;
    }
}
