using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>Fills a buffer with unpredictable bytes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public delegate void RandomSource(Span<byte> buffer);

/// <summary>
/// The salts and commitments for the transactions of one block. Those of consecutive transactions are drawn in one call and hashed
/// together: alone, each costs more than the execution of its transaction.
/// </summary>
/// <param name="random">The source of the salts.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DrawnSalts(RandomSource random)
{
    private const int AtOnce = 64;

    private TransactionBatch? _transactions;
    private int _first;
    private byte[] _salts = [];
    private Hash256[] _commitments = [];
    private byte[] _inputs = [];
    private ReadOnlyMemory<byte>[] _rows = [];

    /// <summary>The salt and the commitment of a transaction that has metadata.</summary>
    internal (MetadataSalt Salt, Hash256 Commitment) Of(TransactionBatch transactions, int number)
    {
        if (transactions != _transactions || number < _first || number >= _first + _commitments.Length)
        {
            _transactions = transactions;
            _first = number;
            Draw(transactions, Math.Min(AtOnce, transactions.Count - number));
        }

        return (new MetadataSalt(SaltAt(number - _first)), _commitments[number - _first]);
    }

    private ReadOnlySpan<byte> SaltAt(int row) => _salts.AsSpan(row * MetadataSalt.Size, MetadataSalt.Size);

    private void Draw(TransactionBatch transactions, int count)
    {
        if (_rows.Length != count)
        {
            _salts = new byte[count * MetadataSalt.Size];
            _rows = new ReadOnlyMemory<byte>[count];
        }

        random(_salts);
        var writer = new ByteWriter(_inputs);
        Span<int> ends = stackalloc int[count + 1];
        for (var row = 0; row < count; row++)
        {
            MetadataCommitment.WriteInput(ref writer, transactions.MetadataOf(_first + row), SaltAt(row));
            ends[row + 1] = writer.Length;
        }

        // The writer has taken a larger buffer then.
        if (writer.Length > _inputs.Length)
        {
            _inputs = writer.Written.ToArray();
        }

        for (var row = 0; row < count; row++)
        {
            _rows[row] = _inputs.AsMemory(ends[row]..ends[row + 1]);
        }

        _commitments = Hash256.OfEach(_rows);
    }
}
