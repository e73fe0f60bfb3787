using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Ledgers: create, list, read, and the keys that sign them (docs/reference/api/ledgers.md).</summary>
internal static class LedgerEndpoints
{
    public const string Tag = "Ledgers";

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPut("/v1/ledgers/{ledger}", CreateAsync).Produces<LedgerSummary>(201).Produces<LedgerSummary>().Document(new()
        {
            Id = "CreateLedger",
            Tag = Tag,
            Summary = "Creates a ledger",
            Description = "A retry returns 200, and needs only the right to read the ledger. Default: one shard, in UTC. "
                + "With a member list, the server joins a consortium.",
            Body = ("LedgerRequest", () => LedgerInput.Creation),
            IsBodyOptional = true,
            Problems =
            [
                ProblemType.LedgerConflict, ProblemType.LedgerSealed, ProblemType.EffectiveInFuture, ProblemType.ShardFull,
                ProblemType.UpgradeIncomplete, ProblemType.OutcomeUnknown,
            ],
        }).WithMetadata(new ForEveryCaller());
        routes.MapGet("/v1/ledgers", ListAsync).Produces<LedgerList>().Document(new()
        {
            Id = "ListLedgers",
            Tag = Tag,
            Summary = "Lists the ledgers by name",
            Query =
            [
                new("prefix", "Only ledgers whose names begin with this."),
                new("search", "Only ledgers whose names contain this, in upper or lower case."),
                QueryDoc.Deleted, QueryDoc.States, QueryDoc.LedgerLimit, QueryDoc.Cursor,
            ],
            ChecksCaller = true,
            OtherType = Answers.CsvType,
        });
        routes.MapGet("/v1/ledgers/{ledger}", FindAsync).Produces<LedgerDetails>().Document(new()
        {
            Id = "GetLedger",
            Tag = Tag,
            Summary = "Shows a ledger with the heads of its shards",
            Problems = [ProblemType.LedgerNotFound],
        });
        MapMembers(routes);
        routes.MapPut("/v1/ledgers/{ledger}/closed", CloseAsync).Produces<LedgerDetails>().Document(new()
        {
            Id = "CloseBooks",
            Tag = Tag,
            Summary = "Permanently closes the books for the time before a date",
            Body = ("ClosingRequest", () => LedgerInput.Closing),
            Problems = [ProblemType.LedgerNotFound, ProblemType.EffectiveInFuture, ProblemType.OutcomeUnknown],
        });
        routes.MapPost("/v1/clock/accept", AcceptClockAsync).Produces<AcceptedClock>().Document(new()
        {
            Id = "AcceptClock",
            Tag = Tag,
            Summary = "Advances the time of all ledgers to the nodes' clocks, however far ahead",
        });
        MapKeys(routes);
    }

    private static void MapMembers(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/ledgers/{ledger}/members", MembersAsync).Produces<ConsortiumDetails>().Document(new()
        {
            Id = "GetMembers",
            Tag = Tag,
            Summary = "Shows the members of a consortium ledger, with the evidence against faulty members",
            Problems = [ProblemType.LedgerNotFound, ProblemType.LedgerConflict],
        });
        routes.MapPut("/v1/ledgers/{ledger}/members/next", ChangeMembersAsync).Produces<ConsortiumDetails>().Document(new()
        {
            Id = "ChangeMembers",
            Tag = Tag,
            Summary = "Gives this member its consortium's next member list",
            Description = "The response does not wait for the change, which needs the other members too. A retry changes nothing.",
            Body = ("NextMembersRequest", () => LedgerInput.NextMembers),
            Problems = [ProblemType.LedgerNotFound, ProblemType.LedgerConflict, ProblemType.UpgradeIncomplete],
        });
        routes.MapDelete("/v1/ledgers/{ledger}/members/next", CancelChangeAsync).Produces<ConsortiumDetails>().Document(new()
        {
            Id = "CancelMemberChange",
            Tag = Tag,
            Summary = "Withdraws this member's request for a planned change",
            Problems = [ProblemType.LedgerNotFound, ProblemType.LedgerConflict],
        });
    }

    // These say nothing of any account, so a key for some accounts may read them too.
    private static void MapKeys(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/ledgers/{ledger}/key", KeysAsync).Produces<string>(200, "text/plain").Document(new()
        {
            Id = "GetVerifierKeys",
            ChecksCaller = true,
            Tag = Tag,
            Summary = "Shows the verifier keys, one line for each shard",
            Description = "C2SP verifier keys: <origin>+<key id>+<base64>.",
            Problems = [ProblemType.LedgerNotFound],
        });
        routes.MapGet("/v1/ledgers/{ledger}/key/changes", KeyChangesAsync).Produces<string>(200, "text/plain").Document(new()
        {
            Id = "GetKeyChanges",
            ChecksCaller = true,
            Tag = Tag,
            Summary = "Shows the changes of the verifier keys, each signed by the previous key",
            Description = "In a file of trusted keys, they follow the first keys.",
            Problems = [ProblemType.LedgerNotFound],
        });
        routes.MapGet("/v1/ledgers/{ledger}/key/history", KeyHistoryAsync).Produces<string>(200, "text/plain").Document(new()
        {
            Id = "GetKeyHistory",
            ChecksCaller = true,
            Tag = Tag,
            Summary = "Shows the keys that verify every receipt of the ledger, old or new: a file of trusted keys",
            Description = "The first verifier key of each shard, and the signed changes that lead to the newest one.",
            Problems = [ProblemType.LedgerNotFound],
        });
        routes.MapGet("/v1/ledgers/{ledger}/key/logs", LogKeysAsync).Produces<string>(200, "text/plain").Document(new()
        {
            Id = "GetLogKeys",
            ChecksCaller = true,
            Tag = Tag,
            Summary = "Shows the keys by which witnesses know the ledger's shards",
            Description = "The log lines of a C2SP tlog-policy: an Ed25519 key for each shard and signing key.",
            Problems = [ProblemType.LedgerNotFound, ProblemType.LedgerConflict],
        });
    }

    private static async Task<IResult> CreateAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        if (!call.Caller.May(Right.Administer, name) && !await IsThereForCallerAsync(call, name))
        {
            call.Errors.ThrowIfAny();
            call.Caller.Require(Right.Administer, name);
        }

        var (ledgerToCreate, joining) = await call.ReadObjectAsync((ref json, errors) => LedgerInput.ReadLedger(ref json, errors, name));
        if (joining is not null)
        {
            // Required for a repeat too, since a repeat replaces the members' addresses.
            call.Caller.Require(Right.Administer, name);
        }

        var creation = joining is null
            ? await call.RunAsync(new CreateAndOpenLedger(ledgerToCreate))
            : await call.RunAsync(new JoinConsortium(name, joining));
        return ProblemMapper.ProblemOf(creation.Result) is { } problem
            ? new ProblemAnswer(problem)
            : Answers.Written(call.Http, creation.Result, ResponseMapper.Of(creation.Ledger!), $"/v1/ledgers/{name}");
    }

    // A name is never used twice, so creating an existing ledger is a repeat or a conflict, and writes nothing.
    private static async Task<bool> IsThereForCallerAsync(GatewayCall call, LedgerName name) =>
        call.Caller.MayForSome(Right.Read, name) && await call.FindListedAsync(name) is not null;

    private static async Task<IResult> ListAsync(GatewayCall call)
    {
        var query = call.Query.Ledgers() with { Among = call.Caller.ReadableLedgers() };
        call.Errors.ThrowIfAny();

        // One more than the page, to learn whether another page follows.
        var found = await call.RunAsync(new SearchLedgers(query with { Limit = query.Limit + 1 }));
        var ledgers = found.Take(query.Limit).ToArray();
        var next = found.Count > query.Limit ? ledgers[^1].Name.Value : null;
        return Answers.PrefersCsv(call.Http)
            ? Answers.Csv(call.Http, CsvTables.Ledgers, ledgers, next)
            : Answers.Json(new LedgerList([.. ledgers.Select(ResponseMapper.Of)]) { Next = next });
    }

    private static async Task<IResult> AcceptClockAsync(GatewayCall call) =>
        Answers.Json(new AcceptedClock((long)(await call.RunAsync(new AcceptClockJump())).TotalSeconds));

    private static async Task<IResult> CloseAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var before = await call.ReadObjectAsync((ref json, errors) => LedgerInput.ReadClosing(ref json, errors, call.Dates));
        ProblemMapper.Done(await call.RunAsync(new CloseLedgerBooks(name, before)));
        try
        {
            return await DescribeAsync(call, name);
        }
        catch (UnavailableException e)
        {
            throw new OutcomeUnknownException("The books were closed, and cannot be read now: repeat the request to see them.", e);
        }
    }

    private static Task<IResult> FindAsync(string ledger, GatewayCall call) => DescribeAsync(call, call.Path.Ledger(ledger));

    private static async Task<IResult> DescribeAsync(GatewayCall call, LedgerName name)
    {
        var view = await call.RunAsync(new DescribeLedger(name)) ?? throw new ProblemException(NotFoundProblems.Ledger(name));
        return Answers.Json(ResponseMapper.Of(view));
    }

    private static Task<IResult> MembersAsync(string ledger, GatewayCall call) =>
        RunOnMemberAsync(call, call.Path.Ledger(ledger), new ListMembers());

    private static async Task<IResult> ChangeMembersAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var change = await call.ReadObjectAsync((ref json, errors) => LedgerInput.ReadNextMembers(ref json, errors, name));
        return await RunOnMemberAsync(call, name, change);
    }

    private static Task<IResult> CancelChangeAsync(string ledger, GatewayCall call) =>
        RunOnMemberAsync(call, call.Path.Ledger(ledger), new ChangeMembers(null));

    private static async Task<IResult> RunOnMemberAsync(GatewayCall call, LedgerName name, ILedgerQuery<ConsortiumView?> query) =>
        await call.RunAsync(name, query) is { } view
            ? Answers.Json(ResponseMapper.Of(view))
            : new ProblemAnswer(new Problem(
                ProblemType.LedgerConflict, "This ledger does not belong to a consortium, so it has no members."));

    private static async Task<IResult> KeysAsync(string ledger, GatewayCall call)
    {
        var keys = await call.RunAsync(call.Path.Ledger(ledger), new ListVerifierKeys());
        return Answers.Text(string.Concat(keys.Select(key => key + "\n")));
    }

    private static async Task<IResult> KeyChangesAsync(string ledger, GatewayCall call) =>
        Answers.Text(string.Concat(await call.RunAsync(call.Path.Ledger(ledger), new ListKeyChanges())));

    private static async Task<IResult> KeyHistoryAsync(string ledger, GatewayCall call) =>
        Answers.Text(await call.RunAsync(call.Path.Ledger(ledger), new ReadKeyHistory()));

    private static async Task<IResult> LogKeysAsync(string ledger, GatewayCall call) =>
        Answers.Text(await call.RunAsync(call.Path.Ledger(ledger), new ListLogKeys()));
}
