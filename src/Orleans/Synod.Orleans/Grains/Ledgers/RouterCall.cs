using System.Text.Json;
using Orleans.Serialization.Invocation;
using Synod.Client;

namespace Synod.Grains;

/// <summary>
/// Describes an incoming call of <see cref="ILedgerGrain"/> or <see cref="IApiGrain"/>, so that <see cref="CallAdmission"/> can queue or
/// refuse it before it runs.
/// </summary>
internal readonly struct RouterCall(IIncomingGrainCallContext context)
{
    /// <summary>
    /// How long a refused client is told to wait before it retries. With this wait, the client's ten attempts span most of the minute for
    /// which it keeps trying.
    /// </summary>
    public const int RetryAfterSeconds = 5;

    private const int TooManyRequests = 429;
    private const string Why = "This silo has more calls than it can serve. The call had no effect. Send fewer at a time.";

    // The estimated memory of a command's objects, not counting its parts of variable size.
    private const int BytesPerCommand = 256;

    // How long a caller is assumed to wait if its ApiCall has no AttemptTime. The calls of a silo's warm-up have none.
    private static readonly TimeSpan DefaultAttemptTime = new RetryPolicy().AttemptTime;

    private static readonly ApiReply Overloaded = new(
        TooManyRequests, $"{RetryAfterSeconds}", Link: null,
        JsonSerializer.SerializeToUtf8Bytes(
            Problem.Of(ProblemCodes.Overloaded, Why) with { Title = "Too much is waiting: slow down.", Status = TooManyRequests },
            SynodJson.Default.Problem));

    private readonly object? _firstArgument = context.Request.GetArgumentCount() > 0 ? context.Request.GetArgument(0) : null;

    /// <summary>The name of the ledger that the call is for; empty if it is for no particular ledger.</summary>
    public string Ledger => _firstArgument is ApiCall api
        ? ApiPath.LedgerIn(api.Target.AsSpan().TrimStart('/')) ?? ""
        : context.Grain is ILedgerGrain ledger ? ledger.GetPrimaryKeyString() : "";

    public CallKind Kind => _firstArgument switch
    {
        ApiCall api => ApiPath.KindOf(api.Method, api.Target.AsSpan().TrimStart('/')),
        IReadOnlyList<Command> commands => CommandPriority.EndReservations(commands) ? CallKind.Urgent : CallKind.Ordinary,
        _ => IsWaitingRead() ? CallKind.Unlimited : CallKind.Ordinary,
    };

    /// <summary>The estimated memory that the call's arguments take.</summary>
    public long ContentBytes => _firstArgument switch
    {
        ApiCall api => api.Body.Length + (sizeof(char) * api.Target.Length),
        IReadOnlyList<Command> commands => Enumerable.Range(0, commands.Count).Sum(i => BytesPerCommand + Footprint.Of(commands, i)),
        _ => 0,
    };

    /// <summary>
    /// The "overloaded" response for a call that is refused without running. It is returned and not thrown, because throwing would cost
    /// more CPU time than a payment.
    /// </summary>
    public Response Refusal => _firstArgument is ApiCall
        ? Response.FromResult(Overloaded)
        : Response.FromException(new UnavailableException(UnavailableReason.Overloaded, Why));

    /// <summary>Returns the time that is left until the caller gives up.</summary>
    /// <param name="responseTimeout">The time to assume if the call's message has no time to live.</param>
    public TimeSpan FindTimeLeft(TimeSpan responseTimeout)
    {
        var ofMessage = OrleansMessage.FindTimeLeft(context);
        if (_firstArgument is not ApiCall api)
        {
            return ofMessage ?? responseTimeout;
        }

        // An API call's message expires long after the client has given up the attempt. So use the message only to compute the call's age,
        // and subtract that from the attempt's timeout.
        var age = context.Request.GetDefaultResponseTimeout() - ofMessage;
        return (api.AttemptTime ?? DefaultAttemptTime) - age.GetValueOrDefault();
    }

    private bool IsWaitingRead() => context.MethodName switch
    {
        nameof(ILedgerGrain.ReadEventsAsync) => context.Request.GetArgument(3) is TimeSpan wait && wait != TimeSpan.Zero,
        nameof(ILedgerGrain.FindWitnessedReceiptAsync) => true,
        _ => false,
    };
}
