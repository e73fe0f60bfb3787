using System.ComponentModel;
using System.Text;
using System.Text.Json;
using Synod.Client;
using Synod.Proofs;

namespace Synod.Grains;

/// <summary>The text of a type that cannot be built from its properties, in calls and in grain state.</summary>
internal sealed record TextForm(Func<object, string> Write, Func<string, object> Read)
{
    private static readonly Dictionary<Type, TextForm> All = new()
    {
        // The type's converter refuses a replaced key.
        [typeof(VerifierKey)] = new(key => TypeDescriptor.GetConverter(key).ConvertToInvariantString(key)!, VerifierKey.Parse),
        [typeof(MemberList)] = new(
            list => list.ToString()!, text => MemberList.FromKey(Encoding.UTF8.GetBytes(text)) ?? MemberList.Parse(text)),
        [typeof(CheckpointProof)] = new(proof => proof.ToString()!, text => CheckpointProof.Parse(Encoding.UTF8.GetBytes(text))),
        [typeof(Chart)] = new(
            chart => ((Chart)chart).Text,
            text => Chart.TryParse(text, out var chart) ? chart : throw new FormatException("The text is not a chart of accounts.")),
        [typeof(ReadPoint)] = new(
            point => point.ToString()!,
            text => ReadPoint.TryParse(text, out var point) ? point : throw new FormatException(
                $"'{text}' is neither a height nor a time.")),
        [typeof(TransactionReceipt)] = new(
            receipt => JsonSerializer.Serialize(SavedReceipt.Of((TransactionReceipt)receipt)),
            text => JsonSerializer.Deserialize<SavedReceipt>(text)!.Verify()),
    };

    /// <summary>The form of a type; null if its properties suffice.</summary>
    public static TextForm? Of(Type type) => All.GetValueOrDefault(type);

    /// <summary>A receipt's file, with the keys that verified it and the witnesses of each of its leaves.</summary>
    private sealed record SavedReceipt(byte[] File, string[] Keys, Dictionary<Hash256, IReadOnlyList<Cosignature>> Witnesses)
    {
        public static SavedReceipt Of(TransactionReceipt receipt)
        {
            var proven = receipt.Proven;
            var parts = proven.Legs.Select(leg => leg.Proof).Concat(proven.MetadataVersions.Select(version => version.Proof))
                .Concat([proven.Subject.Proof, proven.Decision?.Proof ?? proven.Subject.Proof]).ToArray();
            return new(
                receipt.File.ToArray(), [.. parts.Select(part => part.Key.ToString()).Distinct()],
                parts.DistinctBy(part => part.LeafHash).ToDictionary(part => part.LeafHash, part => part.Witnesses));
        }

        public TransactionReceipt Verify()
        {
            var proven = LedgerReceipt.Verify(File, [.. Keys.Select(VerifierKey.Parse)]);
            return new(File, proven with
            {
                Subject = Witnessed(proven.Subject),
                Decision = proven.Decision is { } decision ? Witnessed(decision) : null,
                Legs = [.. proven.Legs.Select(Witnessed)],
                MetadataVersions = [.. proven.MetadataVersions.Select(Witnessed)],
            });
        }

        private ProvenEntry<T> Witnessed<T>(ProvenEntry<T> part)
            where T : Entry => part with { Proof = part.Proof with { Witnesses = Witnesses[part.Proof.LeafHash] } };
    }
}
