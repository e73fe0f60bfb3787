namespace Synod.Import;

/// <summary>The kinds of rows that stand among the lines of a statement and move no money.</summary>
internal enum Summary
{
    None,
    Opening,
    Closing,
    Turnover,
}

/// <summary>The words of rows that state a balance or a total.</summary>
internal static class SummaryWords
{
    private const int Beginning = 4;
    private const int MaxWords = 5;

    private static readonly (Summary Kind, Phrases Phrases)[] Kinds =
    [
        (Summary.Opening, new("""
            opening balance, beginning balance, previous balance, balance brought forward, balance forward, anfangssaldo, alter kontostand
            alter saldo, saldovortrag, solde initial, ancien solde, solde précédent, saldo inicial, saldo anterior, saldo iniziale
            beginsaldo, ingående saldo, saldo początkowe, počáteční zůstatek, likutis pradžiai, sākuma atlikums, algsaldo, saldo awal
            входящий остаток, 期初余额, 期初餘額, 前月繰越, 기초잔액, brought forward, balance b f
            eröffnungssaldo, startsaldo, inngående saldo, alkusaldo, nyitó egyenleg, saldo contabile iniziale
            """)),
        (Summary.Closing, new("""
            closing balance, ending balance, balance carried forward, endsaldo, schlusssaldo, neuer kontostand, neuer saldo, tagessaldo
            solde final, nouveau solde, saldo final, saldo do dia, saldo finale, eindsaldo, utgående saldo, saldo końcowe, konečný zůstatek
            likutis pabaigai, beigu atlikums, lõppsaldo, saldo akhir, исходящий остаток, 期末余额, 期末餘額, 次月繰越, 기말잔액
            carried forward, balance c f, end of day balance, slutsaldo, loppusaldo, záró egyenleg, saldo contabile finale
            """)),
        (Summary.Turnover, new("turnover, apyvarta, apgrozījums, käive, обороты")),
    ];

    // Each cell of a file is looked at, and nearly all are ruled out by their first letters.
    private static readonly HashSet<string>.AlternateLookup<ReadOnlySpan<char>> Beginnings = Kinds
        .SelectMany(kind => kind.Phrases.All, (_, phrase) => phrase[..Beginning])
        .ToHashSet(StringComparer.OrdinalIgnoreCase).GetAlternateLookup<ReadOnlySpan<char>>();

    private static readonly Phrases Totals = new("""
        total*, subtotal, sum, summe, gesamt*, somme, totaal, summa, suma, razem, celkem, iš viso, kopā, kokku, toplam, итого, всего, 合计
        合計, 总计, 總計, 합계
        """);

    private static readonly Phrases Balances = new("""
        balance, bal, saldo*, s a l d o, kontostand, kontosaldo, übertrag, solde, zůstatek, zostatok, egyenleg, bakiye*, stanje, likutis
        atlikums, jääk, остаток, залишок, υπόλοιπο, 余额, 餘額, 結餘, 残高, 繰越, 잔액
        """);

    // Words that may come between the phrase and its date.
    private static readonly HashSet<string> Fillers = ["as", "of", "at", "on", "am", "per", "vom", "au", "al", "на"];

    /// <summary>The kind of a row that has a cell with nothing but such a phrase, and perhaps a date.</summary>
    public static Summary Of(string[] cells)
    {
        foreach (var cell in cells)
        {
            if (cell.AsSpan().TrimStart("*-=|#>_.:~+([\"' ") is { Length: >= Beginning } text && char.IsLetter(text[0])
                && Beginnings.Contains(text[..Beginning]))
            {
                var words = string.Join(' ', Phrases.WordsOf(cell).Split(' ').Where(w => !Fillers.Contains(w) && !w.All(char.IsDigit)));
                if (Array.Find(Kinds, kind => kind.Phrases.Has(words)).Kind is not Summary.None and var kind)
                {
                    return kind;
                }
            }
        }

        return Summary.None;
    }

    /// <summary>
    /// True if a row mentions a total or a balance. That counts only in a row without a date, since a shop may have such a name.
    /// </summary>
    public static bool IsTotal(string[] cells) =>
        cells.Any(cell => cell.Length > 0 && (Totals.LongestIn(Phrases.WordsOf(cell)) > 0 || MentionsBalance(cell)));

    /// <summary>True for a text of a few words, of which one means a balance. Three Asian characters count as a word.</summary>
    public static bool MentionsBalance(string text) => Phrases.WordsOf(text) is var words && Balances.LongestIn(words) > 0
        && words.Split(' ').Count(word => !Fillers.Contains(word) && !word.All(char.IsDigit)) + (words.Count(Phrases.HasNoSpaces) / 3)
            <= MaxWords;
}
