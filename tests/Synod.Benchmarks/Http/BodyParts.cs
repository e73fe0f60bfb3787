using System.Text;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>
/// The encoded parts of request bodies that have account names. All connections share them, so that they stay in the processor's
/// caches.
/// </summary>
internal sealed class BodyParts
{
    public BodyParts(TransferMix mix, BodyKind kind)
    {
        Mix = mix;
        Kind = kind;
        Debits = [.. mix.Accounts.Names.Select(name => Around(name, "\",\"transfers\":[{\"debit\":\"", "\",\"credit\":\""))];
        Credits = [.. mix.Accounts.Names.Select(name => Around(name, "", "\",\"amount\":\""))];
        Fees = mix.IsReal ? [.. Enumerable.Range(0, Debits.Length).Select(FeeOf)] : [];

        // Adds room for the id, the longest amount and separators, and for a real payment's reference and metadata.
        MaxSize = Debits.Max(d => d.Length) + Credits.Max(c => c.Length) + 64 + (mix.IsReal ? Fees.Max(f => f.Length) + 128 : 0);
    }

    /// <summary>The transfers.</summary>
    public TransferMix Mix { get; }

    /// <summary>The format of the bodies.</summary>
    public BodyKind Kind { get; }

    /// <summary>For each account, the part of a body that debits it.</summary>
    public byte[][] Debits { get; }

    /// <summary>For each account, the part of a body that credits it.</summary>
    public byte[][] Credits { get; }

    /// <summary>For each account, the part of a real payment between its first amount and its reference.</summary>
    public byte[][] Fees { get; }

    /// <summary>The most bytes that a transaction takes.</summary>
    public int MaxSize { get; }

    private byte[] FeeOf(int payer)
    {
        var collector = Mix.FeeAccountOf(payer);
        return Kind == BodyKind.Binary
            ? [.. Debits[payer], .. Credits[collector], 1, (byte)TransferMix.Fee, 0, 0, TransferMix.IdLength]
            :
            [
                .. Around(Mix.Accounts.Names[payer], "\"},{\"debit\":\"", "\",\"credit\":\""), .. Credits[collector],
                .. Encoding.ASCII.GetBytes($"{TransferMix.Fee}\"}}],\"reference\":\""),
            ];
    }

    private byte[] Around(AccountId name, string before, string after) => Kind == BodyKind.Binary
        ? [(byte)name.Value.Length, .. Encoding.ASCII.GetBytes(name.Value)]
        : Encoding.ASCII.GetBytes(before + name.Value + after);
}
