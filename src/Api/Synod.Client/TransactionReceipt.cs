using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Synod.Proofs;

namespace Synod.Client;

/// <summary>A verified receipt of the requested transaction.</summary>
/// <param name="File">The receipt's file: keep it, and anybody can verify it again without this service.</param>
/// <param name="Proven">The proven entries. For a transaction across shards, they include the legs on the other shards.</param>
[JsonConverter(typeof(ReceiptConverter))]
public sealed record TransactionReceipt(ReadOnlyMemory<byte> File, LedgerReceipt Proven)
{
    /// <summary>The entry that the receipt proves.</summary>
    public Entry Entry => Proven.Subject.Entry;

    /// <summary>That entry's position, the signed checkpoint, and its key.</summary>
    public VerifiedReceipt Proof => Proven.Subject.Proof;

    /// <summary>Verifies a receipt's file, and checks that it is for the expected transaction.</summary>
    /// <exception cref="ProofException">The receipt is invalid.</exception>
    /// <exception cref="WrongReceiptException">The receipt is valid, but for something else.</exception>
    public static TransactionReceipt Verify(
        ReadOnlyMemory<byte> file, IReadOnlyList<VerifierKey> trusted, LedgerName ledger, TransactionId id,
        ReceiptSubject of) => Verify(file, trusted, null, ledger, id, of);

    /// <summary>Verifies a receipt's file and its witnesses, and checks that it is for the expected transaction.</summary>
    /// <exception cref="ProofException">The receipt is invalid, or does not satisfy the policy.</exception>
    /// <exception cref="WrongReceiptException">The receipt is valid, but for something else.</exception>
    public static TransactionReceipt Verify(
        ReadOnlyMemory<byte> file, IReadOnlyList<VerifierKey> trusted, WitnessPolicy? policy, LedgerName ledger, TransactionId id,
        ReceiptSubject of)
    {
        var receipt = new TransactionReceipt(file, LedgerReceipt.Verify(file.Span, trusted, policy));

        // One key may sign for many ledgers.
        var origin = receipt.Proof.Checkpoint.Origin;
        if (!ShardOrigin.TryParse(origin, out var shard) || shard.Shard.Ledger != ledger)
        {
            throw new WrongReceiptException($"The receipt is of {origin}, not of ledger {ledger}.");
        }

        var found = receipt.Entry switch
        {
            // The capture that takes all that is left ends its pending transaction.
            TransactionPosted { Additions.Capture: { IsLast: true } last } when of == ReceiptSubject.Latest && last.Reservation == id => id,
            TransactionEntry creation => creation.Id,
            ResolutionEntry resolution when of == ReceiptSubject.Latest => resolution.Id,
            MetadataChanged change when of == ReceiptSubject.Metadata => change.Id,
            var other => throw new WrongReceiptException($"The receipt proves another kind of entry ({other.GetType().Name})."),
        };
        return found == id ? receipt : throw new WrongReceiptException($"The receipt is transaction {found}'s, not {id}'s.");
    }

    /// <summary>Verifies a receipt. If no trusted key has signed it, follows the signed changes of keys and tries again.</summary>
    internal static async Task<TransactionReceipt> VerifyAsync(
        ReadOnlyMemory<byte> file, IReadOnlyList<VerifierKey> trusted, WitnessPolicy? policy, LedgerName ledger, TransactionId id,
        ReceiptSubject of, Func<Task<string>> readKeyChanges)
    {
        try
        {
            return Verify(file, trusted, policy, ledger, id, of);
        }
        catch (ProofException exception) when (exception.Fault == ProofFault.UnknownSigner)
        {
            var keys = Follow(trusted, await readKeyChanges());
            if (keys.Count == trusted.Count)
            {
                throw;
            }

            return Verify(file, keys, policy, ledger, id, of);
        }
    }

    internal static IReadOnlyList<VerifierKey> Follow(IReadOnlyList<VerifierKey> trusted, string changes)
    {
        try
        {
            return TrustedKeys.Follow(trusted, changes);
        }
        catch (FormatException exception)
        {
            throw new SynodProtocolException("The service's key changes do not verify: " + exception.Message, exception);
        }
    }
}

/// <summary>Which of a transaction's entries a receipt is for.</summary>
public enum ReceiptSubject
{
    /// <summary>The entry that gave it its current status: the one that ended it if it was pending, or else its creation.</summary>
    Latest,

    /// <summary>The entry that created it.</summary>
    Creation,

    /// <summary>All entries that gave it its metadata: see <see cref="LedgerReceipt.MetadataVersions"/>.</summary>
    Metadata,
}

/// <summary>
/// Writes a receipt as the text of its file, which anybody can verify. Reading is not supported, since it would yield a "verified" receipt
/// without any verification.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ReceiptConverter : JsonConverter<TransactionReceipt>
{
    /// <inheritdoc/>
    public override TransactionReceipt Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException($"Use {nameof(TransactionReceipt)}.{nameof(TransactionReceipt.Verify)} to read a receipt.");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, TransactionReceipt value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        ArgumentNullException.ThrowIfNull(value);
        writer.WriteStringValue(value.File.Span);
    }
}
