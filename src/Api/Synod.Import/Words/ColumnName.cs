namespace Synod.Import;

/// <summary>The role that a column's name suggests.</summary>
internal enum ColumnRole
{
    Date,
    ValueDate,
    Amount,

    /// <summary>An amount or currency of the account itself, beside a foreign one.</summary>
    Charged,

    /// <summary>An amount or currency of the other side, before it was converted.</summary>
    Foreign,
    In,
    Out,
    Direction,
    Fee,
    Tax,
    Net,
    Balance,
    Currency,
    Status,

    /// <summary>The bank's own id of a line.</summary>
    Id,

    /// <summary>A reference that several lines may share.</summary>
    Reference,

    /// <summary>Digits that are not money, such as the number of an order, a card or a row.</summary>
    Number,

    /// <summary>A number that may have decimals and is not money, such as a rate or a quantity.</summary>
    Measure,

    /// <summary>Money that may or may not be in the amount, such as a refunded part or a tip.</summary>
    Extra,

    /// <summary>The means that paid a line of a wallet: its balance, or a card.</summary>
    Funding,

    /// <summary>The other side, or the purpose.</summary>
    Text,

    /// <summary>A text that people change between downloads.</summary>
    Category,

    /// <summary>The account whose line it is.</summary>
    OwnAccount,

    /// <summary>An account: the statement's own, or the counterparty's.</summary>
    Account,
    DebitAccount,
    CreditAccount,

    /// <summary>The mark that the lines of one entry of a journal share.</summary>
    Entry,
}

/// <summary>Reads a column's roles from its name, in the languages of many banks. A name suggests; the values decide.</summary>
internal sealed class ColumnName
{
    private static readonly Dictionary<ColumnRole, Phrases> Names = new Dictionary<ColumnRole, string>
    {
        [ColumnRole.Date] = """
            booking date, buchungstag, buchungsdatum, buchung, transaction date, date, datum, transaktionsdatum, bokföringsdag
            bokföringsdatum, bogføringsdato, bokført dato, dato, datum transakce, datum zaúčtování, data operacji, data transakcji
            data księgowania, fecha, fecha operación, data, data contabile, data operazione, date opération, date de comptabilisation
            kirjauspäivä, päivä, boekdatum, tanggal, completed date, posted date, posting date, created, created utc, könyvelés dátuma
            dátum, дата, tarih, started date, datums, kuupäev, ημερομηνία, 交易日期, 交易时间, 交易時間, 记账日期, 日期, 取引日, 利用日, 日付
            年月日, 거래일시, 거래일자, 날짜, 일자
            """,
        [ColumnRole.ValueDate] = """
            value date, valuta, valutadatum, wertstellung, wertstellungstag, reskontradatum, valutadag, rentedatum, date valeur
            date de valeur, fecha valor, data valuta, data waluty, arvopäivä, available on, started date
            """,
        [ColumnRole.Amount] = """
            gross, brutto, amount, betrag, umsatz, montant, importe, importo, bedrag, belopp, beløb, beløp, summa, määrä, kwota, částka
            castka, suma, összeg, valor, jumlah, nominal, transaction amount, сумма, tutar, value, paid, brut, bruto, lordo, monto
            buchungsbetrag, montante, objem, iznos, znesek, sumă, сума, ποσό, transactiebedrag, total, 金额, 金額, 发生额, 금액
            """,
        [ColumnRole.Charged] = """
            billing, billed, charged, settlement, settled, account currency, card currency, платежа, счета, счёта, карты, картки, рахунку
            abrechnungsbetrag, abrechnungswährung, kontowährung, rachunku, účtu, 入账, 记账, 请求, 請求, 청구
            """,
        [ColumnRole.Foreign] = """
            original*, orig, foreign, local amount, local currency, fx, fremdwährung*, ursprünglich*, origine, originale, oryginaln*
            původní, instructed, presentment, 外币, 外幣, 原币, 現地, 현지
            """,
        [ColumnRole.In] = """
            credit, credit amount, credits, paid in, money in, deposit, deposits, haben, gutschrift, eingang, crédit, abono, abonos
            ingresos, haber, accrediti, avere, entrate, inn på konto, inn, insättning, insättningar, uznania, kredit, in, receipts, credito
            crédito, inflow, income, received, einnahme*, einzahlung*, gutschriften, entrada*, bij, indsat, příjem, wpływy, jóváírás
            kreditas, kredīts, kreedit, alacak, приход, поступлен*, зачислен*, кредит, надходження, 收入, 存入, 贷方, 貸方, 入金, 預入
            預り, 預かり, 입금, 맡기신
            """,
        [ColumnRole.Out] = """
            debit, debit amount, debits, paid out, money out, withdrawal, withdrawals, soll, lastschrift, belastung, ausgang, débit, cargo
            cargos, gastos, debe, addebiti, dare, uscite, ut fra konto, ut, uttag, obciążenia, debet, out, payments, debito, débito, outflow
            expense, expenses, spent, ausgabe*, auszahlung*, belastungen, saída*, af, hævet, výdaj, wydatki, terhelés, debetas, debets
            deebet, borç, расход, разход, списан*, дебет, дебит, витрати, 支出, 提款, 借方, 出金, 引出, 支払, 출금, 찾으신
            """,
        [ColumnRole.Direction] = """
            direction, debit credit, credit debit, dr cr, cr dr, d c, c d, d k, k d, soll haben, s h, af bij, in out, sens, indicator, sign
            richtung, 收 支, 收支, 借贷, 借貸, 入出金, 입출금, 구분, type, transaction type, typ, tipo, art, тип, tipas, veids, tüüp, 区分
            """,
        [ColumnRole.Fee] = """
            fee, fees, gebühr, gebühren, frais, commission, provision, comisión, commissione, avgift, gebyr, opłata, poplatek, entgelt
            tarifa, tariffa, prowizja, díj, комиссия, комісія, komisinis, komisyon, 手续费, 手續費, 服务费, 手数料, 수수료
            """,
        [ColumnRole.Tax] = """
            tax, vat, gst, hst, mwst, mw st, ust, u st, steuer, umsatzsteuer, mehrwertsteuer, vorsteuer, tva, iva, btw, moms, mva, alv, dph
            pvm, pvn, áfa, kdv, ндс, пдв, 税额, 稅額, 消費税, 부가세
            """,
        [ColumnRole.Net] = "net, netto, net amount, neto, líquido, nettó, nettobetrag, нетто, 净额, 淨額, 純額",
        [ColumnRole.Balance] = """
            balance, running balance, account balance, saldo, kontostand, solde, stan konta, saldo po operacji, zůstatek, zustatek, egyenleg
            остаток, bakiye, closing balance, saldo dopo, balance after transaction, bal, zostatok, sold, stanje, likutis, atlikums, jääk
            баланс, залишок, υπόλοιπο, 余额, 餘額, 結餘, 残高, 잔액
            """,
        [ColumnRole.Currency] = """
            currency, währung, waehrung, devise, moneda, divisa, valuta, waluta, měna, mena, ccy, valuutta, currency code, mata uang, валюта
            moeda, munt, valiuta, valūta, valuuta, pénznem, devizanem, para birimi, commodity, asset, coin, 币种, 幣別, 货币, 通貨, 통화
            """,
        [ColumnRole.Status] = """
            status, state, statut, état, estado, stato, tila, stav, situação, estatus, zustand, buchungsstatus, állapot, státusz, durum
            būsena, statuss, staatus, olek, stare, статус, состояние, стан, result, 状态, 狀態, 状態, 状況, ステータス, 상태
            """,
        [ColumnRole.Id] = """
            transaction id, balance transaction id, transactionid, txn id, txid, trans id, fitid, unique id, transaktions id, id
            transaktionscode, transaktionsnummer, archivierungskennung, arkivointitunnus, id pohybu, id transakce, identificador
            transactie id, id transazione, id de transacción, 交易单号, 交易号, 交易订单号, 交易流水号, 取引番号, 거래번호
            """,
        [ColumnRole.Reference] = """
            reference number, bank reference, transaction reference, reference, ref, referenz, référence, referencia, riferimento, referens
            referencja, numer referencyjny, id
            """,
        [ColumnRole.Number] = """
            number, no, nr, num, id, code, order, invoice, cheque, check, card, account, iban, phone, zip, mcc, item, row, line, rate
            quantity, qty, points, nummer, konto, kurs, numéro, número, numero, numer, číslo, номер, код, курс, 单号, 編號, 编号, 序号, 番号
            번호, chq, chèque, scheck*, serial, sequence, volgnr, blz, sku
            """,
        [ColumnRole.Measure] = """
            rate, rates, exchangerate, fxrate, kurs, wechselkurs, umrechnungskurs, devisenkurs, valutakurs, växelkurs, zinssatz, steuersatz
            koers, wisselkoers, taux, cours, cambio, câmbio, cotação, tasso, kurz, kurssi, kursas, árfolyam, курс, ставка, percent*, pct
            prozent*, quantity, qty, count, units, shares, anzahl, menge, stück*, aantal, antal, quantité, quantità, quantidade, ilość
            počet, количество, points, miles, punkte, баллы, бонусы, unit price, per unit, latitude, longitude, uhrzeit, 汇率, 匯率, 利率, 数量
            數量, レート, 환율, 수량
            """,
        [ColumnRole.Extra] = """
            refund*, chargeback*, disputed, discount*, rebate*, tip, tips, gratuity, surcharge*, markup, withheld, withholding, adjustment*
            deduction*, erstatt*, rückerstatt*, rabatt*, skonto, trinkgeld, rembours*, pourboire, reembols*, descuento*, desconto*, propina
            rimbors*, korting, zwrot*, возврат*, скидка, 退款, 返金, 환불
            """,
        [ColumnRole.Funding] = """
            funding source, funded by, payment source, source of funds, paid with, paid from, payment method, zahlungsquelle, 支付方式
            付款方式
            """,
        [ColumnRole.Text] = """
            description, text, details, payee, name, merchant, counterparty, counter party, narrative, narration, particulars, remarks, shop
            beneficiary, purpose, verwendungszweck, buchungstext, beschreibung, empfänger, zahlungsempfänger, beguenstigter, begünstigter
            auftraggeber, libellé, concepto, descripción, descrição, histórico, descrizione, causale, omschrijving, naam, mededelingen
            beskrivning, beskrivelse, tekst, selitys, viesti, opis, tytuł, kontrahent, popis, zpráva, közlemény, paskirtis, gavėjas
            paaiškinimai, apraksts, selgitus, açıklama, uraian, keterangan, описание, назначение, получатель, опис, призначення, 说明, 說明
            摘要, 交易对方, 商品, 内容, 內容, 店名, 적요, 내용, 가맹점
            """,
        [ColumnRole.Category] = """
            categor*, subcategor*, catégorie, kategor*, kategór*, unterkategorie, tag, tags, label, labels, note, notes, notiz, comment*
            kommentar, flag, budget, cleared, reconcil*, категор*, 分类, 分類, 类别, カテゴリ, 분류, 카테고리
            """,
        [ColumnRole.OwnAccount] = """
            auftragskonto, iban auftragskonto, own account, my account, our account, eigenes konto, referenzkonto, eigen rekening
            """,
        [ColumnRole.Account] = """
            full account name, account name, account, ledger account, gl account, g l account, nominal account, account number, account no
            account code, account id, konto, kontoname, sachkonto, compte, compte num, cuenta, conta, conto, rekening, grootboekrekening
            tili, účet, sąskaita, konts, счет, счёт, рахунок, wallet, 账户, 帳戶, 科目, 勘定科目, 口座, 계좌, 계정과목
            """,
        [ColumnRole.DebitAccount] = """
            debit account, account debit, dr account, sollkonto, soll konto, konto soll, compte débit, счет дт, 借方科目, 借方勘定科目
            """,
        [ColumnRole.CreditAccount] = """
            credit account, account credit, cr account, habenkonto, haben konto, konto haben, compte crédit, счет кт, 貸方科目, 贷方科目
            貸方勘定科目
            """,
        [ColumnRole.Entry] = """
            journal number, journal no, journal id, txnidx, transaction id, trans, transaction, entry, journal, voucher, beleg, belegnummer
            belegnr, buchungsnummer, ecriture num, pièce, asiento, verifikation, bilag, num, number, no, id, reference, 凭证, 伝票, 전표
            """,
    }.ToDictionary(role => role.Key, role => new Phrases(role.Value));

    // "Amount after fees" is not a fee.
    private static readonly Phrases AroundFees = new("""
        after fee*, before fee*, net of, incl, including, inclusive, excl, excluding, with fee*, without fee*, less fee*, plus fee*
        after commission, before commission, nach gebühr*, vor gebühr*, nach abzug, inkl, exkl, abzgl, ohne, après frais, hors frais
        """);

    private static readonly Phrases PostingDays = new("""
        post date, posted, posting, booking date, booked, clearing date, cleared date, date processed, processed date, completed date
        buchungstag, buchungsdatum, buchung, bokföringsdag, bokföringsdatum, reskontradatum, bogføringsdato, bokført, kirjauspäivä
        boekdatum, zaúčtování, księgowania, data contabile, fecha contable, comptabilisation, könyvelés, 记账日, 入账日, 入帳日
        """);

    private static readonly Phrases Cheques = new("cheque, check, chq, chèque, scheck*, slip, serial, invoice, end to end");

    private static readonly Phrases Holdings = new("""
        source account, bank account, sub account, subaccount, account nickname, account type, account iban, account label, card account
        iban bban, kontobezeichnung, unterkonto, numéro de compte, número de cuenta, számlaszám
        """);

    private static readonly Phrases OtherSubjects = new("""
        trace, dispute, shipping, shipment, fulfillment, fulfilment, delivery, avs, cvv, cvc, 3ds, 3d secure, kyc, verification, receipt
        sync, export, email, versand, lieferung, livraison, spedizione, envío, доставки
        """);

    private static readonly Phrases MinorUnits = new("cents, cent, minor, pence, pennies, centimes, centavos, centesimi");

    private readonly string _words;
    private readonly Dictionary<ColumnRole, int?> _ranks;

    public ColumnName(string name)
    {
        _words = Phrases.WordsOf(name);
        _ranks = Names.ToDictionary(role => role.Key, role => role.Value.RankOf(_words));
        if (Is(ColumnRole.Fee) && AroundFees.LongestIn(_words) > 0 && !Is(ColumnRole.Tax))
        {
            _ranks[ColumnRole.Fee] = null;
        }

        // "Amount at daily rate" and "VAT 19%" are money, and "Fee %" is not.
        var isShare = name.Contains('%', StringComparison.Ordinal) && !name.Any(char.IsDigit);
        if (Words.Contains("amount"))
        {
            _ranks[ColumnRole.Measure] = null;
        }
        else if (isShare)
        {
            _ranks[ColumnRole.Measure] = 0;
        }
    }

    /// <summary>The words of the name.</summary>
    public IReadOnlyList<string> Words => _words.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>True if the name has a word of any role.</summary>
    public bool IsKnown => _ranks.Values.Any(rank => rank is not null);

    /// <summary>True if the name may mean the balance after a line, and not that before it, or one of points.</summary>
    public bool IsBalanceAfter => Is(ColumnRole.Balance) && !Is(ColumnRole.Measure) && !Is(ColumnRole.Id)
        && !Words.Any(word => word is "before" or "start" or "starting") && SummaryWords.Of([_words]) != Summary.Opening;

    /// <summary>True if a date under this name is the day on which the bank changed the balance.</summary>
    public bool IsPostingDay => PostingDays.LongestIn(_words) > 0;

    /// <summary>True if the name promises the reference of a payment, or the number of a cheque or an invoice.</summary>
    public bool IsReference => (Is(ColumnRole.Reference) || Cheques.LongestIn(_words) > 0) && !Is(ColumnRole.Amount);

    /// <summary>True if the name is one of those by which exports tell several of their owner's accounts apart.</summary>
    public bool MayBeOwnAccount => Holdings.Has(_words)
        || (Words is [_, _, .., "name" or "number" or "no" or "id"] && Holdings.Has(_words[.._words.LastIndexOf(' ')]));

    /// <summary>True for the status of something else than the line, such as its shipment or its payout's trace number.</summary>
    public bool IsOtherStatus => Is(ColumnRole.Status) && OtherSubjects.LongestIn(_words) > 0;

    /// <summary>True if the name says that amounts are in minor units.</summary>
    public bool IsInMinorUnits => MinorUnits.LongestIn(_words) > 0 && !Words.Contains("per");

    /// <summary>True if numbers under this name only describe a line's money: a balance, a rate, a tax or a foreign amount.</summary>
    public bool IsBesideTheMoney => Is(ColumnRole.Balance) || Is(ColumnRole.Measure) || Is(ColumnRole.Tax) || Is(ColumnRole.Foreign);

    /// <summary>True if the name speaks of a fee, a tax, or other money that comes with an amount.</summary>
    public bool IsOfCharge => Is(ColumnRole.Fee) || Is(ColumnRole.Tax) || Is(ColumnRole.Extra);

    /// <summary>True if the name speaks of a total.</summary>
    public bool IsTotal => SummaryWords.IsTotal([_words]) && !Is(ColumnRole.Balance);

    /// <summary>True if the name may indicate this role.</summary>
    public bool Is(ColumnRole role) => _ranks[role] is not null;

    /// <summary>True if the name indicates this role and nothing else.</summary>
    public bool IsWholly(ColumnRole role) => Names[role].Has(_words);

    /// <summary>How well the name fits: 0 best, the largest number for not at all.</summary>
    public int RankAs(ColumnRole role) => _ranks[role] ?? int.MaxValue;
}
