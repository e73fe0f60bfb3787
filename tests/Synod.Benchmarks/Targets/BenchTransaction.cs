using System.Text;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>The transactions of a load, built as a program that embeds the ledger would build them.</summary>
internal static class BenchTransaction
{
    /// <summary>Transaction number <paramref name="number"/> of a load.</summary>
    public static SubmitTransaction Of(TransferMix mix, long number) => Of(mix, number, stackalloc uint[1])[0];

    /// <summary>Transactions of a load.</summary>
    /// <param name="mix">The load.</param>
    /// <param name="first">The number of the first of them.</param>
    /// <param name="amounts">Receives the amount of each transaction. Its length sets the number of transactions.</param>
    public static TransactionBatch Of(TransferMix mix, long first, Span<uint> amounts)
    {
        Span<byte> id = stackalloc byte[TransferMix.IdLength];
        var names = mix.Accounts.Names;
        var builder = new TransactionBatchBuilder(amounts.Length);
        for (var i = 0; i < amounts.Length; i++)
        {
            var transfer = mix.At(first + i);
            mix.WriteId(first + i, id);
            amounts[i] = mix.TotalOf(transfer);
            if (!builder.TryAddTransfer(names[transfer.Debit].AsSpan(), names[transfer.Credit].AsSpan(), new Amount(transfer.Amount))
                || !(mix.IsReal ? TryAddReal(builder, mix, transfer.Debit, id) : builder.TryAdd(id)))
            {
                throw new BenchmarkException($"Transaction {first + i} of the load is malformed.");
            }
        }

        return builder.Build();
    }

    private static bool TryAddReal(TransactionBatchBuilder builder, TransferMix mix, int payer, ReadOnlySpan<byte> id)
    {
        var (names, order) = (mix.Accounts.Names, Encoding.ASCII.GetString(id));
        return builder.TryAddTransfer(names[payer].AsSpan(), names[mix.FeeAccountOf(payer)].AsSpan(), new Amount(TransferMix.Fee))
            && Metadata.TryCreate([new("channel", "web"), new("order", order)], out var metadata, out _)
            && builder.TryAdd(id, Reference.Parse(order), new TransactionOptions(null, metadata));
    }
}
