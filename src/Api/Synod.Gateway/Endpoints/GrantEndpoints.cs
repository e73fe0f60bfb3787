using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Credits that expire: the list, and changes of an expiry (docs/reference/api/grants.md).</summary>
internal static class GrantEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/ledgers/{ledger}/grants", ListAsync).Produces<GrantPage>().Document(new()
        {
            Id = "GetGrants",
            ChecksCaller = true,
            Tag = TransactionEndpoints.Tag,
            Summary = "Lists the grants that have an amount left, by expiry and then by account",
            Description = "A page may be short or empty: continue until next is null.",
            OtherType = Answers.CsvType,
            Query = [QueryDoc.Prefix, QueryDoc.Asset, QueryDoc.ExpiresFrom, QueryDoc.ExpiresBefore, QueryDoc.Limit, QueryDoc.Cursor],
            Problems = [ProblemType.LedgerNotFound],
        });
        routes.MapPatch("/v1/ledgers/{ledger}/grants/{id}", ChangeAsync).Produces<GrantExpiryDetails>().Document(new()
        {
            Id = "ChangeGrant",
            Right = Right.Write,
            Tag = TransactionEndpoints.Tag,
            Summary = "Ends, shortens or extends the grants that a transaction gave",
            Description = "It changes all unexpired grants of the transaction, spent ones included. An expired grant never changes, so an "
                + "end is final. Otherwise the last change wins, so read the grant before you repeat a request whose outcome is unknown.",
            Body = ("GrantExpiryRequest", () => GrantInput.Change),
            Problems =
            [
                ProblemType.LedgerNotFound, ProblemType.TransactionNotFound, ProblemType.AgainstGrant, ProblemType.UpgradeIncomplete,
                ProblemType.OutcomeUnknown, ProblemType.AmbiguousRequest,
            ],
        });
    }

    private static async Task<IResult> ListAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var filter = call.Query.Grants(call.Dates);
        call.Caller.RequireFor([filter.Prefix + "*"], Right.Read, name);
        if (await call.LearnCalendarAsync())
        {
            filter = call.Query.Grants(call.Dates);
        }

        var cursors = call.Query.CursorsOf(name, await call.ReadStampAsync(name), "grants");
        var after = call.Query.After(cursors, CursorContent.GrantPlaceOf);
        var list = await call.RunInTurnAsync(name, new ListGrants(filter, after, call.Query.Limit()));
        var next = list.Next is { } last ? cursors.Write(last) : null;
        return Answers.PrefersCsv(call.Http)
            ? Answers.Csv(call.Http, CsvTables.Grants, list.Grants, next)
            : Answers.Json(new GrantPage([.. list.Grants.Select(ResponseMapper.Of)], next));
    }

    private static async Task<IResult> ChangeAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var transaction = call.Path.Transaction(id);
        var change = await call.ReadObjectAsync((ref json, errors) => GrantInput.Read(ref json, errors, call.Dates, transaction));
        return Answers.Json(await call.ChangeGrantAsync(name, change, call.Errors.TakeAmbiguity()));
    }
}
