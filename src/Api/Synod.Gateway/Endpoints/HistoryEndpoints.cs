using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>An account's balance over time (docs/reference/api/reports.md).</summary>
internal static class HistoryEndpoints
{
    public static void Map(IEndpointRouteBuilder routes) =>
        routes.MapGet("/v1/ledgers/{ledger}/accounts/{id}/history", ReadAsync).Produces<HistoryPage>().Document(new()
        {
            Id = "GetBalanceHistory",
            ChecksCaller = true,
            Tag = AccountEndpoints.Tag,
            Summary = "Shows an account's balance after each day or month with postings, newest first",
            OtherType = Answers.CsvType,
            Query = [QueryDoc.By, QueryDoc.Period, QueryDoc.DatesFrom, QueryDoc.DatesBefore, QueryDoc.Limit, QueryDoc.Cursor],
            Problems = [ProblemType.LedgerNotFound, ProblemType.AccountNotFound],
        });

    private static async Task<IResult> ReadAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var account = call.Path.Account(id);
        var query = call.Query;
        call.Caller.RequireFor([account.Value], Right.Read, name);
        var calendar = await call.RunAsync(new ReadCalendar(name));
        call.Dates.Know(calendar);
        var cursors = query.CursorsOf(name, await call.ReadStampAsync(name), $"history {account}");
        var place = query.After(cursors, CursorContent.StatementPositionOf);
        var read = new ReadBalanceHistory(
            account, query.IsByMonth(), query.EffectiveDates(call.Dates), query.Limit(), calendar.TimeZone, place?.Position, place?.Height);
        var history = await call.RunOnAccountAsync<BalanceHistory>(name, account, read);
        var next = history.Next is { } before ? cursors.Write(before, history.Height) : null;
        return Answers.PrefersCsv(call.Http)
            ? Answers.Csv(call.Http, CsvTables.History(history.Account), history.Steps, next)
            : Answers.Json(new HistoryPage(account, history.Account.Asset, [.. ResponseMapper.StepsOf(history)], next));
    }
}
