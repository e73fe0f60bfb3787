using System.Text;
using Synod.Proofs;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Builds one file of an account's statement (docs/reference/formats.md, "Statement"); null if there is no such account. A file has the
/// postings of one page of the account's entries, so its memory does not depend on the statement's size. The first file fixes the
/// statement's bounds, and later postings do not change the other files.
/// </summary>
/// <param name="Id">The account.</param>
public abstract record ProveStatement(AccountId Id) : ILedgerQuery<StatementProof?>
{
    /// <summary>The <see cref="StatementProof.File.Next"/> of the file before; null for the first file.</summary>
    public StatementPlace? Place { get; init; }

    /// <inheritdoc/>
    public string Kind => "prove-statement";

    async ValueTask<StatementProof?> ILedgerQuery<StatementProof?>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        // This strong read first posts the account's parts of any cross-shard transactions that other shards have decided.
        if (await ledger.RunAsync(new FindAccount(Id), cancellationToken) is not { } view)
        {
            return null;
        }

        return Place is { } place
            ? await ContinueAsync(ledger, "", place.Page, place.Last, cancellationToken)
            : await BeginAsync(ledger, view.Account, cancellationToken);
    }

    /// <summary>Finds the statement's bounds, and builds its first file with <see cref="ContinueAsync"/>.</summary>
    private protected abstract Task<StatementProof> BeginAsync(LedgerShards ledger, Account account, CancellationToken cancellationToken);

    /// <summary>The read of a page of entries, and the position at which the entries end, if their order is that of the chain.</summary>
    private protected abstract (ReadStatement Read, ulong? End) PageAt(ulong? page, ulong last);

    /// <summary>Builds a file.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="first">The statement's first part in its first file, and otherwise empty.</param>
    /// <param name="page">The <see cref="ReadStatement.Place"/> of the file's entries.</param>
    /// <param name="last">The position of the statement's last part.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    private protected async Task<StatementProof> ContinueAsync(
        LedgerShards ledger, string first, ulong? page, ulong last, CancellationToken cancellationToken)
    {
        var parts = new StatementParts(ledger, Id);
        var file = new StringBuilder(first);
        var (read, end) = PageAt(page, last);

        // A page of pending transactions has no posting, and a file is never empty.
        while (await parts.AppendPostingsAsync(file, read, end, cancellationToken) is { } next)
        {
            if (file.Length > first.Length)
            {
                return new StatementProof.File(file.ToString(), new StatementPlace(next.Place!.Value, last));
            }

            read = next;
        }

        // The page was a strong read, so the shard has every entry that an earlier file can name.
        return await ledger.ShardOf(Id).RunAsync(new FindEntryReceipt(last), cancellationToken) is { } receipt
            ? new StatementProof.File(file.Append(receipt).ToString(), Next: null)
            : new StatementProof.WrongInput(StatementInput.Place, "The cursor is not of this statement. Start again with the first file.");
    }
}

/// <summary>Proves the postings that were recorded between two entries, in that order.</summary>
/// <param name="Id">The account.</param>
/// <param name="From">The position in the shard's tree of a stated balance, or 0 for the account's opening.</param>
/// <param name="To">The position of a later stated balance; null for the current balance, which is recorded for this.</param>
public sealed record ProveRecordedStatement(AccountId Id, ulong From, ulong? To) : ProveStatement(Id)
{
    private protected override async Task<StatementProof> BeginAsync(
        LedgerShards ledger, Account account, CancellationToken cancellationToken)
    {
        var parts = new StatementParts(ledger, Id);
        var begin = From == 0 ? account.OpenedAt : From;
        if (await parts.FindBoundAsync(begin, cancellationToken) is not { } first)
        {
            return new StatementProof.WrongInput(StatementInput.From, parts.NoBoundAt(begin));
        }

        if (To is { } to && (to == account.OpenedAt || await parts.FindBoundAsync(to, cancellationToken) is null))
        {
            return new StatementProof.WrongInput(StatementInput.To, parts.NoBoundAt(to));
        }

        if (To < begin)
        {
            return new StatementProof.WrongInput(StatementInput.To, $"The statement begins at entry {begin}, and cannot end before it.");
        }

        var end = To ?? await parts.StateBalanceAsync(cancellationToken);
        return end == begin
            ? new StatementProof.File(first, Next: null)
            : await ContinueAsync(ledger, first, begin + 1, end, cancellationToken);
    }

    private protected override (ReadStatement Read, ulong? End) PageAt(ulong? page, ulong last) =>
        (new ReadStatement(Id, page, ReadStatement.MaxLimit, IsOldestFirst: true), last);
}

/// <summary>
/// Proves the postings that are effective in a closed period, newest first. If its books are still open, the query throws a
/// <see cref="RefusedException"/>.
/// </summary>
/// <param name="Id">The account.</param>
/// <param name="From">The first moment of the period.</param>
/// <param name="Before">The first moment after it.</param>
/// <param name="MayState">True to record the balances at the period's two ends, if they were never recorded.</param>
public sealed record ProvePeriodStatement(AccountId Id, Timestamp From, Timestamp Before, bool MayState) : ProveStatement(Id)
{
    private protected override async Task<StatementProof> BeginAsync(
        LedgerShards ledger, Account account, CancellationToken cancellationToken)
    {
        // The later date comes first, so that a period which is still open writes no entry.
        if (await FindBalanceAsync(ledger, Before, cancellationToken) is not { } closing)
        {
            return new StatementProof.NotStated(Before);
        }

        return await FindBalanceAsync(ledger, From, cancellationToken) is { } opening
            ? await ContinueAsync(ledger, closing.Receipt, page: null, Receipt.Parse(opening.Receipt).Index, cancellationToken)
            : new StatementProof.NotStated(From);
    }

    private protected override (ReadStatement Read, ulong? End) PageAt(ulong? page, ulong last) =>
        (new ReadStatement(Id, page, ReadStatement.MaxLimit, Dates: new DateRange(From, Before)), null);

    // An entry under an earlier signing key will do, since the period's postings need that key too.
    private async Task<ClosedBalanceProof?> FindBalanceAsync(LedgerShards ledger, Timestamp date, CancellationToken cancellationToken) =>
        await ledger.RunAsync(new ProveClosedBalance(Id, date, MayState: false), cancellationToken)
        ?? (MayState ? await ledger.RunAsync(new ProveClosedBalance(Id, date, MayState: true), cancellationToken) : null);
}

/// <summary>Where the next file of a statement begins.</summary>
/// <param name="Page">The <see cref="ReadStatement.Place"/> of its entries.</param>
/// <param name="Last">The position of the statement's last part in the shard's tree.</param>
public readonly record struct StatementPlace(ulong Page, ulong Last);

/// <summary>The arguments of a <see cref="ProveStatement"/> that name entries.</summary>
public enum StatementInput
{
    /// <summary><see cref="ProveRecordedStatement.From"/></summary>
    From,

    /// <summary><see cref="ProveRecordedStatement.To"/></summary>
    To,

    /// <summary><see cref="ProveStatement.Place"/></summary>
    Place,
}

/// <summary>One file of a statement, or why there is none.</summary>
public abstract record StatementProof
{
    private StatementProof()
    {
    }

    /// <summary>A file.</summary>
    /// <param name="Text">Its parts, at least one.</param>
    /// <param name="Next">Where the next file begins; null if this is the last.</param>
    public sealed record File(string Text, StatementPlace? Next) : StatementProof;

    /// <summary>An argument names an entry that does not fit.</summary>
    /// <param name="Input">The argument.</param>
    /// <param name="Why">A sentence that says what is wrong with it.</param>
    public sealed record WrongInput(StatementInput Input, string Why) : StatementProof;

    /// <summary>No entry records the account's balance at an end of the period, and the query may not write one.</summary>
    /// <param name="Date">That end.</param>
    public sealed record NotStated(Timestamp Date) : StatementProof;
}
