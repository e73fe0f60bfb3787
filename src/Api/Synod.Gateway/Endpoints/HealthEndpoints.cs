using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Health checks, for load balancers.</summary>
internal static class HealthEndpoints
{
    private const string Tag = "Health";

    private static readonly ProblemType[] Problems =
    [
        ProblemType.NoQuorum, ProblemType.Fenced, ProblemType.Standby, ProblemType.Starting, ProblemType.Draining, ProblemType.Stopped,
        ProblemType.Clock,
    ];

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/health/live", Live).Produces<HealthBody>().Document(new()
        {
            Id = "GetLive",
            Tag = Tag,
            Summary = "Succeeds while the process runs",
            IsLocal = true,
        });
        routes.MapGet("/health/ready", ReadyAsync).Produces<HealthBody>().Document(new()
        {
            Id = "GetReady",
            Tag = Tag,
            Summary = "Says whether the service answers requests, and a ledger takes writes",
            IsLocal = true,
            Problems = Problems,
        });
        routes.MapGet("/health/voting", VotingAsync).Produces<HealthBody>().Document(new()
        {
            Id = "GetVoting",
            Tag = Tag,
            Summary = "Says whether the service is ready, and this node has fetched the votes that it missed",
            IsLocal = true,
            Problems = Problems,
        });
        routes.MapGet("/health/whole", WholeAsync).Produces<HealthBody>().Document(new()
        {
            Id = "GetWhole",
            Tag = Tag,
            Summary = "Says whether the service is ready, and no silo, acceptor or node's vote is missing",
            IsLocal = true,
            Problems = Problems,
        });
    }

    public static IResult Live() => Answers.Json(new HealthBody("live"));

    private static async Task<IResult> ReadyAsync(ILedgerService ledgers, AccessControl access, HttpContext http) =>
        Answer(await ledgers.Health.CheckAsync(http.RequestAborted), ledgers.Health, access, http);

    private static async Task<IResult> VotingAsync(ILedgerService ledgers, AccessControl access, HttpContext http) =>
        Answer(await ledgers.Health.CheckVotingAsync(http.RequestAborted), ledgers.Health, access, http);

    private static async Task<IResult> WholeAsync(ILedgerService ledgers, AccessControl access, HttpContext http) =>
        Answer(await ledgers.Health.CheckWholeAsync(http.RequestAborted), ledgers.Health, access, http);

    private static IResult Answer(UnavailableException? unavailable, IServiceHealth health, AccessControl access, HttpContext http)
    {
        // Reasons and warnings may name ledgers and files, and this endpoint is open to all.
        var mayKnowWhy = IsAdmittedWithoutKey(http, access) || http.Features.Get<Caller>()?.May(Right.Read, null) == true;
        unavailable ??= access.IsStale ? new UnavailableException(UnavailableReason.Starting, access.ClosedReason) : null;
        if (unavailable is not null)
        {
            var problem = ProblemMapper.StateOf(unavailable);

            // Always 503: a balancer must not take an overloaded service's 429 for a mistake of its own.
            return new ProblemAnswer(
                mayKnowWhy ? problem : problem with { Detail = "To see the reason, send an API key that may read all ledgers." },
                StatusCodes.Status503ServiceUnavailable);
        }

        var body = new HealthBody("ready")
        {
            SecondsAhead = (long)health.AheadOfClock.TotalSeconds is not 0 and var seconds ? seconds : null,
            Warnings = mayKnowWhy && health.Warnings is { Count: > 0 } warnings ? warnings : null,
        };
        return Answers.Json(body);
    }

    private static bool IsAdmittedWithoutKey(HttpContext http, AccessControl access)
    {
        if (http.RequestServices.GetRequiredService<GatewayOptions>().IsGuest)
        {
            return KeylessRequests.FindEmbeddedRefusal(http) is null;
        }

        return access is { IsWaiting: false, Keys: null } && http.Features.Get<HostLogin>() is null
            && KeylessRequests.FindRefusal(http, access) is null;
    }
}

/// <summary>
/// The status of the service, for operators. It answers even while the ledgers do not, and does not queue behind other requests.
/// </summary>
internal static class StatusEndpoints
{
    public static void Map(IEndpointRouteBuilder routes) =>
        routes.MapGet("/v1/status", ReadAsync).Produces<ServiceDetails>().Document(new()
        {
            Id = "GetStatus",
            Tag = "Health",
            Summary = "Shows the processes of the service, and all shards",
        });

    public static void MapFormat(IEndpointRouteBuilder routes) =>
        routes.MapPost("/v1/format/raise", RaiseFormatAsync).Produces<RaisedFormat>().Document(new()
        {
            Id = "RaiseFormat",
            Tag = "Health",
            Summary = "Permanently raises the store's format to that of this version",
            Problems = [ProblemType.UpgradeIncomplete],
        });

    private static async Task<IResult> RaiseFormatAsync(GatewayCall call) =>
        Answers.Json(new RaisedFormat(await call.RunAsync(RaiseFormat.ToNewest)));

    private static async Task<IResult> ReadAsync(ILedgerService ledgers, AccessControl access, TimeProvider time, HttpContext http)
    {
        // Concurrently, since each may block on a storage that hangs.
        var here = ledgers.Health.CheckAsync(http.RequestAborted).AsTask();
        var noted = http.RequestServices.GetService<LastBackup>()?.ReadAsync(time, http.RequestAborted);
        var status = await ledgers.Health.StatusAsync(http.RequestAborted);
        var tokens = http.RequestServices.GetService<ITokenVerifier>()?.Warning;
        var (backup, unread) = noted is null ? default : await noted;
        var readers = http.RequestServices.GetRequiredService<ReaderPermits>().Warning;
        var certificate = http.RequestServices.GetService<CertificateWarning>()?.Invoke();
        string?[] warnings = [access.Warning, tokens, readers, certificate, .. status.Warnings, unread];
        return Answers.Json(ResponseMapper.Of(status, await here, [.. warnings.OfType<string>()]) with
        {
            LastBackup = backup,
            Followers = ledgers.Health.ReplicaReports is { Count: > 0 } followers ? [.. followers.Select(ResponseMapper.Of)] : null,
            Following = ledgers.Health.IsFollowing,
        });
    }
}
