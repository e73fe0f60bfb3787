using MediatR;

namespace Synod.Gateway;

/// <summary>
/// Refuses a write that can never succeed as malformed, and names the field of the HTTP request that is at fault. The service refuses such
/// a write too, and the callers of a grain or of the embedded client get that refusal.
/// </summary>
internal sealed class ValidationBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
    where TRequest : GatewayRequest
{
    public Task<TResponse> Handle(TRequest request, RequestHandlerDelegate<TResponse> next, CancellationToken cancellationToken)
    {
        if (request.Request.IsWrite)
        {
            ThrowIfMalformed(request.Request);
        }

        return next(cancellationToken);
    }

    private static void ThrowIfMalformed(ServiceRequest write)
    {
        var errors = new InputErrors();
        if (write.About == LedgerName.Directory)
        {
            errors.AddAt(
                "path.ledger",
                $"The ledger '{LedgerName.Directory}' is the service's list of ledgers, and is read-only. Use a ledger of your own.");
        }

        // Columns hold only new transactions, which refer to no original.
        if (write is SubmitCommands { Commands: not TransactionBatch } submit)
        {
            CheckIds(submit, errors);
        }

        errors.ThrowIfAny();
    }

    private static void CheckIds(SubmitCommands submit, InputErrors errors)
    {
        for (var i = 0; i < submit.Commands.Count; i++)
        {
            if (ProblemOfId(submit.Commands[i]) is { } problem)
            {
                errors.AddAt(submit.Batch is null ? "$.id" : $"$.items[{i}]", problem);
            }
        }
    }

    private static string? ProblemOfId(Command command) => command switch
    {
        CapturePending part when part.Id == part.Reservation =>
            "The id names the new transaction, so it must differ from the id of the pending transaction.",
        ReverseTransaction undo when undo.Id == undo.Reverses =>
            "A transaction cannot reverse itself. The id names the new transaction, so it must differ from the original's.",
        _ => null,
    };
}
