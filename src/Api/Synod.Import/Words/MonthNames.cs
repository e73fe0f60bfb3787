using System.Globalization;
using System.Text.RegularExpressions;

namespace Synod.Import;

/// <summary>
/// The names of the months in English, Italian, German, French, Spanish, Portuguese and Dutch. No name means two months in these languages.
/// </summary>
internal static partial class MonthNames
{
    private static readonly Dictionary<string, string> Abbreviations = """
        january jan gennaio gen januar jänner jän janvier janv enero ene janeiro januari
        february feb febbraio februar février fevrier févr fevr fév febrero fevereiro fev februari
        march mar marzo märz maerz mär mrz mars março maart mrt
        april apr aprile avril avr abril abr
        may maggio mag mai mayo maio mei
        june jun giugno giu juni juin junio junho
        july jul luglio lug juli juillet juil julio julho
        august aug agosto ago août aout aoû augustus
        september sep sept settembre set septembre septiembre setiembre setembro
        october oct ottobre ott oktober okt octobre octubre outubro out
        november nov novembre noviembre novembro
        december dec dicembre dic dezember dez décembre decembre déc diciembre dezembro
        """.Split('\n', StringSplitOptions.TrimEntries)
        .Zip(DateTimeFormatInfo.InvariantInfo.AbbreviatedMonthNames)
        .SelectMany(month => month.First.Split(' '), (month, name) => (name, month.Second))
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>Replaces a month's name by its English abbreviation: <c>2 de enero de 2026</c> becomes <c>2 Jan 2026</c>.</summary>
    public static string Abbreviate(string date) =>
        Word().Replace(date, word => Abbreviations.GetValueOrDefault(word.Groups["name"].Value, word.Value));

    [GeneratedRegex(@"(\bde )?(?<name>\p{L}{3,})(\.(?=[ -]))?( de\b)?")]
    private static partial Regex Word();
}
