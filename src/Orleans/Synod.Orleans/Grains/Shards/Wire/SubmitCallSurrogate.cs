namespace Synod.Grains.Surrogates;

/// <summary>
/// Exactly one of the first three fields has the commands. So they travel in a form that <see cref="RequestSchema"/> knows, whatever
/// class the caller's list has.
/// </summary>
[GenerateSerializer, Immutable, Alias("synod.Submission")]
internal record struct SubmitCallSurrogate(
    Command[]? Commands, TransactionBatch? Transactions, StepBatch? Steps, SubmitOptions SubmitOptions, string? Author, string? Trace,
    string? TraceState);

[RegisterConverter]
internal sealed class SubmitCallConverter : IConverter<SubmitCall, SubmitCallSurrogate>
{
    public SubmitCall ConvertFromSurrogate(in SubmitCallSurrogate surrogate)
    {
        var commands = surrogate.Commands ?? surrogate.Transactions ?? (IReadOnlyList<Command>)surrogate.Steps!;
        return new SubmitCall(commands, surrogate.SubmitOptions, surrogate.Author, surrogate.Trace, surrogate.TraceState);
    }

    public SubmitCallSurrogate ConvertToSurrogate(in SubmitCall value)
    {
        var commands = value.Commands is TransactionBatch or StepBatch ? null : value.Commands.ToArray();
        return new SubmitCallSurrogate(
            commands, value.Commands as TransactionBatch, value.Commands as StepBatch, value.SubmitOptions, value.Author, value.Trace,
            value.TraceState);
    }
}
