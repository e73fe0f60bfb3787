using System.Net;
using Synod.Proofs;

namespace Synod.Engine.Ports;

/// <summary>
/// A service's access to its witnesses, the servers that cosign its checkpoints (docs/operate/witnesses.md). It provides the witness policy
/// and sends the requests. No witness's answer is trusted.
/// </summary>
public interface IWitnesses
{
    /// <summary>
    /// The current witness policy, which names the witnesses to ask. The same instance is returned until the policy changes.
    /// </summary>
    WitnessPolicy Policy { get; }

    /// <summary>If the policy was changed and the change could not be applied: the reason, for operators. Otherwise null.</summary>
    string? Warning { get; }

    /// <summary>The clock that times the waits for witnesses. It keeps running even if a test has stopped the ledger's clock.</summary>
    TimeProvider Time { get; }

    /// <summary>
    /// Asks a witness to cosign a checkpoint, with the <c>add-checkpoint</c> call of the protocol C2SP tlog-witness. It waits for ten
    /// seconds at most, and never throws.
    /// </summary>
    Task<WitnessAnswer> AddCheckpointAsync(Witness witness, CheckpointProof request, CancellationToken cancellationToken);
}

/// <summary>A witness's answer.</summary>
/// <param name="Status">Its HTTP status; null if there was no answer.</param>
/// <param name="Body">Its text, or why there was no answer.</param>
public sealed record WitnessAnswer(HttpStatusCode? Status, string Body);
