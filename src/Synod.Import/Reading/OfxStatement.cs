using System.Net;
using System.Text;

namespace Synod.Import;

/// <summary>
/// Reads the transactions of an OFX file. Version 1 is SGML, whose values end without a tag, and version 2 is XML. In both, a value is the
/// text between its tag and the next tag.
/// </summary>
internal static class OfxStatement
{
    private const int MaxValue = 1 << 20;

    /// <summary>The transactions of all statements in the file.</summary>
    public static IEnumerable<StatementLine> Read(TextReader file)
    {
        var (account, currency) = ("", "");
        Dictionary<string, string>? transaction = null;
        foreach (var (tag, value) in Tags(file))
        {
            switch (tag)
            {
                case "STMTTRN" or "LEDGERBAL":
                    transaction = [];
                    break;
                case "/STMTTRN" when transaction is not null:
                    yield return LineOf(transaction, currency) with { Account = account };
                    transaction = null;
                    break;
                case "/LEDGERBAL" when transaction is not null:
                    yield return new StatementLine
                    {
                        Summary = Summary.Closing,
                        Account = account,
                        Currency = currency,
                        Date = DateOf(transaction.GetValueOrDefault("DTASOF", "")),
                        Amount = transaction.GetValueOrDefault("BALAMT", ""),
                    };
                    transaction = null;
                    break;
                case "CURDEF":
                    currency = value;
                    break;
                case "ACCTID" when transaction is null:
                    account = value;
                    break;
                default:
                    transaction?.TryAdd(tag, value);
                    break;
            }
        }
    }

    private static StatementLine LineOf(Dictionary<string, string> transaction, string currency)
    {
        string Of(string tag) => transaction.GetValueOrDefault(tag, "");
        return new StatementLine
        {
            // Under CURRENCY the amount is in that currency. Under ORIGCURRENCY it is converted to the statement's already.
            Currency = transaction.ContainsKey("CURRENCY") && Of("CURSYM") is { Length: > 0 } own ? own : currency,
            Date = DateOf(Of("DTPOSTED")),
            ValueDate = DateOf(Of("DTAVAIL")),
            Amount = Of("TRNAMT"),
            Id = Of("FITID"),
            Name = Of("NAME"),
            CounterAccount = Of("ACCTID"),
            Text = Of("MEMO"),
            Corrects = Of("CORRECTFITID"),
            Deletes = Of("CORRECTACTION").Equals("DELETE", StringComparison.OrdinalIgnoreCase),
        };
    }

    // 20260105120000[-5:EST]: the day is the bank's own.
    private static string DateOf(string text) => text.Length >= 8 ? $"{text[..4]}-{text[4..6]}-{text[6..8]}" : text;

    private static IEnumerable<(string Tag, string Value)> Tags(TextReader file)
    {
        var text = new StringBuilder();
        string? tag = null;
        for (int next; (next = file.Read()) >= 0;)
        {
            if (next == '<')
            {
                if (tag is not null)
                {
                    yield return (tag, WebUtility.HtmlDecode(text.ToString()).Trim());
                }

                tag = null;
                text.Clear();
            }
            else if (next == '>' && tag is null)
            {
                tag = text.ToString().Trim().ToUpperInvariant();
                text.Clear();
            }
            else if (text.Append((char)next).Length > MaxValue)
            {
                throw new FormatException("a value of the OFX file is longer than any that a bank writes");
            }
        }

        if (tag is not null)
        {
            yield return (tag, "");
        }
    }
}
