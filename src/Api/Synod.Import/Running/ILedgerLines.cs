using System.Numerics;

namespace Synod.Import;

/// <summary>The reads that an import and a reconciliation make of their ledger.</summary>
internal interface ILedgerLines
{
    /// <summary>An account's postings, the newest first; <paramref name="before"/> is null for no end.</summary>
    IAsyncEnumerable<BookedLine> ReadAsync(AccountId account, Timestamp from, Timestamp? before);

    /// <summary>The metadata of a transaction, empty if it was erased; null if the transaction is reversed, or is a reversal.</summary>
    Task<Metadata?> FindStandingAsync(TransactionId id);

    /// <summary>Those of some transactions that exist.</summary>
    Task<IReadOnlyDictionary<TransactionId, BookedTransaction>> FindAsync(IEnumerable<TransactionId> ids);

    /// <summary>The transactions whose metadata has a pair.</summary>
    IAsyncEnumerable<BookedTransaction> FindMarkedAsync(string key, string value);

    /// <summary>An account; null if there is none with this id.</summary>
    Task<BookedAccount?> FindAccountAsync(AccountId account);

    /// <summary>The asset with which the chart opens an account on its first use; null if the chart does not open it.</summary>
    Task<Asset?> FindChartAssetAsync(AccountId account);

    /// <summary>True if an account has a debit limit, or will get one from the chart when it is opened.</summary>
    Task<bool> IsLimitedAsync(AccountId account);

    /// <summary>An account's debits less its credits, of all postings that are effective before a time.</summary>
    Task<BigInteger> ReadDebitAsync(AccountId account, Timestamp before);
}

/// <summary>An account of the ledger.</summary>
internal sealed record BookedAccount(Asset Asset, NormalSide Side)
{
    /// <summary>Its newest metadata; empty if that was erased.</summary>
    public Metadata Metadata { get; init; } = Metadata.None;

    /// <summary>How often it was changed.</summary>
    public int Revision { get; init; }
}

/// <summary>A posting on an account's statement.</summary>
/// <param name="Id">Its transaction.</param>
/// <param name="EffectiveAt">Its date.</param>
/// <param name="Debit">Its debits less its credits.</param>
/// <param name="IsDated">True if it was given a date; false if it took effect when it was recorded.</param>
internal sealed record BookedLine(TransactionId Id, Timestamp EffectiveAt, BigInteger Debit, bool IsDated);

/// <summary>A transaction of the ledger.</summary>
/// <param name="Transfers">The transfers that it posted, or still reserves.</param>
/// <param name="Metadata">Its newest metadata; empty if that was erased.</param>
/// <param name="EffectiveAt">Its date; null if nothing is posted.</param>
internal sealed record BookedTransaction(
    TransactionId Id, IReadOnlyList<Transfer> Transfers, string Reference, Metadata Metadata, Timestamp? EffectiveAt)
{
    /// <summary>How often its metadata was changed.</summary>
    public int Revision { get; init; }

    /// <summary>For a capture or a refund, the reference of the first transaction.</summary>
    public string? OriginalReference { get; init; }

    /// <summary>The transaction that it reverses, wholly or in part; null for none.</summary>
    public TransactionId? Reverses { get; init; }

    /// <summary>True if <c>synod import undo</c> has reversed it.</summary>
    public bool IsUndone { get; init; }

    /// <summary>True if it is such a reversal.</summary>
    public bool IsUndo { get; init; }
}

/// <summary>Lookups and sums on top of <see cref="ILedgerLines"/>.</summary>
internal static class BookedTransactions
{
    /// <summary>The transactions with some ids of lines, and those under which undone ones went in again.</summary>
    public static async Task<Dictionary<TransactionId, BookedTransaction>> FindImportsAsync(this ILedgerLines ledger, TransactionId[] ids)
    {
        var all = new Dictionary<TransactionId, BookedTransaction>();
        for (var undos = 0; ids.Length > 0; undos++)
        {
            foreach (var (id, found) in await ledger.FindAsync(ids.Select(id => ImportedLine.IdAfter(id, undos))))
            {
                all[id] = found;
            }

            ids = [.. ids.Where(id => all.GetValueOrDefault(ImportedLine.IdAfter(id, undos)) is { IsUndone: true })];
        }

        return all;
    }

    /// <summary>An account's debits less its credits in some transfers.</summary>
    public static BigInteger DebitOf(this IReadOnlyList<Transfer> transfers, AccountId account)
    {
        var debit = BigInteger.Zero;
        foreach (var transfer in transfers)
        {
            debit += (BigInteger)transfer.Amount.Value * (transfer.Debit == account ? 1 : transfer.Credit == account ? -1 : 0);
        }

        return debit;
    }
}
