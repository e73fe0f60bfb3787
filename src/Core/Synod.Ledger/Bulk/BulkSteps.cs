using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>A <see cref="StepBatch"/> as bytes. They travel between silos, and are never hashed, signed or kept.</summary>
/// <remarks>
/// The kind of step and the size of the transactions come first, then the transactions as <see cref="BulkTransactions"/>. Each row follows
/// with its terms, and with the vote and the decision if the kind has them. A row for a home ends with its further votes, after their
/// count.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class BulkSteps
{
    // Shard, attempt, the longest asset, vote, and decision with its time. One further vote takes less than a decision.
    private const int UsualRowSize = 4 + 4 + 16 + 40 + 40 + 8;

    /// <summary>Writes steps.</summary>
    /// <exception cref="ArgumentException">The batch is empty.</exception>
    public static ReadOnlyMemory<byte> Encode(StepBatch steps)
    {
        var transactions = BulkTransactions.Encode(steps.Transactions);
        var bytes = GC.AllocateUninitializedArray<byte>(1 + sizeof(uint) + transactions.Length + (steps.Count * UsualRowSize));
        var writer = new ByteWriter(bytes);
        writer.U8((byte)steps.Kind);
        writer.U32(transactions.Length);
        writer.Bytes(transactions);
        for (var i = 0; i < steps.Count; i++)
        {
            var (other, attempt, asset) = steps.TermsOf(i);
            writer.U32(other);
            writer.U32(attempt);
            writer.Name(asset.Value);
            if (steps.Kind != StepKind.Prepare)
            {
                EntryCodec.Write(ref writer, steps.VoteOf(i));
            }

            if (steps.Kind == StepKind.Commit)
            {
                EntryCodec.Write(ref writer, steps.DecisionOf(i).Entry);
                writer.Time(steps.DecisionOf(i).Time);
            }

            if (steps.Kind == StepKind.Decide)
            {
                writer.U8((byte)steps.FurtherVotesOf(i).Length);
                foreach (var (shard, prepared) in steps.FurtherVotesOf(i))
                {
                    writer.U32(shard);
                    EntryCodec.Write(ref writer, prepared);
                }
            }
        }

        return writer.Length <= bytes.Length ? bytes.AsMemory(0, writer.Length) : writer.Written.ToArray();
    }

    /// <summary>Reads steps.</summary>
    /// <exception cref="FormatException">The bytes are not valid steps: the message says what is wrong.</exception>
    public static StepBatch Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes, "a batch of steps");
        var kind = (StepKind)reader.U8();
        if (!Enum.IsDefined(kind))
        {
            throw reader.Fault($"there is no step {(int)kind}");
        }

        var transactions = BulkTransactions.Read(reader.Bytes((int)Math.Min(reader.U32(), int.MaxValue)));
        var terms = new StepTerms[transactions.Count];
        var votes = new EntryReference[kind == StepKind.Prepare ? 0 : terms.Length];
        var decisions = new StepDecision[kind == StepKind.Commit ? terms.Length : 0];
        var further = kind == StepKind.Decide ? new LegVote[terms.Length][] : null;
        var asset = default(Asset);
        for (var i = 0; i < terms.Length; i++)
        {
            if (!transactions.IsPosting(i))
            {
                throw reader.Fault($"transaction {i} is not a posting");
            }

            terms[i] = new StepTerms(reader.Shards(least: 0), EntryCodec.ReadOrdinal(ref reader, "attempt"), asset = reader.Asset(asset));
            if (kind != StepKind.Prepare)
            {
                votes[i] = EntryCodec.ReadReference(ref reader);
            }

            if (kind == StepKind.Commit)
            {
                decisions[i] = new StepDecision(EntryCodec.ReadReference(ref reader), reader.Time());
            }

            if (further is not null)
            {
                further[i] = ReadVotes(ref reader, after: terms[i].Other);
            }
        }

        reader.End();
        return new StepBatch(kind, transactions, terms, votes, decisions, further);
    }

    private static LegVote[] ReadVotes(ref ByteReader reader, int after)
    {
        var votes = reader.U8() is > 0 and var count ? new LegVote[count] : [];
        for (var i = 0; i < votes.Length; i++)
        {
            votes[i] = new LegVote(reader.Shards(least: 0), EntryCodec.ReadReference(ref reader));
            after = votes[i].Shard > after ? votes[i].Shard : throw reader.Fault("its votes are not in order");
        }

        return votes;
    }
}
