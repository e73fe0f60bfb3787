using System.Net;
using System.Security.Cryptography;
using System.Text;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Simulation;

/// <summary>A witness of C2SP tlog-witness, in memory. It takes every log, and keeps each to one history.</summary>
internal sealed class PlainWitness(string name)
{
    private readonly Dictionary<string, (ulong Size, Hash256 Root)> _trees = [];
    private readonly Cosigner _cosigner = new(name, SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    public Ed25519Key Key => _cosigner.Key;

    public WitnessAnswer Answer(CheckpointProof request)
    {
        lock (_trees)
        {
            var offered = Checkpoint.ParseAny(request.Note.Text);
            var (size, root) = _trees.GetValueOrDefault(offered.Origin, (0ul, MerkleHash.EmptyRoot));
            if (request.OldSize != size)
            {
                return new(HttpStatusCode.Conflict, $"{size}\n");
            }

            if (!ConsistencyProof.Verify(size, offered.TreeSize, root, offered.Root, request.Path))
            {
                return new(HttpStatusCode.UnprocessableEntity, "");
            }

            _trees[offered.Origin] = (offered.TreeSize, offered.Root);
            return Cosign(request.Note.Text);
        }
    }

    /// <summary>Cosigns without any check.</summary>
    public WitnessAnswer Cosign(string text) => new(HttpStatusCode.OK, _cosigner.Cosign(text, DateTimeOffset.UnixEpoch.AddDays(1)) + "\n");
}
