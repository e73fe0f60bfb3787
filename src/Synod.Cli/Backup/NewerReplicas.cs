using Synod.Engine.Access;
using Synod.Engine.Ports;
using Synod.Hosting;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>Asks the read replicas that a backup has noted whether they have later blocks.</summary>
/// <param name="backup">The backup, audited.</param>
/// <param name="signer">The key that signs its list of ledgers; null if it is lost. Replicas then give no proofs.</param>
internal sealed class NewerReplicas(RestoreRun backup, ICheckpointSigner? signer, TimeProvider clock)
{
    /// <summary>The probe of a command, which asks only once and has more time than a start.</summary>
    public static HttpReplicaProbe Probe { get; } = new(Timeouts.CommandReplicaProbe);

    /// <summary>The read replicas that have later blocks or may have them.</summary>
    public async Task<NewerReplica[]> FindAsync(CancellationToken cancellationToken) =>
    [
        .. (await Task.WhenAll(backup.Replicas.Select(noted => AskAsync(noted.Key, noted, cancellationToken)))).OfType<NewerReplica>(),
    ];

    private async Task<NewerReplica?> AskAsync(string address, IEnumerable<LedgerName> ledgers, CancellationToken cancellationToken)
    {
        if ((await Probe.AskAsync(address, cancellationToken)).Role is not { } role)
        {
            return new(
                LaterBlocks.Unknown,
                $"The read replica {address} does not report its newest blocks. It may have later blocks than this backup.");
        }

        // Any reader can name an address. It gets proofs only for ledgers that this reader may read, and for the list's checkpoint.
        foreach (var ledger in ledgers.Prepend(LedgerName.Directory))
        {
            if (signer is null)
            {
                break;
            }

            var proof = await KeyProof.SignAsync(signer, ledger, clock.GetUtcNow(), cancellationToken);
            if (await Probe.GetAsync($"{address}{KeyProof.Path}{ledger}?proof={proof}", cancellationToken) is not { } answer)
            {
                break;
            }

            var parts = answer.Split(KeyProof.Separator);
            var newer = parts[1..].Select((note, number) => FindNewer(new ShardKey(ledger, number), parts[0], note));
            if (newer.OfType<string>().FirstOrDefault() is { } text)
            {
                return new(LaterBlocks.Proved, $"The read replica {address} has {text}");
            }
        }

        return role.NewestBlock > backup.NewestBlock
            ? new(
                LaterBlocks.Reported,
                $"The read replica {address} reports a block from {role.NewestBlock}, but this backup ends at {backup.NewestBlock}.")
            : null;
    }

    private string? FindNewer(ShardKey shard, string changes, string note)
    {
        if (!backup.Signers.TryGetValue(shard, out var signers))
        {
            return null;
        }

        try
        {
            var own = VerifierKey.For(signers.Newest!.Origin, signers.Newest.Key);
            var signed = SignedNote.Parse(note);
            var height = new CheckpointProof(0, [], signed).Verify(TrustedKeys.Follow([own], changes)).Height;
            if (height <= backup.Heights[shard])
            {
                return null;
            }

            var id = signed.Signatures[0].KeyId;
            var change = id == own.KeyId ? "" : $" The signing key was changed from {own.KeyId:x8} to {id:x8} after the backup.";
            return $"block {height} of {shard}, and this backup ends with block {backup.Heights[shard]}.{change}";
        }
        catch (Exception e) when (e is FormatException or ProofException)
        {
            return null;
        }
    }
}

/// <summary>What is known of a read replica's later blocks, and a sentence that says so.</summary>
internal sealed record NewerReplica(LaterBlocks Blocks, string Text);

internal enum LaterBlocks
{
    /// <summary>The replica does not answer.</summary>
    Unknown,

    /// <summary>It reports one, without a checkpoint that the backup's keys verify.</summary>
    Reported,

    /// <summary>The backup's keys verify its checkpoint.</summary>
    Proved,
}
