using System.Globalization;

namespace Synod.Import.Tests;

/// <summary>A statement, and its meaning.</summary>
/// <param name="Change">The change of the account, in cents.</param>
/// <param name="Days">The day of each line that moves money.</param>
internal sealed record NonsenseStatement(string File, long Change, IReadOnlyList<DateOnly> Days);

/// <summary>A bank with a random layout and made-up words, which knows what its statements mean. Its accounts are in euros.</summary>
internal sealed class NonsenseBank
{
    private const int Lines = 12;

    private static readonly (string Format, string Order)[] DateFormats =
    [
        ("yyyy-MM-dd", "ymd"), ("dd/MM/yyyy", "dmy"), ("MM/dd/yyyy", "mdy"), ("dd.MM.yy", "dmy"), ("MM/dd/yy", "mdy"), ("yy-MM-dd", "ymd"),
        ("dd.MM.yyyy", "dmy"), ("MM.dd.yyyy", "mdy"), ("dd-MMM-yy", "dmy"), ("yy-MMM-dd", "ymd"),
    ];

    // Names that the lists know, some of which suggest a wrong reading.
    private static readonly Dictionary<string, string> English = new()
    {
        ["printed"] = "Statement Date",
        ["date"] = "Entry Date",
        ["currency"] = "Currency",
        ["quoted"] = "Asset Currency",
        ["start"] = "Opening Balance",
        ["end"] = "Closing Balance",
        ["wage"] = "Deposit",
        ["card"] = "Purchase",
    };

    private readonly Random _random;
    private readonly Dictionary<string, string> _words;
    private readonly HashSet<string> _features;
    private readonly string[] _columns;
    private readonly (string Format, string Order) _dates;

    public NonsenseBank(Random random)
    {
        const string Features = "unsigned fee tax status balance opening table printed settled currency quoted totals english credit "
            + "backwards";
        _random = random;
        _features = [.. Features.Split(' ').Where(_ => random.Next(5) < 2)];
        _words = _features.Contains("english") ? new(English) : [];
        _dates = DateFormats[random.Next(DateFormats.Length)];
        _columns = [.. Having("printed"), "date", .. Having("settled"), "text", "kind", .. Having("quoted"), "amount"];
        _columns = [.. _columns, .. Having("fee tax status balance currency")];

        IEnumerable<string> Having(string features) => features.Split(' ').Where(_features.Contains);
    }

    /// <summary>True if its statements have their opening and closing balances above the table.</summary>
    public bool HasTotals => _features.Contains("totals");

    /// <summary>True if its statements have a running balance.</summary>
    public bool HasBalance => _features.Contains("balance");

    /// <summary>The normal side of the account in the user's books.</summary>
    public string NormalSide => _features.Contains("credit") ? "credit" : "debit";

    private string[] OtherHeader => [Word("day"), Word("remark"), Word("sum")];

    /// <summary>A month's statement.</summary>
    /// <param name="hasNews">True to add a kind of line that leaves the account alone.</param>
    /// <param name="carriesBalance">True to begin with a row that carries the balance over, and looks like a deposit.</param>
    public NonsenseStatement Write(int month, bool hasNews, bool carriesBalance = false)
    {
        var start = _random.Next(100_000, 900_000);
        var balance = (long)start;
        var rows = new List<string>();
        var days = new List<DateOnly>();
        if (_features.Contains("table"))
        {
            rows.AddRange(string.Join(',', OtherHeader), $"2026-0{month}-28,{Word("payout")},{Money(_random.Next(1, 90_000))}");
        }

        rows.Add(string.Join(',', _columns.Select(Word)));
        var firstRow = rows.Count;
        if (_features.Contains("opening") || carriesBalance)
        {
            rows.Add(RowOf(new(2026, month, 1), carriesBalance ? "wage" : "opening", start, 0, 0, "done", balance));
        }

        for (var i = 0; i < Lines; i++)
        {
            var day = new DateOnly(2026, month, 1 + (i * 2 / 3));
            var kind = (i % 4) switch { 0 => "wage", 1 => "card", 2 => "bill", _ => "card" };
            var amount = _random.Next(2_000, 90_000) * (kind == "wage" ? 1 : -1);
            var fee = _features.Contains("fee") && i % 3 == 1 ? _random.Next(1, 500) : 0;
            var tax = _features.Contains("tax") && kind == "wage" ? _random.Next(1, 900) : 0;
            var hasFailed = _features.Contains("status") && i == 5;
            balance += hasFailed ? 0 : amount - fee - tax;
            days.AddRange(hasFailed ? [] : [day]);
            rows.Add(RowOf(day, kind, amount, fee, tax, hasFailed ? "failed" : "done", balance));
        }

        if (hasNews)
        {
            rows.Add(RowOf(new(2026, month, 20), "notice", _random.Next(2_000, 90_000), 0, 0, "done", balance));
        }

        if (_features.Contains("backwards"))
        {
            rows.Reverse(firstRow, rows.Count - firstRow);
        }

        var titles = HasTotals ? $"{Word("start")}: {Money(start)}\n{Word("end")}: {Money(balance)}\n" : "";
        return new(titles + string.Join('\n', rows) + "\n", balance - start, days);
    }

    public bool IsTrue(OpenReading reading)
    {
        var meaning = _words.FirstOrDefault(word => word.Value == reading.Value).Key;
        return reading.Option switch
        {
            "asset" => reading.Value is null,
            "dates" => reading.Value == _dates.Order,
            "date-column" => meaning == "date",
            "amount" => meaning == "amount",
            "positive" => reading.Value == "in" && !_features.Contains("unsigned"),
            "balances" => reading.Value == "funds",
            "in" => meaning == "wage",
            "out" => meaning is "card" or "bill",
            "booked" => meaning is "done" or "wage" or "card" or "bill",
            "not-booked" => meaning is "failed" or "opening",
            "deduct" => meaning is "fee" or "tax",
            "unrelated" => meaning is "balance" or "quoted",
            "skip" => reading.Value == string.Join(", ", OtherHeader),
            _ => false,
        };
    }

    private static string Money(long cents) => (cents / 100m).ToString("0.00", CultureInfo.InvariantCulture);

    private string TextOf(DateOnly day) => day.ToString(_dates.Format, CultureInfo.InvariantCulture);

    private string RowOf(DateOnly day, string kind, long amount, long fee, long tax, string status, long balance) => string.Join(
        ',',
        _columns.Select(column => column switch
        {
            "printed" => TextOf(new DateOnly(day.Year, day.Month + 1, 2)),
            "date" => TextOf(day),
            "settled" => TextOf(day.AddDays(2)),
            "text" => NewWord(),
            "kind" => Word(kind),
            "quoted" => "USD",
            "amount" => Money(_features.Contains("unsigned") ? Math.Abs(amount) : amount),
            "fee" => fee == 0 ? "" : Money(fee),
            "tax" => Money(tax),
            "status" => Word(status),
            "currency" => "EUR",
            _ => Money(balance),
        }));

    private string Word(string meaning) => _words.GetValueOrDefault(meaning) ?? (_words[meaning] = NewWord());

    private string NewWord() => "Zq" + new string(_random.GetItems<char>("bgjkmwxyz", 6));
}
