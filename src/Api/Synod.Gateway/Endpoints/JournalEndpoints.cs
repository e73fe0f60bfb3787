using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>The journal, for other accounting programs (docs/reference/api/reports.md).</summary>
internal static class JournalEndpoints
{
    public static void Map(IEndpointRouteBuilder routes) =>
        routes.MapGet("/v1/ledgers/{ledger}/journal", ReadAsync).Produces<JournalSlice>().Document(new()
        {
            Id = "GetJournal",
            Tag = TransactionEndpoints.Tag,
            Summary = "Lists the postings of a period, with two lines for each transfer",
            Description = "Oldest date first. The lines of a transaction are on one page. A page may be short or empty: "
                + "continue until next is null.",
            OtherType = Answers.CsvType,
            Query = [QueryDoc.Period, QueryDoc.DatesFrom, QueryDoc.DatesBefore, QueryDoc.JournalLimit, QueryDoc.Cursor],
            Problems = [ProblemType.LedgerNotFound],
        });

    private static async Task<IResult> ReadAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var query = call.Query;
        var cursors = query.CursorsOf(name, await call.ReadStampAsync(name), "journal");
        var read = new ReadJournal(query.EffectiveDates(call.Dates), After: null, query.Limit());
        if (query.After(cursors, CursorContent.ChainPageStartOf) is { } start)
        {
            read = read with { After = start.After, Heights = start.Heights };
        }

        // So far the dates were only validated. They are parsed again with the ledger's calendar, which says when a day begins.
        var calendar = await call.RunAsync(new ReadCalendar(name));
        call.Dates.Know(calendar);
        var page = await call.RunInTurnAsync(name, read with { Dates = query.EffectiveDates(call.Dates) });
        var next = page.Next is { } last ? cursors.Write(last, page.Heights) : null;
        return Answers.PrefersCsv(call.Http)
            ? Answers.Csv(call.Http, CsvTables.Journal(calendar), JournalRow.Of(page), next)
            : Answers.Json(new JournalSlice([.. ResponseMapper.LinesOf(page, calendar)], next));
    }
}
