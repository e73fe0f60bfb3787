using System.Text;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// A receipt or a statement again, with each part proved against a checkpoint that a quorum of witnesses has cosigned. It waits for them.
/// </summary>
public sealed class ProveWitnessed : ILedgerQuestion<WitnessedProof>
{
    private const int PartsAtOnce = 64;

    private readonly (int Shard, ulong Position)[] _parts;

    private ProveWitnessed(IEnumerable<(int, ulong)> parts) => _parts = [.. parts];

    /// <inheritdoc/>
    public string Kind => "prove-witnessed";

    /// <summary>How many parts the answer has.</summary>
    public int Count => _parts.Length;

    /// <summary>The question for the entries of a file that this ledger has made. It keeps only their positions.</summary>
    public static ProveWitnessed Of(string file) => new(ReceiptBundle.Parse(file).Parts.Select(
        part => (ShardOrigin.TryParse(Checkpoint.Parse(part.Note.Text).Origin, out var origin) ? origin.Shard.Number : 0, part.Index)));

    /// <summary>The question for each shard's newest part. Once that is answered, this one need not wait.</summary>
    public ProveWitnessed Newest() => new(_parts.GroupBy(part => part.Shard).Select(parts => parts.Max()));

    async ValueTask<WitnessedProof> ILedgerQuestion<WitnessedProof>.AnswerAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (ledger.Info.Members is not null)
        {
            return new(null, ListLogKeys.NotInConsortium);
        }

        var file = new StringBuilder();
        foreach (var some in _parts.Chunk(PartsAtOnce))
        {
            var receipts = await Task.WhenAll(some.Select(
                part => ledger.Shards[part.Shard].AskAsync(new FindWitnessedReceipt(part.Position), cancellationToken).AsTask()));
            if (Array.IndexOf(receipts, null) is >= 0 and var unlisted)
            {
                var shard = ledger.Shards[some[unlisted].Shard].Key;
                return new(
                null, $"{shard} has no witnesses: "
                + "the service has no policy (--witnesses, or Witnesses in .NET) with a log line of its origin.");
            }

            if (file.AppendJoin("", receipts).Length > ReceiptBundle.MaxLength)
            {
                return new(null, $"With cosignatures the statement has over {ReceiptBundle.MaxLength} characters: begin it later.");
            }
        }

        return new(file.ToString(), null);
    }
}

/// <summary>A witnessed receipt or statement, or why there is none.</summary>
/// <param name="File">Its text; null if there is a problem.</param>
/// <param name="Problem">Why the ledger cannot give it, a sentence; otherwise null.</param>
public sealed record WitnessedProof(string? File, string? Problem);

/// <summary>The witnessed receipt of a chosen entry; null if the shard has no witnesses.</summary>
internal sealed record FindWitnessedReceipt(ulong Position) : ShardQuestion<string?>
{
    internal override ValueTask<string?> AnswerAsync(ShardReads shard, CancellationToken cancellationToken) =>
        shard.WitnessedReceiptAsync(Position, cancellationToken);
}
