namespace Synod.Import;

/// <summary>The meaning of a line's status.</summary>
internal enum LineStatus
{
    Unknown,
    Booked,

    /// <summary>It failed, is still under way, or only informs.</summary>
    NotBooked,

    /// <summary>It was taken back. The file may have the reversal as a line of its own.</summary>
    Reversed,
}

/// <summary>The words by which banks say whether a line happened.</summary>
internal static class StatusWords
{
    private static readonly Phrases Booked = new("""
        ok, book, booked, complete*, posted, settled, success*, succeeded, paid, done, cleared, uncleared, reconciled, executed, processed
        approved, confirmed, accepted, captured, available, finished, received, sent, gebucht, abgeschlossen, ausgeführt, erfolgreich
        abgerechnet, bezahlt, terminé*, effectué*, exécuté*, validé*, comptabilisé*, réussi*, payé*, completad*, realizad*, aprobad*
        exitos*, liquidad*, contabiliza*, concluíd*, aprovad*, efetivad*, pago, pagad*, completat*, eseguit*, contabilizzat*, voltooid
        geboekt, uitgevoerd, geslaagd, bokförd*, genomförd*, utförd*, slutförd*, bogført, bokført, gennemført, udført, utført, toteutunut
        kirjattu, zaksięgowan*, zrealizowan*, zakończon*, wykonan*, proveden*, zaúčtován*, dokončen*, teljesült, könyvelt, sikeres
        įvykdyt*, atlikt*, izpildīt*, teostatud, tamamlandı, başarılı, berhasil, выполнен*, исполнен*, проведен*, успешн*, завершен*
        виконан*, успішн*, 成功, 完成, 已入账, 已入帳, 已收钱, 已存入, 已转账, 已到账, 退款成功, 完了, 確定, 완료, 정상, 승인, 성공
        """);

    private static readonly Phrases NotBooked = new("""
        pending, pdng, info, futr, memo, fail*, declin*, denied, reject*, refused, error, expired, unsuccessful, incomplete, unpaid
        unconfirmed, unposted, unsettled, processing, in progress, in process, awaiting, waiting, scheduled, planned, draft, hold, held
        authorised, authorized, authorisation, authorization, reserved, blocked, deleted, informational, insufficient funds, vorgemerkt
        ausstehend, offen, in bearbeitung, abgelehnt, fehlgeschlagen, abgebrochen, geplant, en attente, en cours, à venir, refusé*, rejeté*
        échoué*, échec, pendiente, en proceso, rechazad*, denegad*, fallid*, retenid*, pendente, recusad*, negad*, rejeitad*, falh*
        in sospeso, in attesa, in corso, rifiutat*, negat*, fallit*, in behandeling, in afwachting, gereserveerd, geweigerd, afgewezen
        mislukt, reserverad*, reserverat, väntande, preliminär*, nekad*, misslyck*, avvisad*, reserveret, reservert, afventer, venter
        afvist, avvist, varaus, katevaraus, odottaa, hylätty, epäonnistu*, oczekując*, blokada, odrzucon*, nieudan*, w trakcie, w toku
        niezrealizowan*, čekající, blokace, zamítnut*, odmítnut*, neproveden*, neúspěšn*, függőben, elutasít*, sikertelen, laukiama
        rezervuot*, atmest*, nepavyk*, neįvykdyt*, rezervēt*, noraidīt*, ootel, broneeritud, tagasi lükatud, în așteptare, respins*, eșuat*
        beklemede, bekliyor, reddedildi, başarısız, gagal, tertunda, ditolak, отклон*, отказ*, ошибка, ожида*, в обработке, неуспешн*
        заблокирован*, відхилен*, очіку*, в обробці, помилка, 失败, 失敗, 交易关闭, 已关闭, 处理中, 處理中, 等待, 待付款, 待处理, 待處理
        拒绝, 拒絕, 未入账, 保留, 処理中, 拒否, エラー, 실패, 거절, 대기, 처리중, 보류
        """);

    private static readonly Phrases Reversed = new("""
        revers*, revert*, refund*, cancel*, void*, returned, chargeback, charged back, storn*, rückbuchung, zurückgebucht, rückerstatt*
        erstatt*, rückzahlung, rücklastschrift, annul*, rembours*, anulad*, reembols*, devuelt*, devolución, estorn*, devolvid*, rimbors*
        geannuleerd, terugbetaald, teruggeboekt, makulerad*, återbetal*, avbruten, peruttu, peruutettu, anulowan*, zwrot, zwrócon*, cofnięt*
        zrušen*, vrácen*, visszavon*, atšaukt*, grąžint*, atcelt*, tühistatud, iptal, iade, dibatalkan, отмен*, возврат*, скасован*
        повернен*, 全额退款, 撤销, 撤銷, 冲正, 沖正, 取消, キャンセル, 返金, 취소, 환불
        """);

    // A partial refund leaves an amount that the status does not give.
    private static readonly Phrases Partly = new("partial*, partly, teilweise, partiel*, parcial*, parzial*, частичн*, 部分, 一部, 부분");

    private static readonly HashSet<string> Negations = ["not", "nicht", "non", "no", "não", "niet", "ej", "ikke", "ei", "nie", "не"];

    /// <summary>Reads a status. In <c>Refund failed</c> and <c>Payment completed, then reversed</c> the worse word counts.</summary>
    public static LineStatus Of(string status)
    {
        var words = Phrases.WordsOf(status);
        var booked = Booked.LongestIn(words);
        var notBooked = NotBooked.LongestIn(words);
        var reversed = Reversed.LongestIn(words);
        var isNegated = words.Split(' ').Any(Negations.Contains) || words.AsSpan().ContainsAny("未不미");
        return words.Length == 0 || (Booked.Has(words) && !isNegated) ? LineStatus.Booked
            : Partly.LongestIn(words) > 0 ? LineStatus.Unknown
            : notBooked > 0 ? LineStatus.NotBooked
            : reversed > 0 ? isNegated ? LineStatus.Unknown : LineStatus.Reversed
            : booked > 0 ? isNegated ? LineStatus.NotBooked : LineStatus.Booked
            : LineStatus.Unknown;
    }

    /// <summary>True if a text is nothing but a word for a line that did not happen.</summary>
    public static bool IsNotBooked(string text) =>
        Phrases.WordsOf(text) is var words && NotBooked.LongestIn(words) > 0 && (NotBooked.Has(words) || !words.Contains(' '));

    /// <summary>True if a text mentions a reversal or a refund.</summary>
    public static bool MentionsReversal(string text) => Reversed.LongestIn(Phrases.WordsOf(text)) > 0;
}
