using System.Buffers;
using System.Buffers.Binary;
using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>The answer to <see cref="BulkTransactions"/> as bytes (docs/reference/formats.md, "Bulk results").</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class BulkResults
{
    /// <summary>The media type of such an answer.</summary>
    public const string MediaType = "application/vnd.synod.results";

    internal const byte Version = 1;
    private const int HeadSize = 5;
    private const int DoneSize = 2 + 4 + 8 + 8 + 8;

    /// <summary>Begins an answer.</summary>
    /// <param name="output">The destination.</param>
    /// <param name="count">How many results follow.</param>
    public static void WriteHead(IBufferWriter<byte> output, int count)
    {
        var head = output.GetSpan(HeadSize);
        head[0] = Version;
        BinaryPrimitives.WriteUInt32BigEndian(head[1..], (uint)count);
        output.Advance(HeadSize);
    }

    /// <summary>Writes one result.</summary>
    public static void Write(IBufferWriter<byte> output, in BulkResult result)
    {
        if (!result.IsDone)
        {
            var writer = new ByteWriter(stackalloc byte[512]);
            writer.U16(result.Status);
            writer.Name(result.Problem);
            writer.Str16(result.Detail);
            output.Write(writer.Written);
            return;
        }

        var span = output.GetSpan(DoneSize);
        BinaryPrimitives.WriteUInt16BigEndian(span, (ushort)result.Status);
        BinaryPrimitives.WriteUInt32BigEndian(span[2..], (uint)result.Shard);
        BinaryPrimitives.WriteUInt64BigEndian(span[6..], result.Height);
        BinaryPrimitives.WriteUInt64BigEndian(span[14..], result.Index);
        BinaryPrimitives.WriteUInt64BigEndian(span[22..], (ulong)result.Timestamp.Microseconds);
        output.Advance(DoneSize);
    }

    /// <summary>Reads a whole answer.</summary>
    /// <exception cref="FormatException">The bytes are not a valid answer: the message says what is wrong.</exception>
    public static BulkResult[] Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new BulkResultReader(bytes);
        var results = new BulkResult[reader.Count];
        for (var i = 0; i < results.Length; i++)
        {
            results[i] = reader.Next();
        }

        reader.End();
        return results;
    }
}

/// <summary>The outcome of one of <see cref="BulkTransactions"/>: where its entry is, or why there is none.</summary>
/// <param name="Status">
/// 201 for new, 200 for a repeat; otherwise the HTTP status that the transaction would have had in its own request.
/// </param>
/// <param name="Shard">The shard of its entry; 0 if there is none.</param>
/// <param name="Height">The block of its entry; 0 if there is none.</param>
/// <param name="Index">The position of its entry in the shard's tree; 0 if there is none.</param>
/// <param name="Timestamp">The time of its entry's block; 0 if there is none.</param>
/// <param name="Problem">The name of the problem (docs/reference/api/errors.md); empty if it was done.</param>
/// <param name="Detail">A sentence about this occurrence of the problem; empty if it was done.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct BulkResult(
    int Status, int Shard, ulong Height, ulong Index, Timestamp Timestamp, string Problem, string Detail)
{
    /// <summary>The status of a new transaction.</summary>
    public const int Created = 201;

    /// <summary>The status of a repeated transaction.</summary>
    public const int Repeated = 200;

    /// <summary>True if it is in the chain.</summary>
    public bool IsDone => Status is Created or Repeated;

    /// <summary>The result for a transaction that is in the chain.</summary>
    public static BulkResult Done(bool isRepeat, int shard, ulong height, ulong index, Timestamp timestamp) =>
        new(isRepeat ? Repeated : Created, shard, height, index, timestamp, "", "");

    /// <summary>The result for a transaction that is not in the chain.</summary>
    public static BulkResult Not(int status, string problem, string detail) => new(status, 0, 0, 0, default, problem, detail);
}

/// <summary>
/// Reads <see cref="BulkResults"/> one by one. Bytes that the writer would not have written are a <see cref="FormatException"/> that names
/// the fault and its byte.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public ref struct BulkResultReader
{
    private const int MinSize = 2 + 1 + 2;
    private const int MinProblemStatus = 400;
    private const int MaxProblemStatus = 599;
    private ByteReader _reader;

    /// <summary>Reads the header.</summary>
    /// <exception cref="FormatException">The header is invalid, or it announces more than the bytes can hold.</exception>
    public BulkResultReader(ReadOnlySpan<byte> bytes)
    {
        _reader = new ByteReader(bytes, "an answer to transactions");
        _reader.Version(BulkResults.Version);
        var count = _reader.U32();
        Count = count <= _reader.Left / MinSize ? (int)count : throw _reader.Fault($"it ends before its {count} results");
    }

    /// <summary>How many results there are.</summary>
    public int Count { get; }

    /// <summary>The next result.</summary>
    /// <exception cref="FormatException">The bytes are not a valid result.</exception>
    public BulkResult Next()
    {
        int status = _reader.U16();
        if (status is BulkResult.Created or BulkResult.Repeated)
        {
            return new BulkResult(status, _reader.Shards(least: 0), _reader.U64(), _reader.U64(), _reader.Time(), "", "");
        }

        if (status is < MinProblemStatus or > MaxProblemStatus)
        {
            throw _reader.Fault($"{status} is not the status of a result");
        }

        var problem = _reader.Str8();
        return problem.Length > 0
            ? BulkResult.Not(status, problem, _reader.Str16())
            : throw _reader.Fault("a problem in it has no name");
    }

    /// <summary>Call this after the last result.</summary>
    /// <exception cref="FormatException">Bytes are left over.</exception>
    public readonly void End() => _reader.End();
}
