using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Access keys (docs/reference/api/keys.md).</summary>
internal static partial class KeyEndpoints
{
    private const string Tag = "Keys";

    // The answer to a change lists this many. That is more than the text holds, so clients that ignore "next" get all of those.
    public const int KeysAfterChange = 200;

    private static readonly ProblemType[] OfMove = [ProblemType.KeyConflict, ProblemType.UpgradeIncomplete, ProblemType.OutcomeUnknown];

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/keys", List).Produces<KeyList>().Document(new()
        {
            Id = "ListKeys",
            Tag = Tag,
            Summary = "Lists the keys, without their secrets",
            Right = Right.Administer,
            Query =
            [
                new("ledger", "Only keys with a permission that names this ledger."),
                new("search", "Only keys whose names contain this, in upper or lower case."),
                new("after", "Only keys whose names come after this one: the previous page's next."),
                new("limit", "The page size. Without it, all keys are listed.", Max: ReadStatement.MaxLimit),
            ],
        });
        routes.MapPut("/v1/keys/{name}", CreateAsync).Produces<KeyDetails>(201).Document(new()
        {
            Id = "CreateKey",
            Tag = Tag,
            Summary = "Creates a key, and shows its secret once",
            Body = ("KeyRequest", () => KeyInput.Creation),
            Problems = OfMove,
        });
        routes.MapDelete("/v1/keys/{name}", RevokeAsync).Produces<KeyList>().Document(new()
        {
            Id = "RevokeKey",
            Tag = Tag,
            Summary = "Revokes a key, and lists the first 200 that are left",
            Problems = [ProblemType.KeyNotFound, ProblemType.KeyConflict, ProblemType.OutcomeUnknown],
        });
        routes.MapDelete("/v1/authors/{name}", ForgetAsync).Produces<KeyList>().Document(new()
        {
            Id = "EraseAuthor",
            Tag = Tag,
            Summary = "Permanently erases the name that a revoked key had, and lists the keys",
            Problems = [ProblemType.KeyNotFound, ProblemType.KeyConflict, ProblemType.OutcomeUnknown],
        });
        MapLog(routes);
    }

    private static void MapLog(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/key-log", ListChanges).Produces<KeyLogPage>().Document(new()
        {
            Id = "GetKeyLog",
            Tag = Tag,
            Summary = "Lists who created and revoked keys, and when",
            Right = Right.Administer,
            Query =
            [
                new("name", "Only the changes of keys with this name."),
                new("after", "The previous page's next."),
                QueryDoc.Limit with { Description = "The page size." },
            ],
        });
        routes.MapPut("/v1/key-log", UpgradeAsync).Produces<KeyList>().Document(new()
        {
            Id = "UpgradeKeys",
            Tag = Tag,
            Summary = "Permanently moves the keys to the key log, and lists the first 200",
            Problems = OfMove,
        });
        routes.MapPost("/v1/key-log", ImportAsync).Produces<KeyImportDetails>().Document(new()
        {
            Id = "ImportKeys",
            Tag = Tag,
            Summary = "Adds the keys of a backup, with their history",
            Body = ("KeyImportRequest", () => KeyInput.Import),
            Problems = OfMove,
        });
    }

    private static IResult List(GatewayCall call)
    {
        var (ledger, search) = call.Query.Keys();
        var after = call.Query.KeyName("after");
        var limit = call.Query.Limit(Array.MaxLength);
        call.Errors.ThrowIfAny();
        return Page(call, KeysOf(call).Matching(ledger, search, after), limit);
    }

    private static IResult Page(GatewayCall call, IEnumerable<AccessKey> matching, int limit, IReadOnlyList<int>? missing = null)
    {
        var keys = KeysOf(call);
        var found = matching.Take(limit + 1).ToArray();
        return Answers.Json(new KeyList([.. found.Take(limit).Select(key => ResponseMapper.Of(key, keys))])
        {
            Next = found.Length > limit ? found[limit - 1].Name : null,
            MissingAcceptors = missing is [] ? null : missing,
        });
    }

    private static IResult FirstPage(GatewayCall call) => Page(call, KeysOf(call).Keys, KeysAfterChange);

    private static IResult ListChanges(GatewayCall call)
    {
        var keys = KeysOf(call);
        var name = call.Query.KeyName("name");
        var limit = call.Query.Limit();
        var after = int.CreateSaturating(call.Query.Whole("after") ?? 0);
        call.Errors.ThrowIfAny();
        var found = keys.History(after).Index().Where(one => name is null || one.Item.Name == name).Take(limit + 1).ToArray();
        return Answers.Json(new KeyLogPage([.. found.Take(limit).Select(one => ResponseMapper.Of(one.Item, keys))])
        {
            Next = found.Length > limit ? $"{after + found[limit].Index}" : null,
        });
    }

    private static async Task<IResult> CreateAsync(string name, GatewayCall call)
    {
        var named = call.Path.Key(name);
        var (may, rate, end) = await call.ReadObjectAsync(KeyInput.Read);
        if (end <= Timestamp.From(call.Time.GetUtcNow()))
        {
            call.Errors.AddAt("$.expiresAt", $"{end} has passed. Give a future time.");
        }

        call.Errors.ThrowIfAny();
        RequireCallerOutlasts(call, named, end, "Give it an expiry up to that time, or create it with a key that lasts longer.");
        var (key, secret) = await ChangeAsync(call, access => access.CreateAsync(named, may, rate, end, call.Http.RequestAborted));
        Log(call, $"created the key '{named}'");
        call.Http.Response.Headers.CacheControl = "no-store";
        return Answers.Json(ResponseMapper.Of(key, KeysOf(call)) with { Secret = secret }, 201);
    }

    private static async Task<IResult> RevokeAsync(string name, GatewayCall call)
    {
        var key = call.Path.Key(name);
        call.Errors.ThrowIfAny();
        if (AccessOf(call).Keys is null || !await ChangeAsync(call, access => RevokeAsCallerAsync(access, key, call)))
        {
            return Answers.NotFound(ProblemType.KeyNotFound, $"There is no key '{key}'.");
        }

        Log(call, $"revoked the key '{key}'");
        return FirstPage(call);
    }

    // A token, a login and the silo's own code can still manage the keys when none is left.
    private static Task<bool> RevokeAsCallerAsync(AccessControl access, string name, GatewayCall call) => call.Caller.Key is null
        ? access.RevokeAsync(name, call.Http.RequestAborted)
        : access.RevokeUnlessLastAdministratorAsync(name, call.Http.RequestAborted);

    private static async Task<IResult> ForgetAsync(string name, GatewayCall call)
    {
        var key = call.Path.Key(name);
        call.Errors.ThrowIfAny();
        var (wasThere, missing) = AccessOf(call).Keys is null ? default : await ChangeAsync(call, access => EraseAsync(access, key, call));
        if (wasThere)
        {
            return Page(call, KeysOf(call).Keys, KeysAfterChange, missing);
        }

        // The repeat of an incomplete erasure gets here.
        var left = missing is [_, ..]
            ? $" Acceptor {string.Join(", ", missing)} did not respond, and may still have the name. Repeat the request when it is back."
            : "";
        var problem = KeysOf(call).Named(key) is not null
            ? new Problem(ProblemType.KeyConflict, $"The key '{key}' is not revoked. Revoke it, then erase its name.{left}")
            : new Problem(ProblemType.KeyNotFound, $"There was no key '{key}', or its name is erased.{left}");
        return new ProblemAnswer(problem with { MissingAcceptors = missing is [] ? null : missing });
    }

    // An erasure may be a legal duty, so a store that can never have a key log does not refuse it.
    private static async Task<(bool WasThere, IReadOnlyList<int> Missing)> EraseAsync(AccessControl access, string name, GatewayCall call)
    {
        if (!await access.MoveBeforeForgettingAsync(name, call.Http.RequestAborted))
        {
            LogErasedOutsideLog(LoggerOf(call));
        }

        return await access.EraseNameAsync(name, call.Http.RequestAborted);
    }

    private static Task<IResult> UpgradeAsync(GatewayCall call) => ChangeAsync(call, async access =>
    {
        await access.MoveAsync(call.Http.RequestAborted);
        return FirstPage(call);
    });

    private static async Task<IResult> ImportAsync(GatewayCall call)
    {
        var records = await call.ReadObjectAsync(KeyInput.ReadImport);
        call.Errors.ThrowIfAny();
        foreach (var key in records.GroupBy(record => record.Author).Select(history => history.Last()))
        {
            if (key.Step == KeyStep.Created && !KeysOf(call).Knows(key.Author))
            {
                RequireCallerOutlasts(call, key.Name!, key.ExpiresAt, "Import it with a key that lasts longer.");
            }
        }

        var import = await ChangeAsync(call, access => access.MergeAsync(records, call.Http.RequestAborted));
        var (added, revoked) = import;
        Log(call, $"imported {added.Count} keys" + string.Concat(revoked.Select(name => $", and revoked the key '{name}'")));
        var isKnown = records.ExceptBy(added, record => record.Author).ToLookup(record => KeysOf(call).Knows(record.Author));
        return Answers.Json(new KeyImportDetails(added.Count, isKnown[true].Count(), [.. isKnown[false].Select(record => record.Name!)])
        {
            Revoked = revoked.Count > 0 ? revoked : null,
            MissingAcceptors = import.MissingAcceptors is [] ? null : import.MissingAcceptors,
        });
    }

    // Otherwise the holder of a key that expires would keep access through the keys that it has added.
    private static void RequireCallerOutlasts(GatewayCall call, string name, Timestamp? end, string advice)
    {
        if (call.Caller.Key is { } own && !own.LastsUntil(end))
        {
            throw new ProblemException(new Problem(
                ProblemType.Forbidden,
                $"The key '{name}' would outlast your key '{own.Name}', which expires at {own.ExpiresAt}. {advice}"));
        }
    }

    private static async Task<T> ChangeAsync<T>(GatewayCall call, Func<AccessControl, Task<T>> change)
    {
        call.Errors.ThrowIfAny();
        try
        {
            // Without this check, the first caller from the network would own the service.
            var access = AccessOf(call);
            var mayChange = access.Keys is not null || (call.Caller.Kind == CallerKind.User && access.Store is not null);
            return mayChange
                ? await change(access)
                : throw new ProblemException(new Problem(ProblemType.Forbidden, access.FirstKeyAdvice));
        }
        catch (KeyRefusedException e)
        {
            throw new ProblemException(new Problem(ProblemType.KeyConflict, e.Message));
        }
        catch (StoreException e)
        {
            throw new ProblemException(new Problem(ProblemType.OutcomeUnknown, "The keys may or may not have changed. " + e.Message));
        }
    }

    private static void Log(GatewayCall call, string change) => LogChange(LoggerOf(call), call.Caller.Name, Authorship.Current, change);

    private static ILogger<AccessControl> LoggerOf(GatewayCall call) =>
        call.Http.RequestServices.GetRequiredService<ILogger<AccessControl>>();

    private static AccessKeys KeysOf(GatewayCall call) => AccessOf(call).Keys ?? AccessKeys.None;

    private static AccessControl AccessOf(GatewayCall call) => call.Http.RequestServices.GetRequiredService<AccessControl>();

    /// <summary>A caller has changed the API keys.</summary>
    [LoggerMessage(EventId = 2800, Level = LogLevel.Information, Message = "'{Caller}' (author {Author}) {Change}.")]
    private static partial void LogChange(ILogger log, string? caller, AuthorId author, string change);

    /// <seealso href="docs/operate/runbooks.md#revoked-keys-may-work-again"/>
    [LoggerMessage(
        EventId = 2801, Level = LogLevel.Warning,
        Message = "A key's name is erased in a store without a key log, so the import of an older backup would revive that key.")]
    private static partial void LogErasedOutsideLog(ILogger log);
}
