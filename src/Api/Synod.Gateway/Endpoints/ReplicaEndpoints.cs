using System.ComponentModel;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Proofs;

namespace Synod.Gateway;

/// <summary>The routes for read replicas (docs/operate/followers.md).</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ReplicaEndpoints
{
    /// <summary>The header in which a read replica says where it listens.</summary>
    public const string AddressHeader = "Synod-Follower";

    /// <summary>The header of a response to a read replica that is registered. It has the address that the service polls.</summary>
    public const string RegisteredHeader = "Synod-Follower-Registered";

    /// <summary>The header of a response to a read replica that was not registered. It names the permission that its key lacks.</summary>
    public const string UnregisteredHeader = "Synod-Follower-Lacks";

    /// <summary>The path at which a service shows all callers the signed changes of its key.</summary>
    public const string KeyChangesPath = "/health/key-changes";

    private const string Binary = "application/octet-stream";
    private const int MaxAddress = 300;

    // The true reason may name ledgers and files.
    private static readonly ProblemAnswer Unready = new(new Problem(ProblemType.Starting, "The list of ledgers cannot be read now."));

    internal static void MapBlocks(IEndpointRouteBuilder routes) =>
        routes.MapGet("/v1/ledgers/{ledger}/shards/{shard}/blocks", BlocksAsync).Produces<Stream>(200, Binary).Document(new()
        {
            Id = "GetBlocks",
            Tag = "Blocks",
            Summary = "Shows the blocks from a height on, with their checkpoints, and waits for new ones",
            Description = "A page of blocks (docs/reference/formats.md), which is empty if the first one does not come in time.",
            Waits = true,
            Query =
            [
                new("from", "The height of the first block.", "1"),
                QueryDoc.Wait with { Description = "How many seconds to wait for the first block." },
            ],
            Problems = [ProblemType.LedgerNotFound, ProblemType.ShardNotFound],
        });

    // They need no key: the caller is a service that a read replica may have replaced, or its restore, and has no key for that read
    // replica.
    internal static void MapSuccession(IEndpointRouteBuilder routes)
    {
        routes.MapGet(KeyChangesPath, KeyChangesAsync).Produces<string>(200, "text/plain").Document(new()
        {
            Id = "GetServiceKeyChanges",
            Tag = "Health",
            Summary = "Shows the signed changes of the key that signs the list of ledgers",
            IsLocal = true,
            Problems = [ProblemType.Starting],
        });
        routes.MapGet("/health/timeline", ShowRole).Produces<RoleBody>().Document(new()
        {
            Id = "GetTimeline",
            Tag = "Health",
            Summary = "Shows whether this is a service or a read replica, and of which history",
            IsLocal = true,
            Problems = [ProblemType.Starting],
        });

        // Only the program's own restore calls it.
        routes.MapGet(KeyProof.Path + "{ledger}", CheckpointsAsync).ExcludeFromDescription().WithMetadata(
            new OperationDoc { Id = "GetCheckpoints", Tag = "Health", Summary = "Shows a ledger's checkpoints", IsLocal = true });
    }

    private static async Task<IResult> BlocksAsync(string ledger, string shard, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var number = call.Path.Shard(shard);
        var from = call.Query.Whole("from") ?? 1;
        var wait = call.Query.Wait();
        var follower = AddressOf(call);
        if (from == 0)
        {
            call.Errors.AddAt("query.from", "The height must be 1 or more.");
        }

        if (follower is not null && number == 0)
        {
            await RegisterAsync(call, name, follower);
        }

        var poll = new LongPoll(call, name, wait);
        ReadOnlyMemory<byte>? page;
        do
        {
            page = await poll.ReadAsync(new ReadBlocks(number, from));
        }
        while (page is { IsEmpty: true } && await poll.WaitAsync(left => new AwaitBlock(number, from, left)));

        return page is { } bytes ? new WholeAnswer(bytes, Binary) : new ProblemAnswer(NotFoundProblems.Shard(name, number));
    }

    // A registration writes an entry, and makes the service request the address. A caller who may only read still gets the blocks.
    private static async Task RegisterAsync(GatewayCall call, LedgerName ledger, string address)
    {
        if (call.Caller.May(Right.Follow, ledger))
        {
            var readsAll = call.Caller.May(Right.Follow, null);
            var isNoted = await call.RunAsync(new RegisterReplica(ledger, new NoteReplica(address), readsAll));
            if (isNoted && !call.Options.IsFollower)
            {
                // Escaped, since a header is ASCII and a host name need not be.
                call.Http.Response.Headers[RegisteredHeader] = Uri.EscapeDataString(address);
            }
        }
        else if (ledger != LedgerName.Directory && !call.Options.IsFollower)
        {
            call.Http.Response.Headers[UnregisteredHeader] = new Permission(Right.Follow, ledger, null).ToString();
        }
    }

    private static async Task<IResult> KeyChangesAsync(ILedgerService ledgers, HttpContext http)
    {
        try
        {
            return Answers.Text(string.Concat(await ledgers.RunAsync(LedgerName.Directory, new ListKeyChanges(), http.RequestAborted)));
        }
        catch (UnavailableException)
        {
            return Unready;
        }
    }

    private static IResult ShowRole(ILedgerService ledgers) => ledgers.Health.Role is { } role
        ? Answers.Json(new RoleBody(role.IsReplica ? "follower" : "service", role.Origin, role.Key, role.NewestBlock))
        : Unready;

    private static async Task<IResult> CheckpointsAsync(string ledger, ILedgerService ledgers, TimeProvider time, HttpContext http)
    {
        try
        {
            var keys = TrustedKeys.Parse(await ledgers.RunAsync(LedgerName.Directory, new ReadKeyHistory(), http.RequestAborted));
            if (!LedgerName.TryParse(ledger, out var name) || !KeyProof.Holds(http.Request.Query["proof"], keys, name, time.GetUtcNow()))
            {
                return new ProblemAnswer(new Problem(ProblemType.Forbidden, "This needs a proof of the signing key, at most an hour old."));
            }

            var checkpoints = new List<string>();
            while (await ledgers.RunAsync(name, new FindCheckpoint(checkpoints.Count), http.RequestAborted) is { } checkpoint)
            {
                checkpoints.Add(KeyProof.Separator + checkpoint);
            }

            var changes = await ledgers.RunAsync(name, new ListKeyChanges(), http.RequestAborted);
            return Answers.Text(string.Concat(changes.Concat(checkpoints)));
        }
        catch (UnavailableException)
        {
            return Unready;
        }
    }

    /// <summary>The scheme, host and port at which the caller listens; null if it is not a read replica.</summary>
    private static string? AddressOf(GatewayCall call)
    {
        if ((string?)call.Http.Request.Headers[AddressHeader] is not { } text)
        {
            return null;
        }

        if (text.Length > MaxAddress || !Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
        {
            call.Errors.AddAt(
                "header." + AddressHeader,
                $"The address must be a URL such as https://copy.example.com:5080, of at most {MaxAddress} characters.");
            return null;
        }

        // "All addresses" and "this machine" mean the machine that the request came from.
        var isAny = IPAddress.TryParse(url.Host, out var host) && (host.Equals(IPAddress.Any) || host.Equals(IPAddress.IPv6Any));
        if (call.Http.Connection.RemoteIpAddress is { } caller && (isAny || (url.IsLoopback && !IPAddress.IsLoopback(caller))))
        {
            url = new UriBuilder(url) { Host = (caller.IsIPv4MappedToIPv6 ? caller.MapToIPv4() : caller).ToString() }.Uri;
        }

        return url.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped);
    }
}
