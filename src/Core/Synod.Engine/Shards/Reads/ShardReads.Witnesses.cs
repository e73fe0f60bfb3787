using System.Text;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <content>Checkpoints for witnesses, and receipts with their cosignatures.</content>
internal sealed partial class ShardReads
{
    /// <summary>
    /// Returns the Ed25519 signers with which the shard signs checkpoints for witnesses: one for each signing key, the current one first.
    /// Their number is limited, so that a signed checkpoint still has room for the cosignatures of all witnesses.
    /// </summary>
    /// <exception cref="UnavailableException">This is a read replica, which lacks the signing keys.</exception>
    public IEnumerable<LogSigner> LogSigners()
    {
        if (_leadership.Role is ReplicaRole)
        {
            throw Shard.OnlyFollows;
        }

        var origin = Read(state => state.Signers.Newest!.Origin);
        return _leadership.Keys.SecretsFor("log " + origin).Take(SignedNote.MaxSignatures - WitnessPolicy.MaxWitnesses - 1)
            .Select(seed => new LogSigner(origin, seed));
    }

    /// <summary>Signs the newest checkpoint in the format that witnesses accept.</summary>
    /// <exception cref="StoreException">The key cannot sign now.</exception>
    public async ValueTask<SignedNote> SignForWitnessesAsync(CancellationToken cancellationToken)
    {
        var checkpoint = Checkpoint.Parse(SignedNote.Parse(await CheckpointAsync(cancellationToken)).Text);
        var text = checkpoint.WithoutBlock().ToText();
        var key = Read(state => state.Signers.Of(checkpoint.TreeSize)!.Key);
        var signer = _leadership.Keys.Find(key)?.Signer ?? throw new StoreException("The key that signs it is forgotten.");
        var signed = SignedNote.Compose(
            text, VerifierKey.For(checkpoint.Origin, key), await signer.SignAsync(Encoding.UTF8.GetBytes(text), cancellationToken));
        return new SignedNote(text, [.. signed.Signatures, .. LogSigners().Select(log => log.Sign(text))]);
    }

    /// <summary>
    /// Builds the receipt of a committed entry, with cosignatures from a quorum of witnesses; null if the shard has no witnesses.
    /// </summary>
    /// <exception cref="UnavailableException">No quorum comes in time, or this is a read replica.</exception>
    public async ValueTask<string?> WitnessedReceiptAsync(ulong entry, CancellationToken cancellationToken)
    {
        if (_leadership.Role is ReplicaRole)
        {
            throw Shard.OnlyFollows;
        }

        if (_leadership.Role.Witnesses is not { } witnesses || await witnesses.CoverAsync(entry, cancellationToken) is not { } round)
        {
            return null;
        }

        var block = await _blocks.OfEntryAsync(entry, cancellationToken);
        return await ReceiptAsync(block, entry, round.Size, round.Note, cancellationToken);
    }
}
