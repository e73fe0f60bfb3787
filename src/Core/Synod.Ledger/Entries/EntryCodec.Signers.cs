namespace Synod.Ledger;

/// <content>Changes of the signer.</content>
public static partial class EntryCodec
{
    private static void Write(ref ByteWriter writer, SignerChanged changed)
    {
        if (ProblemOf(changed) is { } fault)
        {
            throw new ArgumentException($"There is no encoding of it: {fault}.", nameof(changed));
        }

        writer.Str8(changed.Origin);
        writer.Bytes16(changed.SignerKey.Span);
        writer.Bytes16(changed.Signature.Span);
    }

    private static SignerChanged ReadSignerChanged(ref ByteReader reader, Timestamp time)
    {
        var changed = new SignerChanged(
            time, reader.Str8(), reader.Bytes16().ToArray(), reader.Bytes16().ToArray());
        return ProblemOf(changed) is { } fault ? throw reader.Fault(fault) : changed;
    }

    /// <summary>Why an entry cannot be encoded; null if it can.</summary>
    internal static string? ProblemOf(SignerChanged changed) => !OriginSyntax.IsValid(changed.Origin) ? OriginSyntax.Rule
        : SignerHistory.KeyOf(changed.Origin, changed.SignerKey) is null ? "its key is no ECDSA key on P-256"
        : changed.Signature.Length > ushort.MaxValue ? "its signature is too long"
        : null;
}
