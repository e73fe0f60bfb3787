namespace Synod.Import.Tests;

/// <summary>Writes statements of March 2025 that open with 100.00 EUR, and have one line of 7.00 on the 18th, or none.</summary>
internal static class BankFormats
{
    /// <summary>A file in a format, or a table with a column of that name. Its line has further fields; null for no line.</summary>
    public static string Of(string format, string? fields)
    {
        var closing = fields is null ? 100 : 107;
        return format switch
        {
            "mt940" => $":20:1\n:25:77\n:60F:C250301EUR100,\n{Line($":61:250318C7,NTRF{fields}\n")}:62F:C250331EUR{closing},\n-\n",
            "ofx" => "OFXHEADER:100\n\n<OFX><STMTRS><CURDEF>EUR<ACCTID>77<BANKTRANLIST><DTSTART>20250301<DTEND>20250331"
                + Line($"<STMTTRN><DTPOSTED>20250318<TRNAMT>7.00{fields}<FITID>x</STMTTRN>")
                + $"</BANKTRANLIST><LEDGERBAL><BALAMT>{closing}<DTASOF>20250331</LEDGERBAL></STMTRS></OFX>",
            "camt" => """<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.08"><BkToCstmrStmt><Stmt>"""
                + $"<Acct><Id><IBAN>77</IBAN></Id></Acct>{Balance("OPBD", 100, "01")}{Balance("CLBD", closing, "31")}"
                + Line($"<Ntry>{Credit(7)}<BookgDt><Dt>2025-03-18</Dt></BookgDt>{fields}</Ntry>") + "</Stmt></BkToCstmrStmt></Document>",
            _ => $"Date,{(format == "csv" ? "Text" : format)},Amount\n2025-03-01,Opening balance,100.00\n"
                + Line($"2025-03-18,\"{fields}\",7.00\n") + $"2025-03-31,Closing balance,{closing}.00\n",
        };

        string Line(string text) => fields is null ? "" : text;
    }

    private static string Credit(int euros) => $"<Amt Ccy='EUR'>{euros}</Amt><CdtDbtInd>CRDT</CdtDbtInd>";

    private static string Balance(string code, int euros, string day) =>
        $"<Bal><Tp><CdOrPrtry><Cd>{code}</Cd></CdOrPrtry></Tp>{Credit(euros)}<Dt><Dt>2025-03-{day}</Dt></Dt></Bal>";
}
