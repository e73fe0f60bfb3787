using System.Globalization;

namespace Synod.Import;

/// <summary>Facts about currencies: how many decimals they have (ISO 4217), and how people write them beside a number.</summary>
internal static class Currencies
{
    // The codes of 2026, then those that were replaced since 2000: old files have them. Each line begins with the number of decimals.
    private static readonly Dictionary<string, int> Decimals = """
        0 BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF
        2 AED AFN ALL AMD AOA ARS AUD AWG AZN BAM BBD BDT BMD BND BOB BOV BRL BSD BTN BWP BYN BZD CAD CDF CHE CHF CHW CNY COP COU CRC CUP
        2 CVE CZK DKK DOP DZD EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD GTQ GYD HKD HNL HTG HUF IDR ILS INR IRR JMD KES KGS KHR KPW KYD
        2 KZT LAK LBP LKR LRD LSL MAD MDL MGA MKD MMK MNT MOP MRU MUR MVR MWK MXN MXV MYR MZN NAD NGN NIO NOK NPR NZD PAB PEN PGK PHP PKR
        2 PLN QAR RON RSD RUB SAR SBD SCR SDG SEK SGD SHP SLE SOS SRD SSP STN SVC SYP SZL THB TJS TMT TOP TRY TTD TWD TZS UAH USD USN UYU
        2 UZS VED VES WST XAD XCD XCG YER ZAR ZMW ZWG
        3 BHD IQD JOD KWD LYD OMR TND
        4 CLF UYW
        0 ADP BEF BYB BYR ESP GRD ITL LUF MGF PTE TPE TRL
        2 AFA ANG ATS AZM BGL BGN CSD CUC CYP DEM ECS EEK FIM FRF GHC HRK IEP LTL LVL MRO MTL MZM NLG ROL RUR SDD SIT SKK SLL SRG STD TJR
        2 TMM VEB VEF YUM ZMK ZWD ZWL ZWN ZWR
        """.Split('\n').Select(WordsOf)
        .SelectMany(words => words[1..], (words, code) => (code, int.Parse(words[0], CultureInfo.InvariantCulture))).ToDictionary();

    // A sign that several currencies share does not identify one, but rules out all others.
    private static readonly Dictionary<string, string[]> Signs = """
        € EUR
        £ GBP EGP GIP
        ¥ JPY CNY
        ₹ INR
        ₩ KRW
        ₺ TRY
        ₽ RUB
        ₪ ILS
        ₫ VND
        ₴ UAH
        ฿ THB
        ₱ PHP
        ₦ NGN
        $ USD AUD CAD NZD SGD HKD TWD MXN ARS CLP COP
        US$ USD
        R$ BRL
        kr SEK NOK DKK ISK
        Kč CZK
        zł PLN
        Ft HUF
        Fr CHF
        lei RON
        Rp IDR
        Rs INR PKR LKR
        ￥ JPY CNY
        元 CNY TWD
        RMB CNY
        人民币 CNY
        NT$ TWD
        円 JPY
        원 KRW
        руб RUB
        грн UAH
        TL TRY
        Euro EUR
        """.Split('\n').Select(WordsOf).ToDictionary(words => words[0], words => words[1..], StringComparer.OrdinalIgnoreCase);

    /// <summary>The asset of a currency's code, in whatever letter case; null for a text that is not a code.</summary>
    public static Asset? AssetOf(string code)
    {
        code = code.ToUpperInvariant();
        return Decimals.TryGetValue(code, out var decimals) ? Asset.Parse($"{code}/{decimals}") : null;
    }

    /// <summary>One of the currencies that a code or a sign may stand for; null for another word.</summary>
    public static Asset? AnyOf(string word) => AssetOf(Signs.TryGetValue(word.TrimEnd('.'), out var codes) ? codes[0] : Plain(word));

    /// <summary>The code of an asset: <c>EUR</c> of <c>EUR/2</c>.</summary>
    public static string CodeOf(Asset asset) => asset.Value[..asset.Value.IndexOf('/')];

    /// <summary>True if the word beside a number, a code or a sign, may stand for this currency.</summary>
    public static bool IsWrittenAs(Asset asset, string word)
    {
        word = Plain(word);
        return word.AsSpan().Equals(asset.Value.AsSpan(0, asset.Value.IndexOf('/')), StringComparison.OrdinalIgnoreCase)
            || (Signs.TryGetValue(word, out var codes) && codes.Contains(CodeOf(asset)));
    }

    /// <summary>True for the code or the sign of any currency.</summary>
    public static bool IsKnown(string word) => AnyOf(word) is not null;

    /// <summary>The only currency that a word beside a number can stand for; null if there are several, or none.</summary>
    public static Asset? OnlyOneOf(string word) =>
        Signs.TryGetValue(word.TrimEnd('.'), out var codes) ? codes.Length == 1 ? AssetOf(codes[0]) : null : AssetOf(Plain(word));

    // GnuCash writes CURRENCY::EUR.
    private static string Plain(string word) => word.Replace("CURRENCY::", "", StringComparison.Ordinal).TrimEnd('.');

    private static string[] WordsOf(string text) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
}
