using System.Text;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Proves an account's balance, and optionally all postings that led to it (docs/reference/formats.md, "Statement"); null if there is no
/// such account. Only entries can be proved, so the query first writes an entry that records the balance, unless an entry from today
/// already has the current balance.
/// </summary>
/// <param name="Id">The account.</param>
/// <param name="From">
/// Where the proof's history starts: the position in the shard's tree of an earlier recorded balance, or 0 for the account's opening. Null
/// proves the balance alone.
/// </param>
public sealed record ProveBalance(AccountId Id, ulong? From) : ILedgerQuery<BalanceProof?>
{
    private const int LinesAtOnce = 1_000;
    private const int ReceiptsAtOnce = 64;

    // A proof with more characters than this counts as long. A ledger builds only one long proof at a time, to bound its memory.
    private const int LongStatement = 1 << 20;

    /// <inheritdoc/>
    public string Kind => "prove-balance";

    async ValueTask<BalanceProof?> ILedgerQuery<BalanceProof?>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        // This strong read first posts the account's parts of any cross-shard transactions that other shards have decided.
        if (await ledger.RunAsync(new FindAccount(Id), cancellationToken) is not { } view)
        {
            return null;
        }

        var shard = ledger.ShardOf(Id);
        var file = new StringBuilder();
        var begin = From == 0 ? view.Account.OpenedAt : From;
        if (begin is { } first)
        {
            if (await shard.RunAsync(new FindEntryReceipt(first), cancellationToken) is not { } receipt || !IsBeginning(receipt))
            {
                return new BalanceProof(null, $"Entry {first} of shard {shard.Key.Number} is not a stated balance of the account '{Id}'.");
            }

            file.Append(receipt);
        }

        var end = await shard.RunAsync(new FindStatedBalance(Id, BeginOfToday(ledger)), cancellationToken)
            ?? await StateAsync(shard, cancellationToken);
        if (end == begin)
        {
            // The entry at which the proof starts still records the current balance, so that entry's receipt is the whole proof.
            return new BalanceProof(file.ToString(), null);
        }

        var isLong = false;
        try
        {
            for (ulong? next = begin + 1; next < end && file.Length <= ReceiptBundle.MaxLength;)
            {
                if (!isLong && file.Length > LongStatement)
                {
                    await ledger.LongStatements.WaitAsync(cancellationToken);
                    isLong = true;
                }

                next = await AppendPostingsAsync(file, shard, next.Value, end, cancellationToken);
            }

            file.Append(await FindEntryReceipt.OfChosenAsync(shard, end, cancellationToken));
            return file.Length > ReceiptBundle.MaxLength
                ? new BalanceProof(null, $"The statement has over {ReceiptBundle.MaxLength} characters: begin with a newer balance.")
                : new BalanceProof(file.ToString(), null);
        }
        finally
        {
            if (isLong)
            {
                ledger.LongStatements.Release();
            }
        }
    }

    private static Timestamp BeginOfToday(LedgerShards ledger)
    {
        var calendar = LedgerCalendar.TryFind(ledger.Info.TimeZone, out var found) ? found : LedgerCalendar.OfUtc;
        var today = calendar.DayOf(Timestamp.From(ledger.Time.GetUtcNow()));
        return calendar.TryFind(today.ToDateTime(TimeOnly.MinValue), out var begin) ? begin : default;
    }

    private bool IsBeginning(string receipt) => EntryCodec.Decode(Receipt.Parse(receipt).Entry) switch
    {
        AccountOpened opened => opened.Id == Id,
        BalanceStated stated => stated.Id == Id,
        _ => false,
    };

    private async Task<ulong> StateAsync(IShard shard, CancellationToken cancellationToken) =>
        (await shard.SubmitAsync([new StateBalance(Id)], default, cancellationToken))[0] switch
        {
            CommandResult.Done done => done.Place.Index,
            CommandResult.Refused { Why: { Code: RefusalCode.NotYours } refusal } => throw new RefusedException(refusal),
            CommandResult.Failed { Why: UnavailableException why } => throw why,
            var other => throw new UnavailableException(
                UnavailableReason.Overloaded, $"The balance of '{Id}' was not recorded in time. Try again.",
                (other as CommandResult.Failed)?.Why),
        };

    /// <summary>
    /// Reads one page of the account's statement, and appends the receipts of its postings before position <paramref name="end"/>.
    /// </summary>
    /// <returns>Where the next page begins; null if there is none.</returns>
    private async Task<ulong?> AppendPostingsAsync(
        StringBuilder file, IShard shard, ulong from, ulong end, CancellationToken cancellationToken)
    {
        var page = await shard.RunAsync(new ReadStatement(Id, from, LinesAtOnce, IsOldestFirst: true), cancellationToken);
        var posted = page!.Lines.Where(line => line.Place.Index < end && line.HasPosted).Select(line => line.Place.Index);
        ulong[] left = [.. posted];
        while (left.Length > 0)
        {
            var receipts = await FindEntryReceipts.OfChosenAsync(shard, [.. left.Take(ReceiptsAtOnce)], cancellationToken);
            file.AppendJoin("", receipts);
            left = left[receipts.Count..];
        }

        return page.Next;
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
