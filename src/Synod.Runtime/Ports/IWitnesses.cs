using System.Net;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// The witnesses of a service (docs/operate/witnesses.md): its policy, and the network. None of their answers is trusted.
/// </summary>
public interface IWitnesses
{
    /// <summary>The present policy: the same object until it changes.</summary>
    WitnessPolicy Policy { get; }

    /// <summary>Why a changed policy is not in use, for operators; otherwise null.</summary>
    string? Trouble { get; }

    /// <summary>Times the waits for witnesses. It runs also where a test has stopped the ledger's clock.</summary>
    TimeProvider Time { get; }

    /// <summary>Calls <c>add-checkpoint</c> of C2SP tlog-witness, for ten seconds at most. It never throws.</summary>
    Task<WitnessAnswer> AddCheckpointAsync(Witness witness, CheckpointProof request, CancellationToken cancellationToken);
}

/// <summary>A witness's answer.</summary>
/// <param name="Status">Its HTTP status; null if there was no answer.</param>
/// <param name="Body">Its text, or why there was no answer.</param>
public sealed record WitnessAnswer(HttpStatusCode? Status, string Body);
