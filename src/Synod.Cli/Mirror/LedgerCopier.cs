using Synod.Client;

namespace Synod.Cli;

/// <summary>Brings the rows of a ledger up to date. Several calls may run at once, each for another ledger.</summary>
internal sealed class LedgerCopier(SynodClient client, MirrorDatabase database, MirrorProgress progress)
{
    private long _blocks;
    private long _accounts;
    private long _transactions;

    /// <summary>How much it has written so far, in all ledgers.</summary>
    public (long Blocks, long Accounts, long Transactions) Written =>
        (Interlocked.Read(ref _blocks), Interlocked.Read(ref _accounts), Interlocked.Read(ref _transactions));

    /// <summary>Copies the blocks that a ledger has now, and the tables lack. This wakes the ledger.</summary>
    /// <param name="bar">Counts the blocks.</param>
    /// <exception cref="CliException">The tables have another chain of this name, or another mirror writes them.</exception>
    public async Task CopyAsync(LedgerName name, ProgressBar bar, CancellationToken cancellationToken)
    {
        try
        {
            var details = await client.ReadLedgerAsync(name, cancellationToken);
            var ledger = MirroredLedger.Of(details);
            var mirrored = progress.FindConfirmed(name) ?? await BeginAsync(ledger, details, cancellationToken);
            var feed = new LedgerFeed(client, details, mirrored, cancellationToken);
            bar.Expect(details.Heads.Sum(head => (double)head.Height) - mirrored.Sum(shard => (double)shard.Height));
            await CopyAsync(feed, ledger, bar, cancellationToken);
            progress.Confirm(name, feed.Mirrored);
        }
        catch
        {
            // Some batches may be written, and a user may change the rows before the next attempt. So that one reads the tables.
            progress.Forget(name);
            throw;
        }
    }

    /// <summary>Deletes the rows of a ledger.</summary>
    /// <returns>False if it had none.</returns>
    public Task<bool> DeleteAsync(LedgerName name, CancellationToken cancellationToken)
    {
        progress.Forget(name);
        return database.DeleteAsync(name, cancellationToken);
    }

    private async Task<IReadOnlyList<MirroredShard>> BeginAsync(
        MirroredLedger ledger, LedgerDetails details, CancellationToken cancellationToken)
    {
        var mirrored = await database.BeginAsync(ledger, details.Shards, cancellationToken);
        MirroredShard.CheckAreOf(mirrored, details);
        return mirrored;
    }

    private async Task CopyAsync(LedgerFeed feed, MirroredLedger ledger, ProgressBar bar, CancellationToken cancellationToken)
    {
        // The next blocks are read while the database writes.
        var next = Task.Run(feed.ReadAsync, cancellationToken);
        while (await next is { Blocks: > 0 } batch)
        {
            next = Task.Run(feed.ReadAsync, cancellationToken);
            await database.WriteAsync(ledger, batch, cancellationToken);
            Interlocked.Add(ref _blocks, batch.Blocks);
            Interlocked.Add(ref _accounts, batch.Accounts.Count);
            Interlocked.Add(ref _transactions, batch.Transactions.Count);
            bar.Advance(batch.Blocks);
        }
    }
}
