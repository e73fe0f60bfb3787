using Synod.Client;

namespace Synod.Gateway;

/// <summary>
/// The operations of the endpoints, some of which the embedded client calls directly. They take parsed values, check no rights, and throw a
/// <see cref="ProblemException"/> for a refusal.
/// </summary>
internal abstract partial class LedgerCall
{
    protected const string EraseKind = "erase-metadata";

    /// <summary>Sends a request to the ledgers.</summary>
    public abstract Task<T> SendAsync<T>(IRunnable<T> request);

    /// <summary>Reads the stamp that a ledger's cursors carry. It does not count as a request.</summary>
    public abstract ValueTask<LedgerStamp> ReadStampAsync(LedgerName ledger);

    public Task<T> AskAsync<T>(LedgerName ledger, ILedgerQuestion<T> question) => SendAsync(new Ask<T>(ledger, question));

    /// <summary>Asks for something that may be large.</summary>
    public virtual Task<T> AskInTurnAsync<T>(LedgerName ledger, ILedgerQuestion<T> question) => AskAsync(ledger, question);

    public Task<IReadOnlyList<LedgerInfo>> ListLedgersAsync(ListLedgers query) =>
        ReadAsync("list-ledgers", null, (ledgers, token) => ledgers.FindLedgersAsync(query, token));

    /// <summary>A page of ledgers, and its last name if more follow.</summary>
    public async Task<(IReadOnlyList<LedgerInfo> Ledgers, LedgerName? Next)> ReadLedgerPageAsync(ListLedgers query)
    {
        var found = await ListLedgersAsync(query with { Limit = query.Limit + 1 });
        return found.Count > query.Limit ? (found.Take(query.Limit).ToArray(), found[query.Limit - 1].Name) : (found, null);
    }

    /// <summary>A ledger as the list has it; null if there is none. That needs none of its shards.</summary>
    public async Task<LedgerInfo?> FindListedAsync(LedgerName ledger) =>
        (await ListLedgersAsync(new ListLedgers(1, Among: [ledger]))).SingleOrDefault();

    /// <summary>Asks for a ledger's calendar. That needs none of the ledger's shards.</summary>
    /// <exception cref="UnavailableException">This version does not know the ledger's time zone.</exception>
    public Task<LedgerCalendar> ReadCalendarAsync(LedgerName ledger) =>
        ReadAsync("read-calendar", ledger, (ledgers, token) => ledgers.ReadCalendarAsync(ledger, token));

    public Task<ShardHeads> ReadHeadPageAsync(LedgerName? after, int count) =>
        ReadAsync("read-heads", null, (ledgers, token) => ledgers.ReadHeadPageAsync(after, count, token));

    public Task<ShardHeads> AddChangedHeadsAsync(ShardHeads recent, Timestamp since) =>
        ReadAsync("read-heads", null, (ledgers, token) => ledgers.AddChangedHeadsAsync(recent, since, token));

    public Task<ShardHeads> AddNewHeadsAsync(ShardHeads recent, Timestamp since) =>
        ReadAsync("read-heads", null, (ledgers, token) => ledgers.AddNewHeadsAsync(recent, since, token));

    public Task<ShardHeads> AddStoredHeadAsync(ShardHeads recent, LedgerName ledger) =>
        ReadAsync("read-heads", null, (ledgers, token) => ledgers.AddStoredHeadAsync(recent, ledger, token));

    public Task<BlockVotes?> ReadVotesAsync(ShardKey shard, ulong height) =>
        ReadAsync("read-votes", shard.Ledger, (ledgers, token) => ledgers.ReadVotesAsync(shard, height, token));

    public Task<bool> NoteFollowerAsync(LedgerName ledger, NoteFollower note, bool readsAll) =>
        ReadAsync(note.Kind, ledger, (ledgers, token) => ledgers.NoteFollowerAsync(ledger, note, readsAll, token));

    public Task<IReadOnlyList<KnownFollower>> ListFollowersAsync(LedgerName ledger, ListReplicas list) =>
        ReadAsync(list.Kind, ledger, (ledgers, token) => ledgers.ListFollowersAsync(ledger, list, token));

    public Task<LedgerCreation> JoinAsync(LedgerName ledger, Membership membership) =>
        WriteAsync("join-consortium", ledger, (ledgers, token) => ledgers.JoinAsync(membership, token));

    public Task<LedgerView?> FindLedgerAsync(LedgerName ledger) =>
        ReadAsync("find-ledger", ledger, (ledgers, token) => ledgers.FindLedgerAsync(ledger, token));

    public async Task<LedgerDetails> ReadLedgerAsync(LedgerName ledger) =>
        ResponseMapper.Of(await FindLedgerAsync(ledger) ?? throw new ProblemException(NotFoundProblems.Ledger(ledger)));

    public Task<DeletionStatus> DeleteLedgerAsync(LedgerName ledger) =>
        ChangeStateAsync("delete-ledger", ledger, (ledgers, token) => ledgers.Deletions.DeleteAsync(ledger, token));

    public Task<DeletionStatus> UndeleteLedgerAsync(LedgerName ledger) =>
        ChangeStateAsync("undelete-ledger", ledger, (ledgers, token) => ledgers.Deletions.UndeleteAsync(ledger, token));

    public Task<DeletionStatus> PurgeLedgerAsync(LedgerName ledger, bool force) =>
        ChangeStateAsync("purge-ledger", ledger, (ledgers, token) => ledgers.Deletions.PurgeAsync(ledger, force, token));

    public Task<DeletionStatus> ReadDeletionAsync(LedgerName ledger) =>
        ReadAsync("find-deletion", ledger, (ledgers, token) => ledgers.Deletions.FindAsync(ledger, token));

    public async Task<LedgerDetails> CloseBooksAsync(LedgerName ledger, Timestamp before)
    {
        ProblemMapper.Done(await WriteAsync("close-books", ledger, (ledgers, token) => ledgers.CloseBooksAsync(ledger, before, token)));
        try
        {
            return await ReadLedgerAsync(ledger);
        }
        catch (UnavailableException e)
        {
            throw new OutcomeUnknownException("The books were closed, and cannot be read now: repeat the request to see them.", e);
        }
    }

    public async Task<ChartDetails> SetChartAsync(LedgerName ledger, ChangeChart change) =>
        ResponseMapper.Of(await WriteAsync(change.Kind, ledger, (ledgers, token) => ledgers.AskAsync(ledger, change, token)));

    public async Task<ErasureDetails> EraseMetadataAsync(LedgerName ledger, MetadataOwner owner) => ResponseMapper.Of(
        await WriteAsync(EraseKind, ledger, (ledgers, token) => ledgers.EraseMetadataAsync(ledger, owner, token))
        ?? throw new ProblemException(
            owner.Account is { } account
                ? NotFoundProblems.Account(ledger, account)
                : NotFoundProblems.Transaction(ledger, owner.Transaction!.Value)));

    /// <summary>Asks for a page or a proof of an account, which must exist.</summary>
    public async Task<T> AskAboutAsync<T>(LedgerName ledger, AccountId id, ILedgerQuestion<T?> question)
        where T : class => await AskInTurnAsync(ledger, question) ?? throw new ProblemException(NotFoundProblems.Account(ledger, id));

    /// <summary>Reads accounts as of one moment. All must exist.</summary>
    /// <param name="knownText">The text from which <see cref="Past.Known"/> was read; null for none.</param>
    public async Task<(AccountView[] Views, Client.AccountList List)> ReadAccountsAsync(
        LedgerName ledger, IReadOnlyList<AccountId> ids, Past? past, string? knownText = null)
    {
        var stamp = past is null ? default : await ReadStampAsync(ledger);
        if (knownText is not null)
        {
            KnownText.RequireOwn(ledger, stamp, knownText);
        }

        var read = past is null
            ? new PastAccounts(await AskAsync(ledger, new ReadAccounts(ids)), [])
            : await AskAsync(ledger, new ReadPast(ids, past));
        AccountView[] views =
            [.. read.Accounts.Select((view, i) => view ?? throw new ProblemException(NotFoundProblems.Account(ledger, ids[i])))];
        var known = past is null ? null : KnownText.Write(ledger, stamp, read.Known);
        return (views, new([.. views.Select(ResponseMapper.Of)]) { EffectiveBefore = past?.Before, Known = known });
    }

    public Task<StatementPage> ReadStatementAsync(
        LedgerName ledger, AccountId id, string order, DateRange dates, StatementPosition? place, int limit,
        ReadConsistency consistency = ReadConsistency.Strong) => AskAboutAsync<StatementPage>(ledger, id, new ReadStatement(
            id, place?.Position, limit, order == ListOrders.OldestFirst, order == ListOrders.NewestDateFirst ? dates : null, consistency,
            place?.Height));

    public async Task<string> ReadReceiptAsync(LedgerName ledger, TransactionId id, ReceiptOf of) =>
        await AskAsync(ledger, new FindReceipt(id, of)) ?? throw new ProblemException(NotFoundProblems.Transaction(ledger, id));

    public async Task<MetadataHistory> ReadMetadataHistoryAsync(LedgerName ledger, TransactionId id, AccessKeys? keys) => ResponseMapper.Of(
        await AskInTurnAsync(ledger, new ReadMetadataVersions(id))
            ?? throw new ProblemException(NotFoundProblems.Transaction(ledger, id)), keys);

    // A repeat's place is that of the transaction, and not that of an earlier change.
    public async Task<GrantExpiryDetails> ChangeGrantAsync(LedgerName ledger, ChangeGrant change, string? ambiguity = null)
    {
        var result = await SendAsync(new SubmitOne("change-grant", ledger, change) { Ambiguity = ambiguity });
        return ProblemMapper.Done(result) is { IsRepeat: false, Place: var place }
            ? new GrantExpiryDetails(place.Shard, place.Height, place.Index, place.Timestamp)
            : new GrantExpiryDetails(null, null, null, null);
    }

    /// <summary>The account after a command about it.</summary>
    public async Task<AccountDetails> ReadBackAsync(LedgerName ledger, AccountId id, CommandResult result) => ResponseMapper.Of(
        await ReadBackAsync<AccountView>(ledger, result, consistency => new FindAccount(id, null, consistency), view => view.Seen));

    /// <summary>The transaction after a command about it.</summary>
    public Task<TransactionView> ReadBackAsync(LedgerName ledger, TransactionId id, CommandResult result) =>
        ReadBackAsync<TransactionView>(ledger, result, consistency => new FindTransaction(id, consistency), view => view.Seen);

    private async Task<T> ReadBackAsync<T>(
        LedgerName ledger, CommandResult result, Func<ReadConsistency, ILedgerQuestion<T?>> question, Func<T, Seen> seen)
        where T : class
    {
        var place = ProblemMapper.Done(result).Place;
        try
        {
            var view = await AskAsync(ledger, question(ReadConsistency.Local));
            if (view is null || seen(view).Height < place.Height)
            {
                view = await AskAsync(ledger, question(ReadConsistency.Strong));
            }

            return view ?? throw new InvalidOperationException("The item that was just written cannot be found.");
        }
        catch (UnavailableException e)
        {
            // "Unavailable" would wrongly claim that nothing happened.
            throw new OutcomeUnknownException(
                "The write succeeded, but its result cannot be read now. Repeat the request with the same id to see it.", e);
        }
    }

    // Other writes to the directory count as malformed.
    private Task<T> ChangeStateAsync<T>(string kind, LedgerName ledger, Func<ILedgerService, CancellationToken, ValueTask<T>> run) =>
        ledger == LedgerName.Directory
            ? throw new ProblemException(new(ProblemType.LedgerConflict, $"'{ledger}' lists the ledgers, and cannot be deleted."))
            : WriteAsync(kind, ledger, run);

    private Task<T> ReadAsync<T>(string kind, LedgerName? ledger, Func<ILedgerService, CancellationToken, ValueTask<T>> run) =>
        SendAsync(new PlainRead<T>(kind, ledger, run));

    private Task<T> WriteAsync<T>(string kind, LedgerName ledger, Func<ILedgerService, CancellationToken, ValueTask<T>> run) =>
        SendAsync(new PlainWrite<T>(kind, ledger, run));
}
