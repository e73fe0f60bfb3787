using System.Text.Json;
using Orleans.Serialization.Invocation;
using Synod.Client;

namespace Synod.Grains;

/// <summary>A call of <see cref="ILedgerGrain"/>, <see cref="IDirectoryGrain"/> or <see cref="IApiGrain"/>, before it runs.</summary>
internal readonly struct FrontCall(IIncomingGrainCallContext context)
{
    /// <summary>A refused client waits at least this long. Its ten attempts then span most of its minute.</summary>
    public const int RetryAfterSeconds = 5;

    private const int TooManyRequests = 429;
    private const string Why = "This silo has more calls than it can serve. The call had no effect. Send fewer at a time.";

    // The objects of a command, beside its variable parts.
    private const int BytesPerCommand = 256;

    // Clients before version 1.10 do not send their time for an attempt.
    private static readonly TimeSpan DefaultAttemptTime = new RetryPolicy().AttemptTime;

    private static readonly ApiReply Overloaded = new(
        TooManyRequests, $"{RetryAfterSeconds}", Link: null,
        JsonSerializer.SerializeToUtf8Bytes(
            Problem.Of(ProblemCodes.Overloaded, Why) with { Title = "Too much is waiting: slow down.", Status = TooManyRequests },
            SynodJson.Default.Problem));

    private readonly object? _firstArgument = context.Request.GetArgumentCount() > 0 ? context.Request.GetArgument(0) : null;

    /// <summary>The call's ledger; empty for none.</summary>
    public string Ledger => _firstArgument is ApiCall api
        ? ApiPath.LedgerIn(api.Target.AsSpan().TrimStart('/')) ?? ""
        : context.Grain is ILedgerGrain ledger ? ledger.GetPrimaryKeyString() : "";

    public CallKind Kind => _firstArgument switch
    {
        ApiCall api => ApiPath.KindOf(api.Method, api.Target.AsSpan().TrimStart('/')),
        IReadOnlyList<Command> commands => CommandPriority.EndReservations(commands) ? CallKind.Urgent : CallKind.Ordinary,
        _ => IsWaitingRead() ? CallKind.Unlimited : CallKind.Ordinary,
    };

    /// <summary>The memory of the call's arguments.</summary>
    public long ContentBytes => _firstArgument switch
    {
        ApiCall api => api.Body.Length + (sizeof(char) * api.Target.Length),
        IReadOnlyList<Command> commands => Enumerable.Range(0, commands.Count).Sum(i => BytesPerCommand + Footprint.Of(commands, i)),
        _ => 0,
    };

    /// <summary>The response for a call that has not run. It is not thrown, since that would cost more than a payment.</summary>
    public Response Refusal => _firstArgument is ApiCall
        ? Response.FromResult(Overloaded)
        : Response.FromException(new UnavailableException(UnavailableReason.Overloaded, Why));

    /// <summary>The time until the caller gives up.</summary>
    /// <param name="responseTimeout">Assumed for a message that does not tell.</param>
    public TimeSpan FindTimeLeft(TimeSpan responseTimeout)
    {
        var ofMessage = OrleansMessage.FindTimeLeft(context);
        if (_firstArgument is not ApiCall api)
        {
            return ofMessage ?? responseTimeout;
        }

        // The message of such a call outlives its attempt by far, so it only tells the call's age.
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
