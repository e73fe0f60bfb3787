using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Transactions: submit, read, receipts (docs/reference/api/transactions.md).</summary>
internal static class TransactionEndpoints
{
    public const string Tag = "Transactions";

    /// <summary>The route at which transactions are submitted and listed.</summary>
    public const string Route = "/v1/ledgers/{ledger}/transactions";

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPost(Route, SubmitAsync)
            .Produces<TransactionDetails>(201).Produces<TransactionDetails>().Produces<ResultsBody>(207).Document(new()
            {
                Id = "SubmitTransactions",
                Right = Right.Write,
                ChecksCaller = true,
                Tag = Tag,
                Summary = "Submits a transaction, or many independent ones",
                Description = "For one object, the response is the transaction. For an array or NDJSON, it has a result for each item, in "
                    + "order: 201 if all are new, 200 if some were retries, else 207. Large volumes can use the binary format "
                    + "(docs/reference/formats.md). The response is JSON unless Accept asks for that format.",
                Body = ("TransactionRequest", () => TransactionReader.Body),
                TakesMany = true,
                TakesBulk = true,
                TakesKey = true,
                Problems =
                [
                    ProblemType.LedgerNotFound, ProblemType.TransactionConflict, ProblemType.UnknownAccount,
                    ProblemType.AssetMismatch, ProblemType.InsufficientFunds, ProblemType.DebitLimitExceeded, ProblemType.Overflow,
                    ProblemType.NothingToMove, ProblemType.FormulasApart, ProblemType.AccountFrozen, ProblemType.AccountClosed,
                    ProblemType.EffectiveInFuture, ProblemType.PeriodClosed, ProblemType.OutOfBounds, ProblemType.AgainstChart,
                    ProblemType.ShardFull, ProblemType.LedgerConflict, ProblemType.Undecided, ProblemType.OutcomeUnknown,
                    ProblemType.AgainstGrant, ProblemType.LimitReached, ProblemType.UpgradeIncomplete, ProblemType.AmbiguousRequest,
                    ProblemType.TransactionNotFound, ProblemType.NotPending, ProblemType.AlreadyPosted, ProblemType.AlreadyVoided,
                    ProblemType.AlreadyExpired, ProblemType.AlreadyReplaced, ProblemType.NotReplaceable, ProblemType.RemainingChanged,
                ],
            });
        routes.MapGet(Route, ListAsync).Produces<TransactionPage>().Document(new()
        {
            Id = "GetTransactions",
            Tag = Tag,
            Summary = "Lists transactions, newest first",
            Description = "Transactions that match all filters. Account, asset and amounts must match a single transfer. "
                + "A page may be short or empty: continue until next is null.",
            OtherType = Answers.CsvType,
            Query =
            [
                .. QueryDoc.Transactions, QueryDoc.TransactionOrder, QueryDoc.Period, QueryDoc.DatesFrom, QueryDoc.DatesBefore,
                QueryDoc.Limit, QueryDoc.Cursor,
            ],
            Problems = [ProblemType.LedgerNotFound],
        });
        routes.MapGet("/v1/ledgers/{ledger}/transactions/{id}", FindAsync).Produces<TransactionDetails>().Document(new()
        {
            Id = "GetTransaction",
            Tag = Tag,
            Summary = "Shows a transaction",
            HasETag = true,
            Query = [QueryDoc.Consistency],
            Problems = [ProblemType.LedgerNotFound, ProblemType.TransactionNotFound],
        });
        routes.MapGet("/v1/ledgers/{ledger}/transactions/{id}/author", AuthorAsync).Produces<AuthorDetails>().Document(new()
        {
            Id = "GetAuthor",
            Tag = Tag,
            Summary = "Shows whose key or token submitted a transaction",
            Problems = [ProblemType.LedgerNotFound, ProblemType.TransactionNotFound],
        });
        routes.MapGet("/v1/ledgers/{ledger}/transactions/{id}/receipt", ReceiptAsync)
            .Produces<string>(200, "text/plain").Document(new()
            {
                Id = "GetReceipt",
                Tag = Tag,
                Summary = "Shows a transaction's receipt, which anyone can verify offline",
                Description = "A C2SP tlog-proof: the entry, its inclusion proof and a signed checkpoint. A cross-shard transaction has "
                    + "several in sequence: the decision, then the prepared leg of every other shard. "
                    + "With of=metadata, the metadata updates come first, newest first.",
                Query = [QueryDoc.Of, QueryDoc.Witnessed],
                Problems = [ProblemType.LedgerNotFound, ProblemType.TransactionNotFound],
            });
    }

    /// <summary>The answer to a command about one transaction.</summary>
    public static ValueTask<IResult> AnswerAsync(GatewayCall call, LedgerName ledger, TransactionId id, CommandResult result) =>
        AnswerAsync(call.Http, call.Caller, ledger, id, result);

    /// <inheritdoc cref="AnswerAsync(GatewayCall, LedgerName, TransactionId, CommandResult)"/>
    public static ValueTask<IResult> AnswerAsync(
        HttpContext httpContext, Caller caller, LedgerName ledger, TransactionId id, CommandResult result)
    {
        if (result is not CommandResult.Done done)
        {
            return new ValueTask<IResult>(new ProblemAnswer(ProblemMapper.ProblemOf(result)!));
        }

        if (FreshTransaction.Find(done) is { } fresh)
        {
            return new ValueTask<IResult>(Written(httpContext, caller, ledger, done, fresh));
        }

        return ReadBackAsync(httpContext, caller, ledger, id, done);
    }

    // For batches, and payments that FastPath does not take. It writes the answer itself, since binding would cost as much as the work.
    private static async Task SubmitAsync(string ledger, HttpContext httpContext) =>
        await (await SubmitBodyAsync(ledger, new GatewayCall(httpContext))).ExecuteAsync(httpContext);

    // A method of its own, so that the commands are garbage while a slow client reads the answer.
    private static async ValueTask<IResult> SubmitBodyAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var key = HeaderInput.ReadKey(call.Http, call.Errors);
        var submission = await call.ReadSubmissionAsync(new TransactionReader(key, call.Dates));
        if (submission.Shape != SubmissionShape.One)
        {
            CheckNoKey(call, key);
        }

        var transactions = submission.Commands;
        call.Caller.Require(name, transactions);
        var request = new SubmitCommands(SubmitCommands.TransactionsKind, name, transactions)
        {
            IsReadBack = submission.Shape == SubmissionShape.One,
        };
        var results = transactions.Count == 0 ? [] : await call.RunAsync(request);
        results = call.Caller.WithoutTerms(name, transactions, results);
        if (submission.Shape == SubmissionShape.One)
        {
            return await AnswerAsync(call, name, transactions[0].Id, results[0]);
        }

        return HeaderInput.Prefers(call.Http.Request, BulkResults.MediaType)
            ? new BulkAnswer<SubmitTransaction>(submission, results)
            : new BatchAnswer<SubmitTransaction>(submission, results);
    }

    private static async ValueTask<IResult> ReadBackAsync(
        HttpContext httpContext, Caller caller, LedgerName ledger, TransactionId id, CommandResult.Done done) =>
        Written(httpContext, caller, ledger, done, await new GatewayCall(httpContext).ReadBackAsync(ledger, id, done));

    private static IResult Written(HttpContext httpContext, Caller caller, LedgerName ledger, CommandResult.Done done, TransactionView view)
    {
        // The result of a void is at the entry that ends the transaction.
        var isOfCreation = done.Place.Index == view.CreatedIn.Index;
        if (isOfCreation && ReleasedRetries.RefusalOf(view) is { } released)
        {
            return new ProblemAnswer(ProblemMapper.ProblemOf(released));
        }

        var body = ResponseMapper.Of(view);
        if (!caller.May(Right.Read, ledger))
        {
            var dropped = caller.OnlyReadable(ledger, view.DroppedAccounts);
            var resolution = body.Resolution is { } ended ? ended with { GrantChanges = null, DroppedAccounts = dropped } : null;
            body = body with { Assets = null, Balances = null, GrantChanges = null, Resolution = resolution };

            // Only the first version of the metadata is the caller's own.
            if (body.Revision != 0)
            {
                body = body with { Metadata = null, MetadataSalt = null };
            }
        }

        return Answers.Written(httpContext, done, body, $"/v1/ledgers/{ledger}/transactions/{Answers.Segment(body.Id.Value)}");
    }

    private static async Task<IResult> ListAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var query = call.Query;
        var cursors = query.CursorsOf(name, await call.ReadStampAsync(name), "transactions");
        var filter = query.Transactions(call.Dates);
        if (await call.LearnCalendarAsync())
        {
            filter = query.Transactions(call.Dates);
        }

        var start = query.After(cursors, CursorContent.ChainPageStartOf);
        filter = filter with { Heights = start?.Heights };
        var list = await call.RunInTurnAsync(
            name, new ListTransactions(filter, start?.After, query.Limit(), query.PartOf(), query.PostedAmounts()));
        var next = list.Next is { } last ? cursors.Write(last, list.Heights) : null;
        return Answers.PrefersCsv(call.Http)
            ? Answers.Csv(
                call.Http, CsvTables.Transactions(await call.RunAsync(new ReadCalendar(name))), CsvTables.RowsOf(list.Transactions), next)
            : Answers.Json(new TransactionPage([.. list.Transactions.Select(ResponseMapper.Of)], next));
    }

    private static async Task<IResult> FindAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var transaction = call.Path.Transaction(id);
        if (await call.RunAsync(name, new FindTransaction(transaction, call.Query.Consistency())) is { } view)
        {
            return Answers.IfKnown(call.Http, view.Seen) ?? Answers.Json(ResponseMapper.Of(view));
        }

        return new ProblemAnswer(NotFoundProblems.Transaction(name, transaction));
    }

    private static async Task<IResult> AuthorAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var transaction = call.Path.Transaction(id);
        if (await call.RunAsync(name, new FindTransaction(transaction)) is not { } view)
        {
            return new ProblemAnswer(NotFoundProblems.Transaction(name, transaction));
        }

        var place = view.CreatedIn;
        var bytes = await call.RunInTurnAsync(name, new FindBlock(place.Shard, place.Height))
            ?? throw new UnavailableException(UnavailableReason.Starting, "The shard has moved, and is catching up. Try again.");
        var block = BlockCodec.Decode(bytes);
        var keys = call.Http.RequestServices.GetRequiredService<AccessControl>().Keys;
        return Answers.Json(ResponseMapper.Of(block.AuthorOf(place.Index), keys));
    }

    private static async Task<IResult> ReceiptAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var transaction = call.Path.Transaction(id);
        var isWitnessed = call.Query.IsWitnessed();
        var receipt = await call.RunAsync(name, new FindReceipt(transaction, call.Query.ReceiptOf()))
            ?? throw new ProblemException(NotFoundProblems.Transaction(name, transaction));
        return WitnessedAnswer.If(isWitnessed, call, name, receipt);
    }

    private static void CheckNoKey(GatewayCall call, TransactionId? key)
    {
        if (key is not null)
        {
            call.Errors.AddAt(
                "header." + HeaderInput.IdempotencyKey,
                "The header Idempotency-Key is for a single transaction. In an array, give each transaction its own id.");
            call.Errors.ThrowIfAny();
        }
    }
}
