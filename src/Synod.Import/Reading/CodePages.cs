using System.Text;

namespace Synod.Import;

/// <summary>
/// Distinguishes legacy encodings by decoding a text with each. A statement may have only a few words that are not ASCII, which is too
/// little for statistics of whole languages: so the names of columns count first, then frequent letters.
/// </summary>
internal static class CodePages
{
    // Frequent characters, with those of shops and payments.
    private const string Simplified =
        "的一是不了在人有我他这个们中来上大为和国地到以说时要就出会可也你对生能而子那得于着下自之年过发后作里用道行所然家种事成方多经么去法学如都同现当没动面"
        + "起看定天分还进好小部其些主样理心本前开但因只从想实日月工资午饭早晚餐店超市银转账支付收入款费交易消购买水电房租退利息金额商品公司宝信卡取存咖啡车"
        + "票话充值红包外卖服务北京海淘东美团药医书油气网税奖酒茶果";

    private const string Traditional =
        "的一是不了在人有我他這個們中來上大為和國地到以說時要就出會可也你對生能而子那得於下自之年過發後作用道行所然家種事成方多經去法學如都同現當動面起看"
        + "定天分還進好小部其主理心本前開日月工資薪午飯早晚餐店超市銀轉帳支付收入款費交易消購買水電房租退利息金額商品公司信卡提存咖啡車票話服務台北臺灣便全"
        + "聯跨統藥醫書油網稅獎酒茶";

    private const string Korean =
        "이다는의에을를가고하지한로기사서은도리자대시수아어인정일나스전부상적주제장구과보우소공신국동원화비금입출급여월세점심식커피카드은행체송결편마트료통"
        + "요택배관매환교버철약병저녁울타벅페쿠팡네현용내역잔액거래";

    private const string Japanese =
        "日本人年月円金入出振込給与料電気水道家賃店会社株式銀行支払引落利息手数残高取東京大阪食昼買物通信費税保険現預定期口座交品賞";

    private const string Cyrillic = "оеаинтсрвлкмдпі";

    // Letters and pairs of letters that are usual in the languages of a code page, and rare where another code page is misread as it.
    private static readonly (string Name, string[] Marks)[] Latin =
    [
        ("windows-1252", MarksOf("ä ö ü ß é ó í á ç ã õ ñ å ú ô ère ès ège ème èq ête êt ør øb øp ød øn ær æl æs àn")),
        ("windows-1250", MarksOf("ä ö ü ß é ó í á ú ý š ž ř ně vě mě tě dě bě pě ł ść ów ż ąc ię ęd ń ś ő ču če čn čá čk ič ů ă ţ ş")),
        ("windows-1257", MarksOf(
            "ä ö ü õ š ž ėj ės ėl ėn ėm tė lė nė vė rė ių ų ūs ūt ūr ūk či ąs ąž įm įs įv āj ās ār āk āt ām āc ān ēj ēs ēr ēķ ēm īb īg īr "
            + "īt ņe")),
    ];

    /// <summary>The encoding that reads a text best; null if none of those known here does.</summary>
    /// <param name="bytes">Whole lines that are not UTF-8.</param>
    /// <param name="isNamed">True if this encoding, and no other, decodes the text to known names of columns.</param>
    public static string? Find(ReadOnlySpan<byte> bytes, out bool isNamed)
    {
        var readings = new List<(string Name, int Names, double Score)>();
        foreach (var name in (string[])["gb18030", "big5", "shift_jis", "euc-kr", "windows-1251", .. Latin.Select(page => page.Name)])
        {
            var text = TextEncodings.Of(name)!.GetString(bytes);
            readings.Add((name, NamesIn(text), ScoreOf(name, text)));
        }

        var best = readings.OrderByDescending(r => r.Names).ThenByDescending(r => r.Score).ToArray();
        isNamed = best[0].Names > best[1].Names;
        return best[0].Names > 0 || best[0].Score >= 0.5 ? best[0].Name : null;
    }

    private static string[] MarksOf(string list) => list.Split(' ');

    private static int NamesIn(string text) => text
        .Split([',', ';', '\t', '|', '\n', '\r'], StringSplitOptions.RemoveEmptyEntries)
        .Where(cell => cell.Length <= 40 && !Ascii.IsValid(cell))
        .Take(40)
        .Count(cell => new ColumnName(string.Join(' ', Phrases.WordsOf(cell).Split(' ').Where(word => !Ascii.IsValid(word)))).IsKnown);

    // The mean score of the characters that are not ASCII, from 0 to 1.
    private static double ScoreOf(string name, string text)
    {
        var sum = 0.0;
        var count = 0;
        var marks = Array.Find(Latin, page => page.Name == name).Marks;
        text = $"  {text.ToLowerInvariant()}  ";
        for (var i = 2; i < text.Length - 2; i++)
        {
            if (!char.IsAscii(text[i]))
            {
                var isInLatinWord = char.IsAsciiLetter(text[i - 1]) || char.IsAsciiLetter(text[i + 1]);
                sum += text[i] == '\uFFFD' || char.IsControl(text[i]) ? -2
                    : !char.IsLetter(text[i]) ? SignScore(text[i], isInWord: char.IsLetter(text[i - 1]) && char.IsLetter(text[i + 1]))
                    : marks is not null ? LatinScore(text.AsSpan(i - 2, 5), marks)
                    : ScriptScore(name, text[i]) * (isInLatinWord ? 0.3 : 1);
                count++;
            }
        }

        return sum / Math.Max(count, 1);
    }

    private static double SignScore(char c, bool isInWord) =>
        "’–—\u00A0\u3000、。・（）：，".Contains(c, StringComparison.Ordinal) ? 0.8
        : "€£¥￥№«»“”„°".Contains(c, StringComparison.Ordinal) && !isInWord ? 0.8
        : 0;

    // Scores the middle one of five characters. Words in Latin script rarely have three accented letters in a row.
    private static double LatinScore(ReadOnlySpan<char> five, string[] marks)
    {
        if (!char.IsAsciiLetter(five[1]) && !char.IsAsciiLetter(five[3]) && !(char.IsAscii(five[1]) && char.IsAscii(five[3]))
            && !char.IsAsciiLetter(five[0]) && !char.IsAsciiLetter(five[4]))
        {
            return 0;
        }

        // A letter that stands alone is usually a symbol of another code page: £ reads as Ł in windows-1250.
        if (!char.IsLetter(five[1]) && !char.IsLetter(five[3]))
        {
            return five[2] is 'à' or 'į' or 'å' ? 0.9 : 0.2;
        }

        foreach (var mark in marks)
        {
            if (mark.Contains(five[2], StringComparison.Ordinal) && five.Contains(mark, StringComparison.Ordinal))
            {
                return mark.Length == 1 ? 0.9 : 1;
            }
        }

        return 0.5;
    }

    private static double ScriptScore(string name, char c)
    {
        var isHan = c is >= '\u4E00' and <= '\u9FFF';
        bool In(string frequent) => frequent.Contains(c, StringComparison.Ordinal);
        return name switch
        {
            "gb18030" => In(Simplified) ? 1 : isHan ? 0.5 : 0,
            "big5" => In(Traditional) ? 1 : isHan ? 0.45 : 0,
            "shift_jis" => In(Japanese) || c is >= '\u3041' and <= '\u30FC' ? 1 : isHan || c is >= '\uFF66' and <= '\uFF9F' ? 0.5 : 0,
            "euc-kr" => In(Korean) ? 1 : c is >= '\uAC00' and <= '\uD7A3' ? 0.55 : 0,
            _ => In(Cyrillic) ? 0.85 : c is (>= 'а' and <= 'я') or 'ё' or 'ї' or 'є' ? 0.4 : 0,
        };
    }
}
