namespace Synod.Import;

/// <summary>The words by which banks say beside an amount whether it came in or left.</summary>
internal static class DirectionWords
{
    // A letter may mean either: D is a debit beside C, and a deposit beside W. The first pair that fits counts.
    private static readonly (string In, string Out)[] Pairs =
    [
        .. """
            credit/debit cr/dr cr/db c/d k/d h/s h/d d/w a/b j/t crdt/dbit in/out incoming/outgoing inflow/outflow haben/soll bij/af +/-
            deposit/withdrawal gutschrift/lastschrift gutschrift/belastung eingang/ausgang einnahme/ausgabe crédit/débit crédito/débito
            credito/debito kredit/debet kredit/debit abono/cargo haber/debe ingreso/gasto entrada/saída entrada/salida avere/dare
            entrata/uscita uznanie/obciążenie wpływ/wydatek prijem/vydaj prijem/vyber příjem/výdaj received/sent income/expense
            insättning/uttag kreditas/debetas kredīts/debets kreedit/deebet jóváírás/terhelés alacak/borç кредит/дебет приход/расход
            доход/расход зачисление/списание пополнение/списание поступление/списание надходження/витрата 收入/支出 收/支 贷/借 貸/借
            存入/支出 入金/出金 収入/支出 입금/출금 수입/지출
            """.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Select(pair => (pair.Split('/')[0], pair.Split('/')[1])),
    ];

    // These are not among the pairs, since --suggest asks about them: a shop's purchases are its customers'.
    private static readonly string[] Sales = ["sell", "sold", "verkauf", "vente", "venta", "vendita", "verkoop", "продажа", "卖出"];

    private static readonly string[] Purchases =
        ["buy", "bought", "purchase", "kauf", "achat", "compra", "acquisto", "aankoop", "покупка", "买入"];

    private static readonly string[] Refunds =
    [
        "refund", "refunded", "erstattung", "erstattet", "rückerstattung", "remboursement", "remboursé", "reembolso", "reembolsado",
        "rimborso", "rimborsato", "terugbetaling", "terugbetaald", "zwrot", "возврат", "退款", "返金", "환불",
    ];

    private static readonly HashSet<string> Endings = new([.. Sales, .. Purchases, .. Refunds], StringComparer.OrdinalIgnoreCase);

    private static readonly HashSet<string> All =
        new([.. Pairs.SelectMany(pair => new[] { pair.In, pair.Out }), .. Endings], StringComparer.OrdinalIgnoreCase);

    /// <summary>The word of direction that a text is, in our spelling; null if it is none.</summary>
    public static string? FindWhole(string text) => All.TryGetValue(text.TrimEnd('.'), out var word) ? word : null;

    /// <summary>The word for a trade or a refund that ends a text such as <c>Market buy</c>, in our spelling; null for none.</summary>
    public static string? FindAtEnd(string text)
    {
        var last = text.AsSpan(text.AsSpan().LastIndexOfAny(' ', '_') + 1);
        return Endings.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(last, out var word) ? word : null;
    }

    /// <summary>True for a word in our spelling that is so short that it often means something else.</summary>
    public static bool IsAmbiguous(string word) => word.Length <= 2 && word is not ("cr" or "dr") && char.IsAscii(word[0]);

    /// <summary>True for a text that is a word of direction and nothing else.</summary>
    public static bool IsClear(string text) => FindWhole(text) is { } word && !IsAmbiguous(word);

    /// <summary>True for a word in our spelling that means a refund, which may go either way.</summary>
    public static bool IsRefund(string word) => Refunds.Contains(word);

    /// <summary>True if a word in our spelling means incoming money, among the words of its column.</summary>
    public static bool MeansIncoming(string word, IReadOnlyCollection<string> column) =>
        Sales.Contains(word) || Of(column).In.Contains(word);

    /// <summary>
    /// Splits a column's known words into incoming and outgoing. Adds the opposite of each, since another month's file may use it.
    /// </summary>
    public static (IReadOnlyList<string> In, IReadOnlyList<string> Out) Of(IReadOnlyCollection<string> words)
    {
        var received = new List<string>();
        var spent = new List<string>();
        string? Written(string known) => words.FirstOrDefault(word => word.Equals(known, StringComparison.OrdinalIgnoreCase));
        bool IsNew(string word) => !received.Concat(spent).Contains(word, StringComparer.OrdinalIgnoreCase);
        foreach (var pair in Pairs.OrderBy(pair => Written(pair.In) is not null && Written(pair.Out) is not null ? 0 : 1))
        {
            if ((Written(pair.In) is not null && IsNew(pair.In)) || (Written(pair.Out) is not null && IsNew(pair.Out)))
            {
                received.AddRange(IsNew(pair.In) ? [Written(pair.In) ?? pair.In] : []);
                spent.AddRange(IsNew(pair.Out) ? [Written(pair.Out) ?? pair.Out] : []);
            }
        }

        return (received, spent);
    }
}
