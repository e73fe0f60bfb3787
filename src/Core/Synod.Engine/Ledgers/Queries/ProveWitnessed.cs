using System.Text;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Rebuilds a receipt or a balance proof so that each of its entries is proved against a checkpoint that a quorum of witnesses has
/// cosigned. The query waits for those cosignatures.
/// </summary>
public sealed class ProveWitnessed : ILedgerQuery<WitnessedProof>
{
    private const int PartsAtOnce = 64;

    private readonly (int Shard, ulong Position)[] _parts;

    private ProveWitnessed(IEnumerable<(int, ulong)> parts) => _parts = [.. parts];

    /// <inheritdoc/>
    public string Kind => "prove-witnessed";

    /// <summary>How many entries the query proves.</summary>
    public int Count => _parts.Length;

    /// <summary>
    /// Creates the query for the entries of a receipt or balance proof that this ledger issued. Only the entries' positions are kept.
    /// </summary>
    public static ProveWitnessed Of(string file) => new(ReceiptBundle.Parse(file).Parts.Select(
        part => (ShardOrigin.TryParse(Checkpoint.Parse(part.Note.Text).Origin, out var origin) ? origin.Shard.Number : 0, part.Index)));

    /// <summary>
    /// Returns a query for only the newest of these entries on each shard. Once that query has completed, the witnesses have cosigned all
    /// the entries, so the full query does not have to wait.
    /// </summary>
    public ProveWitnessed Newest() => new(_parts.GroupBy(part => part.Shard).Select(parts => parts.Max()));

    async ValueTask<WitnessedProof> ILedgerQuery<WitnessedProof>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (ledger.Info.Members is not null)
        {
            return new(null, ListLogKeys.NotInConsortium);
        }

        var file = new StringBuilder();
        foreach (var some in _parts.Chunk(PartsAtOnce))
        {
            var receipts = await Task.WhenAll(some.Select(
                part => ledger.Shards[part.Shard].RunAsync(new FindWitnessedReceipt(part.Position), cancellationToken).AsTask()));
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

/// <summary>A receipt or balance proof with the witnesses' cosignatures, or why there is none.</summary>
/// <param name="File">Its text; null if there is a problem.</param>
/// <param name="Problem">A sentence that says why the ledger cannot give the proof; null on success.</param>
public sealed record WitnessedProof(string? File, string? Problem);

/// <summary>Builds the receipt of a committed entry, with the witnesses' cosignatures; null if the shard has no witnesses.</summary>
[WireName("find-witnessed-receipt")]
internal sealed record FindWitnessedReceipt([Field(1)] ulong Position) : ShardOperation<string?>
{
    internal override ValueTask<string?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        shard.Reads.WitnessedReceiptAsync(Position, cancellationToken);
}
