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
    private const string CData = "![CDATA[";

    // A key among a transaction's values that no tag has.
    private const string CutOff = "<";

    /// <summary>The transactions and balances of all statements in the file.</summary>
    /// <param name="unread">Gets the other records that have an amount; null if they are not wanted.</param>
    public static IEnumerable<StatementLine> Read(TextReader file, UnreadRecords? unread)
    {
        var others = unread is null ? null : new OtherRecords(unread);
        var account = "";
        var currency = "";
        var firstDay = "";
        var lastDay = "";
        var lastLine = "";
        var opening = default(StatementLine);
        var closing = new StatementLine();
        foreach (var (name, values) in Parts(file))
        {
            string Of(string tag) => values.GetValueOrDefault(tag, "");
            others?.Take(name, Of(name));
            switch (name)
            {
                case "STMTTRN":
                    // OFX has no opening balance. Some banks write one as a transaction, others in the list of balances.
                    var line = LineOf(values, currency);
                    var stated = SummaryWords.Of([Of("NAME"), Of("MEMO")]);
                    opening ??= stated == Summary.Opening ? line : null;
                    if (string.CompareOrdinal(line.Date, lastLine) > 0)
                    {
                        lastLine = line.Date;
                    }

                    yield return line with { Account = account, IsOutsideSums = stated != Summary.None };
                    break;
                case "BAL" when SummaryWords.Of([Of("NAME"), Of("DESC")]) == Summary.Opening:
                    opening = new StatementLine { Date = DateOf(Of("DTASOF")), Amount = Of("VALUE") };
                    break;
                case "LEDGERBAL":
                    closing = new StatementLine { Date = DateOf(Of("DTASOF")), Amount = Of("BALAMT") };
                    break;
                case "/STMTRS" or "/CCSTMTRS" or "/INVSTMTRS":
                    if (opening is not null)
                    {
                        yield return opening with { Summary = Summary.Opening, Account = account, Currency = currency };
                    }

                    closing = WithPeriod(closing, firstDay, lastDay, lastLine, hasOpening: opening is not null);
                    yield return closing with { Summary = Summary.Closing, Account = account, Currency = currency };
                    opening = null;
                    closing = new StatementLine();
                    firstDay = "";
                    lastDay = "";
                    lastLine = "";
                    break;
                case "CURDEF":
                    currency = Of(name);
                    break;
                case "ACCTID":
                    account = Of(name);
                    break;
                case "DTSTART":
                    firstDay = DateOf(Of(name));
                    break;
                case "DTEND":
                    lastDay = DateOf(Of(name));
                    break;
            }
        }
    }

    private static StatementLine WithPeriod(StatementLine closing, string firstDay, string lastDay, string lastLine, bool hasOpening)
    {
        // Without DTEND, a balance of a later month than the last line is taken as that of the download.
        var isOfLaterMonth = string.CompareOrdinal(closing.Date, 0, lastLine, 0, "yyyy-MM".Length) > 0;
        if (lastDay.Length == 0 && !hasOpening && isOfLaterMonth)
        {
            lastDay = lastLine;
        }

        var isLater = lastDay.Length > 0 && string.CompareOrdinal(closing.Date, lastDay) > 0;
        return closing with { IsOutsideSums = isLater, Period = (firstDay, lastDay) };
    }

    // Each transaction and balance with its values, and each other tag by itself. Some banks omit the end tag of a transaction.
    private static IEnumerable<(string Name, Dictionary<string, string> Values)> Parts(TextReader file)
    {
        var open = default(string);
        var values = new Dictionary<string, string>();
        foreach (var (tag, value) in Tags(file))
        {
            var begins = tag is "STMTTRN" or "LEDGERBAL" or "BAL";
            if (open is not null && (begins || tag is "/STMTTRN" or "/LEDGERBAL" or "/BAL" or "/BANKTRANLIST" or "/STMTRS" or "/CCSTMTRS"))
            {
                yield return (open, values);
                open = null;
                values = [];
            }

            if (begins)
            {
                open = tag;
            }

            values.TryAdd(tag, value);
            if (open is null)
            {
                yield return (tag, values);
                values = [];
            }
        }

        if (open == "STMTTRN")
        {
            values[CutOff] = "the file ends within this transaction: it is cut off";
            yield return (open, values);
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
            References = [Of("CHECKNUM"), Of("REFNUM")],

            // NAME holds 32 characters, and some banks continue it in MEMO.
            Details = [$"{Of("NAME")}\n{Of("MEMO")}", Of("EXTDNAME"), Of("MEMO2"), Of("SRVRTID")],
            Problem = Of(CutOff),
            Corrects = Of("CORRECTFITID"),
            Deletes = Of("CORRECTACTION").Equals("DELETE", StringComparison.OrdinalIgnoreCase),
        };
    }

    // 20260105120000[-5:EST]: the day is the bank's own.
    private static string DateOf(string text) => text.Length >= 8 ? $"{text[..4]}-{text[4..6]}-{text[6..8]}" : text;

    private static IEnumerable<(string Tag, string Value)> Tags(TextReader file)
    {
        var text = new StringBuilder();
        var value = new StringBuilder();
        var tag = default(string);
        var isInTag = false;
        for (int next; (next = file.Read()) >= 0;)
        {
            if (next == '<')
            {
                value.Append(isInTag ? "" : WebUtility.HtmlDecode(text.ToString()));
                isInTag = true;
                text.Clear();
            }
            else if (next == '>' && isInTag)
            {
                if (tag is not null)
                {
                    yield return (tag, value.ToString().Trim());
                }

                tag = text.ToString().Trim().ToUpperInvariant();
                isInTag = false;
                text.Clear();
                value.Clear();
            }
            else if (Append(text, next).Equals(CData.AsSpan()) && isInTag)
            {
                ReadCData(file, value);
                isInTag = false;
                text.Clear();
            }
        }

        if (tag is not null)
        {
            yield return (tag, "");
        }
    }

    private static void ReadCData(TextReader file, StringBuilder value)
    {
        for (int next, start = value.Length; (next = file.Read()) >= 0;)
        {
            if (Append(value, next) is [.., ']', ']', '>'] && value.Length - start >= "]]>".Length)
            {
                value.Length -= "]]>".Length;
                return;
            }
        }

        throw new FormatException("a CDATA section of the OFX file does not end");
    }

    private static StringBuilder Append(StringBuilder text, int next) => text.Length < MaxValue
        ? text.Append((char)next)
        : throw new FormatException($"a value in the OFX file is longer than the limit of {MaxValue.Grouped()} characters");

    /// <summary>Finds the amounts among the tags that are not part of a statement line, and the records that they belong to.</summary>
    private sealed class OtherRecords(UnreadRecords unread)
    {
        private bool _isInList;

        // The open record of a list of transactions. Outside such a list, the last tag without a value.
        private string? _record;

        public void Take(string tag, string value)
        {
            // Outside those lists, a total is a balance.
            if (tag == "TRNAMT" || (_isInList && tag is "TOTAL" or "AMT" or "AMOUNT"))
            {
                unread.Add(_record ?? tag, value);
            }
            else if (tag.Contains("TRANLIST", StringComparison.Ordinal))
            {
                _isInList = !tag.StartsWith('/');
                _record = null;
            }
            else if (tag.StartsWith('/'))
            {
                if (tag[1..] == _record)
                {
                    _record = null;
                }
            }
            else if (value.Length == 0 && tag != "STMTTRN" && (_record is null || !_isInList))
            {
                _record = tag;
            }
        }
    }
}
