using Synod.Client;

namespace Synod.Extensions.AI;

/// <summary>Classifies the exceptions of <see cref="ISynodClient"/>.</summary>
internal static class LedgerFailures
{
    /// <summary>True if the same request may succeed later, although the client has used up its own retries.</summary>
    public static bool IsTransient(Exception failure) => failure switch
    {
        // A response without a code is a proxy's.
        SynodProblemException refusal => refusal.Status is 408 or >= 429 || refusal.Problem.Code.Length == 0,
        _ => failure is SynodException,
    };
}
