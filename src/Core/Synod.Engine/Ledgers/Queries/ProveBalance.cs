using System.Text;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Proves an account's balance, and optionally all postings that led to it (docs/reference/formats.md, "Statement"); null if there is no
/// such account. Only entries can be proved, so the query first writes an entry that records the balance, unless an entry from today
/// already has the current balance. The proof is one file of limited size, and <see cref="ProveStatement"/> builds a series.
/// </summary>
/// <param name="Id">The account.</param>
/// <param name="From">
/// Where the proof's history starts: the position in the shard's tree of an earlier recorded balance, or 0 for the account's opening. Null
/// proves the balance alone.
/// </param>
public sealed record ProveBalance(AccountId Id, ulong? From) : ILedgerQuery<BalanceProof?>
{
    // A proof with more characters than this counts as long. A ledger builds only one long proof at a time, to bound its memory.
    private const int LongStatement = 1 << 20;

    private static readonly string TooLong =
        $"The statement has over {ReceiptBundle.MaxLength} characters. Get it in several files, from GET …/statement/files.";

    /// <inheritdoc/>
    public string Kind => "prove-balance";

    async ValueTask<BalanceProof?> ILedgerQuery<BalanceProof?>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        // This strong read first posts the account's parts of any cross-shard transactions that other shards have decided.
        if (await ledger.RunAsync(new FindAccount(Id), cancellationToken) is not { } view)
        {
            return null;
        }

        var parts = new StatementParts(ledger, Id);
        var file = new StringBuilder();
        var begin = From == 0 ? view.Account.OpenedAt : From;
        if (begin is { } first)
        {
            if (await parts.FindBoundAsync(first, cancellationToken) is not { } receipt)
            {
                return new BalanceProof(null, parts.NoBoundAt(first));
            }

            file.Append(receipt);
        }

        var end = await parts.StateBalanceAsync(cancellationToken);
        if (end == begin)
        {
            // The entry at which the proof starts still records the current balance, so that entry's receipt is the whole proof.
            return new BalanceProof(file.ToString(), null);
        }

        var isLong = false;
        try
        {
            var page = begin + 1 < end ? new ReadStatement(Id, begin + 1, ReadStatement.MaxLimit, IsOldestFirst: true) : null;
            while (page is not null && file.Length <= ReceiptBundle.MaxLength)
            {
                if (!isLong && file.Length > LongStatement)
                {
                    await ledger.LongStatements.WaitAsync(cancellationToken);
                    isLong = true;
                }

                page = await parts.AppendPostingsAsync(file, page, end, cancellationToken);
            }

            file.Append(await FindEntryReceipt.OfChosenAsync(ledger.ShardOf(Id), end, cancellationToken));
            return file.Length > ReceiptBundle.MaxLength ? new BalanceProof(null, TooLong) : new BalanceProof(file.ToString(), null);
        }
        finally
        {
            if (isLong)
            {
                ledger.LongStatements.Release();
            }
        }
    }
}

/// <summary>
/// Finds the position of the newest entry that records an account's balance; null if there is none that is still current.
/// </summary>
/// <param name="Id">The account.</param>
/// <param name="Since">An entry from before this time is ignored.</param>
[WireName("find-stated-balance")]
internal sealed record FindStatedBalance([Field(1)] AccountId Id, [Field(2)] Timestamp Since) : ShardOperation<ulong?>
{
    internal override async ValueTask<ulong?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        var (account, size, signer) = shard.Read(
            state => (state.TryGetAccount(Id, out var found) ? found : null, state.TreeSize, state.Signers.Newest!));

        // Ignore an entry from before a change of the signing key: its receipt would not verify with the key that is published now.
        return await shard.Reads.StatedBalancesAsync(Id, size, 1, cancellationToken) is [var newest]
            && newest.After == account?.Totals && newest.Place.Timestamp >= Since && newest.Place.Index > signer.Position
            ? newest.Place.Index
            : null;
    }
}
