using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Proofs of an account's balance and statement (docs/reference/api/accounts.md).</summary>
internal static class BalanceProofEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/ledgers/{ledger}/accounts/{id}/proof", ProveAsync).Produces<string>(200, "text/plain").Document(new()
        {
            Id = "GetBalanceProof",
            ChecksCaller = true,
            Writes = true,
            Tag = AccountEndpoints.Tag,
            Summary = "Proves an account's balance, for anyone to verify offline",
            Description = "The receipt of an entry that states the balance. A new entry is written unless one from today has this balance.",
            Query = [QueryDoc.Witnessed],
            Problems = [ProblemType.LedgerNotFound, ProblemType.AccountNotFound, ProblemType.NotYours],
        });
        MapMonths(routes);
        routes.MapGet("/v1/ledgers/{ledger}/accounts/{id}/receipt", ReceiptAsync).Produces<string>(200, "text/plain").Document(new()
        {
            Id = "GetAccountReceipt",
            ChecksCaller = true,
            Tag = AccountEndpoints.Tag,
            Summary = "Shows the receipt of an account's opening, which proves its asset",
            Query = [QueryDoc.Witnessed],
            Problems = [ProblemType.LedgerNotFound, ProblemType.AccountNotFound],
        });
        routes.MapGet("/v1/ledgers/{ledger}/accounts/{id}/statement", ProveStatementAsync)
            .Produces<string>(200, "text/plain").Document(new()
            {
                Id = "GetStatementProof",
                Writes = true,
                Tag = AccountEndpoints.Tag,
                Summary = "Proves an account's balance with its history, for anyone to verify offline",
                Description = "Receipts in sequence: of the starting point, of every posting, and of the balance.",
                Query = [QueryDoc.From, QueryDoc.Witnessed],
                Problems = [ProblemType.LedgerNotFound, ProblemType.AccountNotFound, ProblemType.NotYours],
            });
        StatementFileEndpoints.Map(routes);
        routes.MapGet("/v1/ledgers/{ledger}/accounts/{id}/stated-balances", ListAsync).Produces<StatedBalancePage>().Document(new()
        {
            Id = "GetStatedBalances",
            ChecksCaller = true,
            Tag = AccountEndpoints.Tag,
            Summary = "Lists the balances that were stated for proofs, newest first",
            Description = "A balance proof with history can begin at any of them.",
            Query = [QueryDoc.Limit, QueryDoc.Cursor],
            Problems = [ProblemType.LedgerNotFound, ProblemType.AccountNotFound],
        });
    }

    private static void MapMonths(IEndpointRouteBuilder routes)
    {
        const string Route = "/v1/ledgers/{ledger}/accounts/{id}/proof/{month}";
        routes.MapPut(Route, ProveMonthAsync).Produces<string>(201, "text/plain").Produces<string>(200, "text/plain").Document(new()
        {
            Id = "ProveClosedBalance",
            Right = Right.Write,
            Tag = AccountEndpoints.Tag,
            Summary = "Proves an account's balance at the end of a closed month, for anyone to verify offline",
            Description =
                "The receipt of an entry that states the balance. A new entry is written unless one exists under the current key.",
            Query = [QueryDoc.Witnessed],
            Problems = [ProblemType.LedgerNotFound, ProblemType.AccountNotFound, ProblemType.BooksOpen, ProblemType.OutcomeUnknown],
        });
        routes.MapGet(Route, ProveMonthAsync).Produces<string>(200, "text/plain").Document(new()
        {
            Id = "GetClosedBalanceProof",
            ChecksCaller = true,
            Tag = AccountEndpoints.Tag,
            Summary = "Shows the proof of an account's balance at the end of a closed month, if one was made",
            Query = [QueryDoc.Witnessed],
            Problems = [ProblemType.LedgerNotFound, ProblemType.AccountNotFound, ProblemType.NotFound, ProblemType.BooksOpen],
        });
    }

    private static async Task<IResult> ProveMonthAsync(string ledger, string id, string month, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var account = call.Path.Account(id);
        var request = call.Http.Request;
        call.Caller.RequireFor([account.Value], Right.Read, name);
        var isWitnessed = call.Query.IsWitnessed();
        var proof = await call.RunAsync(new ProveMonth(name, account, call.Path.Month(month), HttpMethods.IsPut(request.Method)));
        if (proof.IsNew)
        {
            call.Http.Response.Headers.Location = $"{request.PathBase}{request.Path}";
        }

        var status = proof.IsNew ? StatusCodes.Status201Created : StatusCodes.Status200OK;
        return WitnessedAnswer.If(isWitnessed, call, name, proof.Receipt, status);
    }

    private static async Task<IResult> ReceiptAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var account = call.Path.Account(id);
        var isWitnessed = call.Query.IsWitnessed();
        call.Caller.RequireFor([account.Value], Right.Read, name);
        return await call.RunAsync(name, new FindOpeningReceipt(account)) is { } receipt
            ? WitnessedAnswer.If(isWitnessed, call, name, receipt)
            : new ProblemAnswer(NotFoundProblems.Account(name, account));
    }

    private static Task<IResult> ProveAsync(string ledger, string id, GatewayCall call) => ProveFromAsync(ledger, id, null, call);

    private static Task<IResult> ProveStatementAsync(string ledger, string id, GatewayCall call) =>
        ProveFromAsync(ledger, id, call.Query.From(), call);

    private static async Task<IResult> ProveFromAsync(string ledger, string id, ulong? from, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var account = call.Path.Account(id);
        var isWitnessed = call.Query.IsWitnessed();
        call.Caller.RequireFor([account.Value], Right.Read, name);
        var proof = await call.RunOnAccountAsync<BalanceProof>(name, account, new ProveBalance(account, from));
        return proof.File is { } file
            ? WitnessedAnswer.If(isWitnessed, call, name, file)
            : new ProblemAnswer(Problem.Malformed([new InputError("query.from", proof.Problem!)]));
    }

    private static async Task<IResult> ListAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var account = call.Path.Account(id);
        call.Caller.RequireFor([account.Value], Right.Read, name);
        var cursors = call.Query.CursorsOf(name, await call.ReadStampAsync(name), account, ListOrders.NewestFirst);
        var read = new ListStatedBalances(account, call.Query.Place(cursors)?.Position, call.Query.Limit());
        var page = await call.RunOnAccountAsync<StatementPage>(name, account, read);
        return Answers.Json(
            new StatedBalancePage(account, page.Account.Asset, [.. ResponseMapper.StatedBalancesOf(page)], cursors.After(page)));
    }
}
