using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Synod.Gateway;

/// <summary>A provable statement of any size, one file for each request (docs/reference/api/receipts.md).</summary>
internal static class StatementFileEndpoints
{
    /// <summary>The operation's id in the OpenAPI document.</summary>
    public const string Id = "GetStatementFile";

    public static void Map(IEndpointRouteBuilder routes) =>
        routes.MapGet("/v1/ledgers/{ledger}/accounts/{id}/statement/files", ProveAsync).Produces<string>(200, "text/plain").Document(new()
        {
            Id = Id,
            Writes = true,
            Tag = AccountEndpoints.Tag,
            Summary = "Proves all postings of a closed period, or between two stated balances, in a series of files",
            Description = "The first file, or the one that the cursor names. The header Link has the address of the next.",
            Query =
            [
                QueryDoc.Period, QueryDoc.DatesFrom, QueryDoc.DatesBefore, QueryDoc.From, QueryDoc.To, QueryDoc.Cursor, QueryDoc.Witnessed,
            ],
            Problems =
            [
                ProblemType.LedgerNotFound, ProblemType.AccountNotFound, ProblemType.NotFound, ProblemType.BooksOpen,
                ProblemType.OutcomeUnknown,
            ],
        });

    private static async Task<IResult> ProveAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var account = call.Path.Account(id);
        var isWitnessed = call.Query.IsWitnessed();
        var query = await ReadQueryAsync(call, name, account);
        var cursors = call.Query.CursorsOf(name, await call.ReadStampAsync(name), $"statement {account}");
        var place = call.Query.After(cursors, CursorContent.StatementPlaceOf);
        switch (await call.RunOnAccountAsync<StatementProof>(name, account, query with { Place = place }))
        {
            case StatementProof.File(var text, var next):
                Answers.LinkNext(call.Http, next is var (page, last) ? cursors.Write([page, last]) : null);
                return WitnessedAnswer.If(isWitnessed, call, name, text);
            case StatementProof.WrongInput(var input, var why):
                return new ProblemAnswer(Problem.Malformed([new InputError("query." + NameOf(input), why)]));
            case StatementProof.NotStated(var date):
                return Answers.NotFound(
                    ProblemType.NotFound,
                    $"The balance of '{account}' at {date} has not been proved yet. Request this statement once with write permission.");
            default:
                throw new UnreachableException();
        }
    }

    private static async Task<ProveStatement> ReadQueryAsync(GatewayCall call, LedgerName ledger, AccountId account)
    {
        var from = call.Query.Whole(QueryDoc.From.Name);
        var to = call.Query.Whole(QueryDoc.To.Name);
        var dates = call.Query.EffectiveDates(call.Dates);
        if (await call.LearnCalendarAsync())
        {
            dates = call.Query.EffectiveDates(call.Dates);
        }

        if (dates == default)
        {
            return new ProveRecordedStatement(account, from ?? 0, to);
        }

        if ((from ?? to) is not null)
        {
            call.Errors.AddAt("query", "Give either effective dates, or 'from' and 'to', but not both.");
        }

        if (dates is not { From: not null, Before: not null })
        {
            call.Errors.AddAt("query", "A statement of effective dates needs a period, or both effectiveFrom and effectiveBefore.");
        }

        // As in PUT …/proof/{month}, only a caller who may write has a closed balance recorded.
        return new ProvePeriodStatement(
            account, dates.From.GetValueOrDefault(), dates.Before.GetValueOrDefault(), call.Caller.May(Right.Write, ledger));
    }

    private static string NameOf(StatementInput input) => input switch
    {
        StatementInput.From => QueryDoc.From.Name,
        StatementInput.To => QueryDoc.To.Name,
        _ => QueryDoc.Cursor.Name,
    };
}
