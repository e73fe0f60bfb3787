using System.Runtime.ExceptionServices;
using Synod.Client;
using Synod.Proofs;

namespace Synod.Grains;

/// <summary>The fields of all client exceptions. An inner exception is text in the trace, since its type may have no codec.</summary>
[GenerateSerializer, Immutable, Alias("synod.ClientError")]
internal record struct ClientErrorSurrogate(
    string Message, string Trace, int Status, Problem? Problem, bool IsOutcomeUnknown, int Fault, int? Part, int? Line,
    ItemResult[]? Results);

internal sealed class ClientErrorConverter<T> : IConverter<T, ClientErrorSurrogate>
    where T : Exception
{
    public T ConvertFromSurrogate(in ClientErrorSurrogate surrogate)
    {
        var message = surrogate.Message;
        Exception error = typeof(T).Name switch
        {
            nameof(SynodProblemException) => new SynodProblemException(surrogate.Status, surrogate.Problem!),
            nameof(SynodProtocolException) when surrogate.IsOutcomeUnknown => SynodProtocolException.OfWrite(message),
            nameof(SynodProtocolException) => new SynodProtocolException(message),
            nameof(SynodItemsFailedException) => new SynodItemsFailedException(surrogate.Results!),
            nameof(SynodUnavailableException) => new SynodUnavailableException(message),
            nameof(SynodOutcomeUnknownException) => new SynodOutcomeUnknownException(message),
            nameof(WrongReceiptException) => new WrongReceiptException(message),
            nameof(ProofException) => new ProofException((ProofFault)surrogate.Fault, surrogate.Part, surrogate.Line, message),
            var other => throw new NotSupportedException($"{other} cannot cross a grain call. Its message was: {message}"),
        };
        return (T)ExceptionDispatchInfo.SetRemoteStackTrace(error, surrogate.Trace);
    }

    public ClientErrorSurrogate ConvertToSurrogate(in T value)
    {
        var refusal = value as SynodProblemException;
        var proof = value as ProofException;

        // The constructor puts the place before the message again.
        var place = proof is null ? "" : new ProofException(proof.Fault, proof.Part, proof.Line, "").Message;
        return new(
            value.Message[place.Length..], $"{value.InnerException}\n{value.StackTrace}".Trim('\n'), refusal?.Status ?? 0, refusal?.Problem,
            value is SynodProtocolException { IsOutcomeUnknown: true }, (int)(proof?.Fault ?? 0), proof?.Part, proof?.Line,
            (value as SynodItemsFailedException)?.Results.ToArray());
    }
}
