using System.Globalization;
using System.Text;
using Xunit.Abstractions;

namespace Synod.Import.Tests;

/// <summary>Statements in a language that no list has, from known books. Each import gives the true balance, or refuses.</summary>
public sealed class NonsenseStatementTests(ITestOutputHelper output)
{
    private const int MaxRounds = 8;

    [Fact]
    public async Task An_answerer_who_knows_the_books_gets_the_true_balance_or_no_import()
    {
        var seeds = Effort.Of(60, 2_000);
        var (imported, proved, later) = (0, 0, 0);
        for (var seed = 1; seed <= seeds; seed++)
        {
            var bank = new NonsenseBank(new Random(seed));
            var (file, truth) = bank.Write(month: 3, hasNews: false);
            if (await AnswerAsync(bank, file, truth) is not var (map, needsYes))
            {
                continue;
            }

            imported++;
            proved += needsYes ? 0 : 1;
            Assert.True(await FindChangeAsync(map, file) == truth, $"seed {seed}\n{file}");
            foreach (var hasNews in (bool[])[false, true])
            {
                var (next, change) = bank.Write(month: 4, hasNews);
                var found = await FindChangeAsync(map, next);
                Assert.True(found is null || found == change, $"seed {seed}: {found}, not {change}\n{file}\n{next}");
                later += found is null || hasNews ? 0 : 1;
            }
        }

        // Refusing everything would be right too, and of no use.
        output.WriteLine($"{imported} of {seeds} imported, {proved} without a yes, {later} of their next files without a question");
        Assert.InRange(imported, seeds * 3 / 4, seeds);
        Assert.InRange(later, imported * 9 / 10, imported);
        Assert.InRange(proved, 1, imported - 1);
    }

    // Null if no answer is true, or if the summary is wrong.
    private static async Task<(ImportMap Map, bool NeedsYes)?> AnswerAsync(NonsenseBank bank, string file, long truth)
    {
        var answers = "--asset EUR";
        for (var round = 0; round < MaxRounds; round++)
        {
            var (suggestion, run) = await Downloads.TryAsync(Encoding.UTF8.GetBytes(file), answers);
            if (run is not null)
            {
                var expected = $"net change of bank: {(truth / 100m).ToString("N2", CultureInfo.InvariantCulture)} EUR";
                suggestion = suggestion.ConfirmedBy(run, hasYes: run.Confirmation?.Summary!.Contains(expected) == true);
                return suggestion.Questions.Count > 0 ? null : (ImportMap.Parse(MapText.Write(suggestion)), run.Confirmation is not null);
            }

            var given = suggestion.Questions.Select(question => question.Readings.FirstOrDefault(bank.IsTrue)).OfType<OpenReading>();
            answers += string.Concat(given.Select(reading => $" --{reading.Option} {reading.Value!.Replace(' ', '_')}"));
        }

        return null;
    }

    // Null if the import stops, or refuses a line.
    private static async Task<long?> FindChangeAsync(ImportMap map, string file)
    {
        try
        {
            var run = await Downloads.RunAsync(map, Encoding.UTF8.GetBytes(file));
            return run.Tally.Refused > 0 ? null : long.Parse(Assert.Single(run.Checks).NetChange, CultureInfo.InvariantCulture);
        }
        catch (UnaccountedException)
        {
            return null;
        }
    }
}
