using System.Text;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Ledgers;

/// <summary>Builds the parts of an account's statement (docs/reference/formats.md, "Statement"): its bounds and its postings.</summary>
internal sealed class StatementParts(LedgerShards ledger, AccountId account)
{
    private const int ReceiptsAtOnce = 64;

    private readonly IShard _shard = ledger.ShardOf(account);

    /// <summary>The sentence for a position at which <see cref="FindBoundAsync"/> has found no bound.</summary>
    public string NoBoundAt(ulong position) =>
        $"Entry {position} of shard {_shard.Key.Number} is not a stated balance of the account '{account}'.";

    /// <summary>The receipt of an entry that opens the account or states its balance; null if the position has no such entry.</summary>
    public async Task<string?> FindBoundAsync(ulong position, CancellationToken cancellationToken)
    {
        var receipt = await _shard.RunAsync(new FindEntryReceipt(position), cancellationToken);
        var isBound = receipt is not null && EntryCodec.Decode(Receipt.Parse(receipt).Entry) switch
        {
            AccountOpened opened => opened.Id == account,
            BalanceStated stated => stated.Id == account,
            _ => false,
        };
        return isBound ? receipt : null;
    }

    /// <summary>
    /// Returns the position of an entry that states the current balance. It writes one, unless an entry from today has that balance.
    /// </summary>
    public async Task<ulong> StateBalanceAsync(CancellationToken cancellationToken)
    {
        if (await _shard.RunAsync(new FindStatedBalance(account, BeginOfToday()), cancellationToken) is { } known)
        {
            return known;
        }

        return (await _shard.SubmitAsync([new StateBalance(account)], default, cancellationToken))[0] switch
        {
            CommandResult.Done done => done.Place.Index,
            CommandResult.Refused { Why: { Code: RefusalCode.NotYours } refusal } => throw new RefusedException(refusal),
            CommandResult.Failed { Why: UnavailableException why } => throw why,
            var other => throw new UnavailableException(
                UnavailableReason.Overloaded, $"The balance of '{account}' was not recorded in time. Try again.",
                (other as CommandResult.Failed)?.Why),
        };
    }

    /// <summary>Reads one page of the account's entries, and appends the receipts of its postings.</summary>
    /// <param name="file">Gets the receipts.</param>
    /// <param name="read">The read of the page.</param>
    /// <param name="end">The position at which the entries end; null if the read's dates end them.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    /// <returns>The read of the next page; null if there is none.</returns>
    public async Task<ReadStatement?> AppendPostingsAsync(
        StringBuilder file, ReadStatement read, ulong? end, CancellationToken cancellationToken)
    {
        var page = await _shard.RunAsync(read, cancellationToken);
        var limit = end ?? ulong.MaxValue;
        ulong[] left = [.. page!.Lines.Where(line => line.Place.Index < limit && line.HasPosted).Select(line => line.Place.Index)];
        while (left.Length > 0)
        {
            var receipts = await FindEntryReceipts.OfChosenAsync(_shard, [.. left.Take(ReceiptsAtOnce)], cancellationToken);
            file.AppendJoin("", receipts);
            left = left[receipts.Count..];
        }

        return page.Next < limit ? read with { Place = page.Next } : null;
    }

    private Timestamp BeginOfToday()
    {
        var calendar = LedgerCalendar.TryFind(ledger.Info.TimeZone, out var found) ? found : LedgerCalendar.OfUtc;
        var today = calendar.DayOf(Timestamp.From(ledger.Time.GetUtcNow()));
        return calendar.TryFind(today.ToDateTime(TimeOnly.MinValue), out var begin) ? begin : default;
    }
}
