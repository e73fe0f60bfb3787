using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Accounts: open, change, read, statements (docs/reference/api/accounts.md).</summary>
internal static class AccountEndpoints
{
    public const string Tag = OperationDoc.Accounts;

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPost("/v1/ledgers/{ledger}/accounts", OpenAsync)
            .Produces<AccountDetails>(201).Produces<AccountDetails>().Produces<ResultsBody>(207).Document(new()
            {
                Id = "OpenAccounts",
                Right = Right.Manage,
                Tag = Tag,
                Summary = "Opens one or more accounts",
                Description = "For one object, the response is the account. For an array or NDJSON, it has a result for each item, in "
                    + "order: 201 if all are new, 200 if some were retries, else 207.",
                Body = ("AccountRequest", () => AccountInput.Opening),
                TakesMany = true,
                Problems =
                [
                    ProblemType.LedgerNotFound, ProblemType.AccountConflict, ProblemType.ShardFull, ProblemType.AgainstChart,
                    ProblemType.AmbiguousRequest, ProblemType.UpgradeIncomplete, ProblemType.OutcomeUnknown,
                ],
            });
        routes.MapGet("/v1/ledgers/{ledger}/accounts", ReadAsync).Produces<Client.AccountList>().Document(new()
        {
            Id = "GetAccounts",
            ChecksCaller = true,
            Tag = Tag,
            Summary = "Lists accounts, or shows several at one moment, now or before a date",
            Description = "With id: these accounts, in that order. Otherwise a page of accounts sorted by id. "
                + "A page may be short or empty: continue until next is null.",
            OtherAnswer = typeof(AccountPage),
            OtherType = Answers.CsvType,
            Query =
            [
                QueryDoc.Accounts, QueryDoc.EffectiveBefore, QueryDoc.Known, QueryDoc.Prefix, QueryDoc.Search, QueryDoc.Asset,
                QueryDoc.Limit, QueryDoc.Cursor, QueryDoc.Text, QueryDoc.AccountPair, QueryDoc.Match, QueryDoc.LimitUsedPercent,
            ],
            Problems =
            [
                ProblemType.LedgerNotFound, ProblemType.AccountNotFound, ProblemType.EffectiveInFuture, ProblemType.UpgradeIncomplete,
            ],
        });
        // The first sum is written just after it has filled the heap with a copy of all totals.
        GatewayJson.Load<BalanceList>();
        routes.MapGet("/v1/ledgers/{ledger}/balances", SumAsync).Produces<PeriodBalanceList>().Document(new()
        {
            Id = "GetBalances",
            ChecksCaller = true,
            Tag = Tag,
            Summary = "Adds up the posted totals of accounts",
            Description = "Grouped by asset, and with group by the leading parts of the ids. Each transaction counts on all shards or on "
                + "none. For a period, debits and credits are the turnover between an opening and a closing balance.",
            OtherType = Answers.CsvType,
            Query =
            [
                QueryDoc.Prefix, QueryDoc.Group, QueryDoc.Under, QueryDoc.AtTime, QueryDoc.Period, QueryDoc.DatesFrom, QueryDoc.DatesBefore,
                QueryDoc.Match,
            ],
            Problems = [ProblemType.LedgerNotFound, ProblemType.EffectiveInFuture],
        });
        routes.MapGet("/v1/ledgers/{ledger}/accounts/{id}", FindAsync).Produces<AccountDetails>().Document(new()
        {
            Id = "GetAccount",
            ChecksCaller = true,
            Tag = Tag,
            Summary = "Shows an account, now or at a past point",
            HasETag = true,
            Query = [QueryDoc.At, QueryDoc.Consistency],
            Problems = [ProblemType.LedgerNotFound, ProblemType.AccountNotFound],
        });
        routes.MapPatch("/v1/ledgers/{ledger}/accounts/{id}", ChangeAsync).Produces<AccountDetails>().Document(new()
        {
            Id = "ChangeAccount",
            Right = Right.Manage,
            Tag = Tag,
            Summary = "Changes an account's overdraft, status, debit limits or metadata",
            Body = ("AccountChangeRequest", () => AccountInput.Change),
            Problems =
            [
                ProblemType.LedgerNotFound, ProblemType.AccountNotFound, ProblemType.AccountChanged, ProblemType.AccountNotEmpty,
                ProblemType.ShardFull, ProblemType.AmbiguousRequest, ProblemType.UpgradeIncomplete, ProblemType.OutcomeUnknown,
            ],
        });
        routes.MapGet("/v1/ledgers/{ledger}/accounts/{id}/entries", StatementAsync).Produces<StatementSlice>().Document(new()
        {
            Id = "GetStatement",
            ChecksCaller = true,
            Tag = Tag,
            Summary = "Shows an account's statement",
            HasETag = true,
            OtherType = Answers.CsvType,
            Query =
            [
                QueryDoc.Order, QueryDoc.Period, QueryDoc.DatesFrom, QueryDoc.DatesBefore, QueryDoc.Limit, QueryDoc.Cursor,
                QueryDoc.Consistency,
            ],
            Problems = [ProblemType.LedgerNotFound, ProblemType.AccountNotFound],
        });
        BalanceProofEndpoints.Map(routes);
        HistoryEndpoints.Map(routes);
    }

    private static async Task<IResult> OpenAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var submission = await call.ReadSubmissionAsync(new AccountReader());
        var accounts = submission.Commands;
        ManagerRules.RequireForOpening(call.Caller, name, accounts);
        var results = accounts.Count == 0 ? [] : await call.RunAsync(new SubmitCommands("open-accounts", name, accounts));
        if (submission.Shape != SubmissionShape.One)
        {
            return new BatchAnswer<OpenAccount>(submission, results);
        }

        var id = accounts[0].Id;
        var opened = await call.ReadBackAsync(name, id, results[0]);
        return Answers.Written(call.Http, results[0], opened, $"/v1/ledgers/{name}/accounts/{Answers.Segment(id.Value)}");
    }

    private static Task<IResult> ReadAsync(string ledger, GatewayCall call) =>
        call.Query.ListsAccounts ? ListAsync(ledger, call) : ReadByIdAsync(ledger, call);

    private static async Task<IResult> ListAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var filter = call.Query.ListedAccounts();
        var match = call.Query.Match();
        call.Caller.RequireFor([IdPattern.Narrow(filter.Prefix, match) + "*"], Right.Read, name);
        var cursors = call.Query.CursorsOf(name, await call.ReadStampAsync(name), "accounts");
        var start = call.Query.After(cursors, CursorContent.AccountPageStartOf);
        var read = new ListAccounts(
            filter with { Heights = start?.Heights }, start?.After, call.Query.Limit(), match, call.Query.LimitUsedPercent());
        var list = await call.RunInTurnAsync(name, read);
        var next = list.Next is { } last ? cursors.Write(last, list.Heights) : null;
        return Answers.PrefersCsv(call.Http)
            ? Answers.Csv(call.Http, CsvTables.Accounts, list.Accounts, next)
            : Answers.Json(new AccountPage([.. list.Accounts.Select(ResponseMapper.Of)], next));
    }

    private static async Task<IResult> SumAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var filter = call.Query.Sums(call.Dates);
        var match = call.Query.Match();
        call.Caller.RequireFor([IdPattern.Narrow(filter.Prefix, match) + "*"], Right.Read, name);
        var read = new SumAccounts(await call.LearnCalendarAsync() ? call.Query.Sums(call.Dates) : filter, match);
        var sums = await (ScanTurns.AreFor(read) ? call.RunInTurnAsync(name, read) : call.RunAsync(name, read));
        if (sums.Count > SumAccounts.MaxSums)
        {
            call.Errors.AddAt(
                "query.group", $"The result has more than {SumAccounts.MaxSums} groups. Group by fewer parts, or use a longer prefix.");
            call.Errors.ThrowIfAny();
        }

        var isOfPeriod = filter.EffectiveFrom is not null;
        return Answers.PrefersCsv(call.Http) ? Answers.Csv(call.Http, isOfPeriod ? CsvTables.PeriodBalances : CsvTables.Balances, sums)
            : isOfPeriod ? Answers.Json(new PeriodBalanceList([.. sums.Select(ResponseMapper.OfPeriod)]))
            : Answers.Json(new BalanceList([.. sums.Select(ResponseMapper.Of)]));
    }

    private static async Task<IResult> ReadByIdAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var ids = call.Query.Accounts();
        call.Caller.RequireFor(ids.Select(id => id.Value), Right.Read, name);
        var past = call.Query.Past(name, call.Dates);
        if (await call.LearnCalendarAsync())
        {
            past = call.Query.Past(name, call.Dates);
        }

        var (views, list) = await ReadAccountsAsync(call, name, ids, past);
        var listed = views.Select(view => new ListedAccount(view.Seen.Shard, view.Account, view.Holds) { Legs = view.Legs });
        return Answers.PrefersCsv(call.Http) ? Answers.Csv(call.Http, CsvTables.Accounts, listed) : Answers.Json(list);
    }

    /// <summary>Reads accounts as of one moment. All must exist.</summary>
    private static async Task<(AccountView[] Views, Client.AccountList List)> ReadAccountsAsync(
        GatewayCall call, LedgerName ledger, IReadOnlyList<AccountId> ids, Past? past)
    {
        var knownText = call.Query.KnownAsGiven;
        var stamp = past is null ? default : await call.ReadStampAsync(ledger);
        if (knownText is not null)
        {
            KnownText.RequireOwn(ledger, stamp, knownText);
        }

        var read = past is null
            ? new PastAccounts(await call.RunAsync(ledger, new ReadAccounts(ids)), [])
            : await call.RunAsync(ledger, new ReadPast(ids, past));
        AccountView[] views =
            [.. read.Accounts.Select((view, i) => view ?? throw new ProblemException(NotFoundProblems.Account(ledger, ids[i])))];
        var known = past is null ? null : KnownText.Write(ledger, stamp, read.Known);
        return (views, new([.. views.Select(ResponseMapper.Of)]) { EffectiveBefore = past?.Before, Known = known });
    }

    private static async Task<IResult> FindAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var account = call.Path.Account(id);
        call.Caller.RequireFor([account.Value], Right.Read, name);
        var read = new FindAccount(account, call.Query.At(), call.Query.Consistency());
        if (await call.RunAsync(name, read) is { } view)
        {
            // Holds and reservations that other shards decide can change without a new block here, so the ETag does not cover them.
            var known = Answers.IfKnown(call.Http, view.Seen, view.DebitLimits.MinBy(limit => limit.ResetsAt.Microseconds)?.ResetsAt);
            return known is not null && view is { Holds: [], Legs: null } ? known : Answers.Json(ResponseMapper.Of(view));
        }

        return new ProblemAnswer(NotFoundProblems.Account(name, account, isPast: read.AsOf is not null));
    }

    private static async Task<IResult> ChangeAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var account = call.Path.Account(id);
        var command = await call.ReadObjectAsync((ref json, errors) => AccountInput.ReadChange(ref json, errors, account));
        var allowed = await ManagerRules.RequireForChangeAsync(call, name, command);
        var result = await call.SubmitAsync("change-account", name, allowed);
        return result is CommandResult.Refused { Why.Code: RefusalCode.AccountNotFound }
            ? new ProblemAnswer(NotFoundProblems.Account(name, account))
            : Answers.Json(await call.ReadBackAsync(name, account, result));
    }

    private static async Task<IResult> StatementAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var account = call.Path.Account(id);
        var query = call.Query;
        call.Caller.RequireFor([account.Value], Right.Read, name);
        var dates = query.EffectiveDates(call.Dates);
        if (await call.LearnCalendarAsync())
        {
            dates = query.EffectiveDates(call.Dates);
        }

        var order = query.Order(ListOrders.OfStatements, dates != default);
        var cursors = query.CursorsOf(name, await call.ReadStampAsync(name), account, order);
        var place = query.Place(cursors);
        var read = new ReadStatement(
            account, place?.Position, query.Limit(), order == ListOrders.OldestFirst, order == ListOrders.NewestDateFirst ? dates : null,
            query.Consistency(), place?.Height);
        var page = await call.RunOnAccountAsync<StatementPage>(name, account, read);
        if (!call.Caller.May(Right.Read, name))
        {
            var lines = page.Lines.Select(
                line => line with { OtherSide = [], DroppedAccounts = call.Caller.OnlyReadable(name, line.DroppedAccounts) });
            page = page with { Lines = [.. lines] };
        }

        var next = cursors.After(page);
        return Answers.PrefersCsv(call.Http)
            ? Answers.Csv(call.Http, CsvTables.Entries(page, await call.RunAsync(new ReadCalendar(name))), CsvTables.RowsOf(page), next)
            : Answers.IfKnown(call.Http, page.Seen)
            ?? Answers.Json(ResponseMapper.Of(page, next));
    }
}
