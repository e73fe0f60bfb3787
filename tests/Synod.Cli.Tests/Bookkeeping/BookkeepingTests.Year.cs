namespace Synod.Cli.Tests;

// A year of a current account in MT940, savings in OFX and a card in CSV. The shop books its cheques, and imports everything else.
public sealed partial class BookkeepingTests
{
    private static readonly DateOnly NewYear = new(2025, 1, 1);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Effort.Of(1, 10))];

    [Theory]
    [Trait("Tier", "Long")]
    [MemberData(nameof(Seeds))]
    public async Task Twelve_months_of_three_accounts_leave_nothing_unexplained_and_book_nothing_twice(int seed)
    {
        var random = new Random(seed);
        var year = Enumerable.Range(0, 12).SelectMany(month => MovesOf(month, random)).OrderBy(move => move.Posted).ToArray();
        string[] accounts = ["bank", "savings", "card"];
        await books.SuggestAsync("bank", FileOf(year, "bank", 0), "--category saving=savings --category repay=card");
        await books.SuggestAsync("savings", FileOf(year, "savings", 0), "--category saving=bank");
        await books.SuggestAsync("card", FileOf(year, "card", 0), "--positive out --date-column Posted --category repay=bank");
        for (var month = 0; month < 12; month++)
        {
            foreach (var cheque in year.Where(move => move.IsCheque && move.Made.Month == month + 1))
            {
                await books.PayAsync(cheque.Text, cheque.Euros, cheque.Made.ToIso());
            }

            random.Shuffle(accounts);
            foreach (var account in accounts)
            {
                await CloseAsync(year, account, month);
            }
        }

        var repeated = Enumerable.Range(0, 12).Where(month => month % Effort.Of(9, 1) == 0);
        foreach (var (account, month) in accounts.SelectMany(account => repeated.Select(month => (account, month))))
        {
            await books.RunAsync("import", account, FileOf(year, account, month), 0, "0 new");
            await books.RunAsync($"reconcile --closing-date {EndOf(month):O}", account, FileOf(year, account, month), 0);
        }

        foreach (var moves in year.Where(move => move.IsCheque || move.Posted <= EndOf(11)).GroupBy(move => move.Account))
        {
            Assert.Equal(moves.Sum(move => move.Euros), await books.BalanceAsync(moves.Key));
        }
    }

    private async Task CloseAsync(Move[] year, string account, int month)
    {
        var (file, end) = (FileOf(year, account, month), EndOf(month));
        var reconcile = $"reconcile --accept equal,late,transfer --closing-date {end:O} --json";
        await books.RunAsync("import", account, file, null);
        var lines = (await books.RunAsync(reconcile, account, file, null)).Json.GetProperty("openLines").EnumerateArray();
        var booked = string.Concat(lines.Select(line => $" --book {line.GetProperty("line")}"));

        var result = await books.RunAsync($"{reconcile}{booked} --save", account, file, 0, "\"unexplained\":\"0\"");

        Assert.Equal(
            year.Where(m => m.IsCheque && m.Account == account && m.Made <= end && m.Posted > end).Select(m => m.Text).Order(),
            result.Json.GetProperty("openPostings").EnumerateArray().Select(p => $"{p.GetProperty("reference")}").Except([""]).Order());
    }

    // Amounts repeat, transfers and purchases cross the end of the month, and the savings rest in summer.
    private static IEnumerable<Move> MovesOf(int month, Random random)
    {
        var (first, last) = (NewYear.AddMonths(month), EndOf(month));
        yield return After("bank", first, 0, 3_000, "Sales");
        yield return After("bank", first.AddDays(random.Next(28)), random.Next(2, 30), -150, $"CHQ-1{month:00}");
        yield return After("bank", first.AddDays(random.Next(28)), random.Next(40, 200), -150, $"CHQ-2{month:00}");
        foreach (var day in month is 5 or 6 or 11 ? [] : new[] { first.AddDays(2), last.AddDays(-4), last })
        {
            yield return After("bank", day, 0, -200, "saving");
            yield return After("savings", day, random.Next(5), 200, "saving");
        }

        yield return After("card", first.AddDays(19), 0, 90, "repay");
        yield return After("bank", first.AddDays(19), random.Next(4), -90, "repay");
        foreach (var day in new[] { first.AddDays(5), last.AddDays(-2), last.AddDays(-1), last })
        {
            yield return After("card", day, random.Next(4), -30, "Fuel");
        }

        static Move After(string account, DateOnly day, int delay, int euros, string text) =>
            new(account, day, day.AddDays(delay), euros, text);
    }

    private static DateOnly EndOf(int month) => NewYear.AddMonths(month + 1).AddDays(-1);

    private static string FileOf(Move[] year, string account, int month)
    {
        var (first, last) = (NewYear.AddMonths(month), EndOf(month));
        var known = Array.FindAll(year, move => move.Account == account && move.Posted <= last);
        var (opening, closing) = (known.Where(move => move.Posted < first).Sum(move => move.Euros), known.Sum(move => move.Euros));
        return account switch
        {
            "bank" => $":20:1\n:25:77\n:60F:C{first:yyMMdd}EUR{opening},\n"
                + Lines((m, i) => $":61:{m.Posted:yyMMdd}{(m.Euros < 0 ? 'D' : 'C')}{Math.Abs(m.Euros)},"
                    + (m.IsCheque ? $"NCHK{m.Text}//{i}\n:86:Cheque\n" : $"NTRF//{i}\n:86:{m.Text}\n"))
                + $":62F:C{last:yyMMdd}EUR{closing},\n-\n",
            "savings" => $"OFXHEADER:100\n\n<OFX><STMTRS><CURDEF>EUR<ACCTID>78<DTSTART>{first:yyyyMMdd}<DTEND>{last:yyyyMMdd}"
                + Lines((m, i) => $"<STMTTRN><DTPOSTED>{m.Posted:yyyyMMdd}<TRNAMT>{m.Euros}<FITID>s{i}<NAME>{m.Text}</STMTTRN>")
                + $"<LEDGERBAL><BALAMT>{closing}<DTASOF>{last:yyyyMMdd}</LEDGERBAL></STMTRS></OFX>",
            _ => "Transaction Date,Posted,Text,Amount,Balance\n"
                + Lines((m, i) => $"{m.Made:O},{m.Posted:O},{m.Text},{-m.Euros}.00,{-known[..(i + 1)].Sum(move => move.Euros)}.00\n"),
        };

        string Lines(Func<Move, int, string> write) => string.Concat(known.Select((move, i) => move.Posted < first ? "" : write(move, i)));
    }

    private sealed record Move(string Account, DateOnly Made, DateOnly Posted, int Euros, string Text)
    {
        public bool IsCheque => Text.StartsWith("CHQ", StringComparison.Ordinal);
    }
}
