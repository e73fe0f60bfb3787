using System.Xml;
using System.Xml.Linq;

namespace Synod.Import;

/// <summary>
/// Reads the entries of ISO 20022's reports, statements and notifications: camt.052, camt.053 and camt.054 of any version. They differ in
/// their namespaces, and in elements that a statement line has no use for. One entry is in memory at a time.
/// </summary>
internal static class CamtStatement
{
    private const int MaxDepth = 64;
    private const int MaxElements = 1_000_000;

    /// <summary>The entries of all statements in the file.</summary>
    /// <param name="unread">Gets the other records that have an amount; null if they are not wanted.</param>
    /// <exception cref="FormatException">It is not well-formed XML.</exception>
    public static IEnumerable<StatementLine> Read(Stream file, UnreadRecords? unread)
    {
        using var reader = XmlReader.Create(file, new XmlReaderSettings { DtdProcessing = DtdProcessing.Prohibit, XmlResolver = null });
        var account = "";
        var firstDay = "";
        var opening = default(StatementLine);
        var closing = default(StatementLine);
        var others = unread is null ? null : new OtherRecords(unread);
        while (Guard(() => !reader.EOF && (reader.NodeType != XmlNodeType.None || reader.Read())))
        {
            // Balances stand before the entries, and count after them. A report may lack either one.
            if (reader is { NodeType: XmlNodeType.EndElement, LocalName: "Stmt" or "Rpt" })
            {
                if (opening is not null)
                {
                    yield return opening with { Summary = Summary.Opening };
                }

                closing ??= (opening ?? new StatementLine()) with { Amount = "" };
                yield return closing with { Summary = Summary.Closing, Period = (opening?.Date ?? firstDay, "") };
                opening = null;
                closing = null;
                firstDay = "";
            }

            if (reader.NodeType != XmlNodeType.Element || reader.LocalName is not ("Acct" or "Bal" or "Ntry" or "FrToDt"))
            {
                others?.Take(reader);
                Guard(reader.Read);
                continue;
            }

            var element = Guard(() => ReadElement(reader));
            if (element.Name.LocalName == "Acct")
            {
                account = Value(element, "Id", "IBAN") is { Length: > 0 } iban ? iban : Value(element, "Id", "Othr", "Id");
            }
            else if (element.Name.LocalName == "FrToDt")
            {
                firstDay = Value(element, "FrDtTm").Split('T')[0];
            }
            else if (element.Name.LocalName == "Ntry")
            {
                yield return LineOf(element, account);
            }
            else
            {
                // Interim balances open and close the pages of a long statement. The first version of camt has no CdOrPrtry.
                var code = Value(element, "Tp", "CdOrPrtry") + Value(element, "Tp", "Cd");
                var balance = LineOf(element, account) with { Date = DateOf(Child(element, "Dt")), Status = code };
                (opening, closing) = code switch
                {
                    "OPBD" => (balance, closing),
                    "PRCD" => (opening ?? balance, closing),
                    "ITBD" when closing?.Status == "CLBD" => (opening, closing),
                    "CLBD" or "ITBD" => (opening ?? (closing?.Status == "ITBD" ? closing : null), balance),
                    _ => (opening, closing),
                };
            }
        }
    }

    // XNode.ReadFrom has no limits, and XElement.Value recurses: an entry that is nested deeply enough would overflow the stack.
    private static XElement ReadElement(XmlReader reader)
    {
        var top = new XElement("top");
        var open = top;
        var elements = 0;
        do
        {
            if (reader.NodeType == XmlNodeType.Element)
            {
                if (reader.Depth > MaxDepth || ++elements > MaxElements)
                {
                    throw new FormatException($"an entry has over {MaxElements.Grouped()} elements, or over {MaxDepth} levels of them");
                }

                var element = new XElement(reader.LocalName, reader.GetAttribute("Ccy") is { } code ? new XAttribute("Ccy", code) : null);
                open.Add(element);
                if (!reader.IsEmptyElement)
                {
                    open = element;
                }
            }
            else if (reader.NodeType is XmlNodeType.Text or XmlNodeType.CDATA)
            {
                open.Add(new XCData(reader.Value));
            }
            else if (reader.NodeType == XmlNodeType.EndElement)
            {
                open = open.Parent!;
            }
        }
        while (reader.Read() && open != top);
        return (XElement)top.FirstNode!;
    }

    private static StatementLine LineOf(XElement entry, string account)
    {
        var isDebit = Value(entry, "CdtDbtInd") == "DBIT";
        var details = entry.Descendants().Where(e => e.Name.LocalName == "TxDtls").ToArray();

        // The counterparty of incoming money is the debtor. An entry that bundles several payments has no single counterparty.
        var other = isDebit ? "Cdtr" : "Dbtr";
        var single = details.Length == 1 ? details[0] : null;
        var party = single is null ? null : Child(Child(single, "RltdPties"), other);
        var texts = details.SelectMany(d => d.Descendants()).Where(e => e.Name.LocalName == "Ustrd").Select(e => e.Value).ToArray();
        var amount = Child(entry, "Amt");
        var status = Value(entry, "Sts", "Cd") is { Length: > 0 } code ? code : Value(entry, "Sts");
        return new StatementLine
        {
            Account = account,
            Currency = amount?.Attribute("Ccy")?.Value ?? "",
            Date = DateOf(Child(entry, "BookgDt") ?? Child(entry, "ValDt")),
            ValueDate = DateOf(Child(entry, "ValDt")),
            Amount = amount?.Value ?? "",
            IsDebit = isDebit,
            Id = Value(entry, "AcctSvcrRef") is { Length: > 0 } id ? id : Value(entry, "NtryRef"),
            Name = Value(party, "Nm") is { Length: > 0 } name ? name : Value(party, "Pty", "Nm"),
            CounterAccount = Value(Child(single, "RltdPties"), other + "Acct", "Id", "IBAN"),
            Text = texts.Length > 0 ? string.Join(' ', texts) : Value(entry, "AddtlNtryInf"),
            References = [.. entry.Descendants().Where(IsReference).Select(e => e.Value.Trim())],
            Details = [texts.Length > 1 ? string.Join('\n', texts) : "", .. entry.Descendants().Where(IsDetail).Select(e => e.Value)],
            Status = status,
            LeftOut = status is "INFO" or "FUTR" ? $"status is '{status}'" : "",
        };
    }

    private static bool IsReference(XElement element) => (element.Parent!.Name.LocalName, element.Name.LocalName)
        is (_, "EndToEndId" or "ChqNb") or ("CdtrRefInf", "Ref" or "CdtrRef") or ("RfrdDocInf", "Nb" or "RfrdDocNb");

    // The references of the banks, of a batch, a mandate, a card payment or a tax, and the free texts.
    private static bool IsDetail(XElement element) => (element.Parent!.Name.LocalName, element.Name.LocalName) switch
    {
        (_, "NtryRef" or "AcctSvcrRef") => !StatementLine.IsCounter(element.Value.Trim()),
        ("Refs", not "Prtry") or ("Prtry", "Ref") or (_, "MsgId" or "PmtInfId" or "RmtId" or "RefNb" or "TxRef" or "SaleRefNb") => true,
        (_, var name) => name is "AddtlNtryInf" or "AddtlTxInf" or "AddtlRmtInf",
    };

    // A time of day is left out: the bank books days.
    private static string DateOf(XElement? date)
    {
        var text = Value(date, "Dt") is { Length: > 0 } day ? day : Value(date, "DtTm");
        return text.Length > 10 ? text[..10] : text;
    }

    private static XElement? Child(XElement? element, string name) =>
        element?.Elements().FirstOrDefault(e => e.Name.LocalName == name);

    private static string Value(XElement? element, params ReadOnlySpan<string> path)
    {
        foreach (var name in path)
        {
            element = Child(element, name);
        }

        return element?.Value.Trim() ?? "";
    }

    private static T Guard<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (XmlException exception)
        {
            throw new FormatException($"it is not well-formed XML: {exception.Message.TrimEnd('.')}", exception);
        }
    }

    /// <summary>Finds the amounts outside entries and balances. Each has a currency as its attribute.</summary>
    private sealed class OtherRecords(UnreadRecords unread)
    {
        // The open child of a statement, and the depth of such children.
        private string _record = "";
        private int _depth = int.MaxValue;
        private bool _isInAmount;

        /// <summary>Looks at the node that a reader is on.</summary>
        public void Take(XmlReader reader)
        {
            // These two describe the entries: their sums, and the rates of interest.
            if (_isInAmount && reader.NodeType == XmlNodeType.Text && _record is not ("TxsSummry" or "Intrst"))
            {
                unread.Add(_record, Guard(() => reader.Value));
            }

            if (reader.NodeType != XmlNodeType.Element)
            {
                _isInAmount = false;
                return;
            }

            _isInAmount = reader.LocalName == "Amt" || reader.GetAttribute("Ccy") is not null;
            if (reader.LocalName is "Stmt" or "Rpt" or "Ntfctn")
            {
                _depth = reader.Depth + 1;
            }
            else if (reader.Depth <= _depth)
            {
                _record = reader.LocalName;
            }
        }
    }
}
