using Newtonsoft.Json.Serialization;
using Synod.Proofs;

namespace Synod.Grains;

/// <summary>Makes Synod's exceptions readable from grain state, where a failed command's result has one.</summary>
internal static class ExceptionState
{
    public static void Apply(JsonObjectContract contract)
    {
        // They may hold any type, and reading one that Orleans does not allow would throw.
        foreach (var property in contract.Properties)
        {
            property.Ignored |= property.UnderlyingName is nameof(Exception.InnerException) or nameof(Exception.Data);
        }

        if (contract.UnderlyingType == typeof(ProofException))
        {
            // The state omits default values.
            contract.OverrideCreator =
                values => ProofOf((ProofFault?)values[0] ?? default, (int?)values[1], (int?)values[2], (string?)values[3] ?? "");
        }
    }

    // The constructor puts the place before the message again.
    private static ProofException ProofOf(ProofFault fault, int? part, int? line, string message) =>
        new(fault, part, line, message[new ProofException(fault, part, line, "").Message.Length..]);
}
