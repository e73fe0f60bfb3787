using System.Globalization;

namespace Synod.Ledger;

/// <summary>
/// A debit limit in the text of a chart, such as <c>month=50000,start=15,warn=50+80</c>. No pattern has an equals sign, so version
/// 1.9 refuses such a text.
/// </summary>
internal static class LimitWord
{
    public static string Of(DebitLimit limit)
    {
        var start = limit.StartDay is { } day ? ",start=" + day.ToString(CultureInfo.InvariantCulture) : "";
        var warn = limit.Thresholds() is [_, ..] percents ? ",warn=" + string.Join('+', percents) : "";
        return $"{LimitPeriods.NameOf(limit.Per)}={limit.Amount}{start}{warn}";
    }

    /// <summary>The limit in a word; null for a pattern. It skips unknown parts, so the caller must check the canonical text.</summary>
    public static DebitLimit? Read(string word)
    {
        var parts = word.Split(',').Select(part => part.Split('=')).ToArray();
        if (parts[0] is not [var name, var digits] || !LimitPeriods.TryParse(name, out var per) || !Amount.TryParse(digits, out var amount))
        {
            return null;
        }

        var limit = new DebitLimit(per, amount) { StartDay = NumbersOf("start").FirstOrDefault() };
        return limit.WithThresholds(NumbersOf("warn").OfType<int>());

        IEnumerable<int?> NumbersOf(string key) =>
            Array.Find(parts, part => part[0] == key) is [_, var text] ? text.Split('+').Select(NumberIn) : [];
    }

    private static int? NumberIn(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
