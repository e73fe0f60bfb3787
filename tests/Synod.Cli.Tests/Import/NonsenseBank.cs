using System.Globalization;

namespace Synod.Import.Tests;

/// <summary>A bank with a random layout and made-up words, which knows what its statements mean.</summary>
internal sealed class NonsenseBank
{
    private const int Lines = 12;

    private readonly Random _random;
    private readonly Dictionary<string, string> _words = [];
    private readonly HashSet<string> _features;
    private readonly string[] _columns;

    public NonsenseBank(Random random)
    {
        _random = random;
        _features = [.. "unsigned fee tax status balance opening table".Split(' ').Where(_ => random.Next(5) < 2)];
        _columns = ["date", "text", "kind", "amount", .. "fee tax status balance".Split(' ').Where(_features.Contains)];
    }

    private string[] OtherHeader => [Word("day"), Word("remark"), Word("sum")];

    /// <summary>A month's statement, and the change of the account in cents.</summary>
    /// <param name="hasNews">True to add a kind of line that leaves the account alone.</param>
    public (string File, long Change) Write(int month, bool hasNews)
    {
        var start = _random.Next(100_000, 900_000);
        var balance = (long)start;
        var rows = new List<string>();
        if (_features.Contains("table"))
        {
            rows.AddRange(string.Join(',', OtherHeader), $"2026-0{month}-28,{Word("payout")},{Money(_random.Next(1, 90_000))}");
        }

        rows.Add(string.Join(',', _columns.Select(Word)));
        if (_features.Contains("opening"))
        {
            rows.Add(RowOf(month, day: 1, "opening", start, 0, 0, "done", balance));
        }

        for (var i = 0; i < Lines; i++)
        {
            var kind = (i % 4) switch { 0 => "wage", 1 => "card", 2 => "bill", _ => "card" };
            var amount = _random.Next(2_000, 90_000) * (kind == "wage" ? 1 : -1);
            var fee = _features.Contains("fee") && i % 3 == 1 ? _random.Next(1, 500) : 0;
            var tax = _features.Contains("tax") && kind == "wage" ? _random.Next(1, 900) : 0;
            var hasFailed = _features.Contains("status") && i == 5;
            balance += hasFailed ? 0 : amount - fee - tax;
            rows.Add(RowOf(month, i + 2, kind, amount, fee, tax, hasFailed ? "failed" : "done", balance));
        }

        if (hasNews)
        {
            rows.Add(RowOf(month, day: 20, "notice", _random.Next(2_000, 90_000), 0, 0, "done", balance));
        }

        return (string.Join('\n', rows) + "\n", balance - start);
    }

    public bool IsTrue(OpenReading reading)
    {
        var meaning = _words.FirstOrDefault(word => word.Value == reading.Value).Key;
        return reading.Option switch
        {
            "amount" => meaning == "amount",
            "positive" => reading.Value == "in" && !_features.Contains("unsigned"),
            "balances" => reading.Value == "funds",
            "in" => meaning == "wage",
            "out" => meaning is "card" or "bill",
            "booked" => meaning is "done" or "wage" or "card" or "bill",
            "not-booked" => meaning is "failed" or "opening",
            "deduct" => meaning is "fee" or "tax",
            "unrelated" => meaning == "balance",
            "skip" => reading.Value == string.Join(", ", OtherHeader),
            _ => false,
        };
    }

    private static string Money(long cents) => (cents / 100m).ToString("0.00", CultureInfo.InvariantCulture);

    private string RowOf(int month, int day, string kind, long amount, long fee, long tax, string status, long balance) => string.Join(
        ',',
        _columns.Select(column => column switch
        {
            "date" => $"2026-0{month}-{day:00}",
            "text" => NewWord(),
            "kind" => Word(kind),
            "amount" => Money(_features.Contains("unsigned") ? Math.Abs(amount) : amount),
            "fee" => fee == 0 ? "" : Money(fee),
            "tax" => Money(tax),
            "status" => Word(status),
            _ => Money(balance),
        }));

    private string Word(string meaning) => _words.GetValueOrDefault(meaning) ?? (_words[meaning] = NewWord());

    private string NewWord() => "Zq" + new string(_random.GetItems<char>("bgjkmwxyz", 6));
}
