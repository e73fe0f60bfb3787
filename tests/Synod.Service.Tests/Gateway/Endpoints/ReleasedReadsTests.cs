using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Gateway.Tests;

/// <summary>Programs of version 1.1 read through methods of <see cref="StartingLedgers"/> and <see cref="ILedgerService"/>.</summary>
public class ReleasedReadsTests
{
    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly AccountId A = AccountId.Parse("a");
    private static readonly TransactionId T = TransactionId.Parse("t");

    private readonly StartingLedgers _ledgers = new();

    [Fact]
    public async Task Each_asks_its_record()
    {
        const ReadConsistency Local = ReadConsistency.Local;
        await using var watched = new WatchedLedgers();
        await watched.CreateLedgerAsync(new CreateLedger(Bank, 1), default);
        _ledgers.Open(watched);
        var (now, dates, filter) = (new AsOf(1, null), new DateRange(null, new Timestamp(5)), new AccountFilter("a", null));
        var (past, sums, place) = (new Past(new Timestamp(5), []), new SumFilter("a", 1), new ChainPlace(default, 0, 7));
        var (transactions, events) = (new TransactionFilter { Account = A }, new EventFilter("a", EventKinds.Posted));
        AccountId[] accounts = [A];
        ulong[] from = [1];

        await AsksAsync(new FindAccount(A, now, Local), _ledgers.FindAccountAsync(Bank, A, now, Local, default));
        await AsksAsync(new ReadAccounts(accounts), _ledgers.ReadAccountsAsync(Bank, accounts, default));
        await AsksAsync(new ReadPast(accounts, past), _ledgers.ReadPastAsync(Bank, accounts, past, default));
        await AsksAsync(new ListAccounts(filter, A, 9), _ledgers.ListAccountsAsync(Bank, filter, A, 9, default));
        await AsksAsync(new SumAccounts(sums), _ledgers.SumAccountsAsync(Bank, sums, default));
        await AsksAsync(new ReadStatement(A, 8, 9, Consistency: Local), _ledgers.ReadStatementAsync(Bank, A, 8, 9, Local, default));
        await AsksAsync(new ReadStatement(A, 8, 9, true, null, Local), _ledgers.ReadStatementFromAsync(Bank, A, 8, 9, Local, default));
        await AsksAsync(
            new ReadStatement(A, 8, 9, false, dates, Local), _ledgers.ReadDatedStatementAsync(Bank, A, dates, 8, 9, Local, default));
        await AsksAsync(new FindTransaction(T, Local), _ledgers.FindTransactionAsync(Bank, T, Local, default));
        await AsksAsync(
            new ListTransactions(transactions, place, 9), _ledgers.ListTransactionsAsync(Bank, transactions, place, 9, default));
        await AsksAsync(new ReadEvents(events, from, 9), _ledgers.ReadEventsAsync(Bank, events, from, 9, default, default));
        await AsksAsync(new FindReceipt(T, ReceiptOf.Creation), _ledgers.FindReceiptAsync(Bank, T, ReceiptOf.Creation, default));
        await AsksAsync(new ProveBalance(A, 7), _ledgers.ProveBalanceAsync(Bank, A, 7, default));
        await AsksAsync(new ListVerifierKeys(), _ledgers.VerifierKeysAsync(Bank, default));
        await AsksAsync(new ListKeyChanges(), _ledgers.KeyChangesAsync(Bank, default));
        await AsksAsync(new FindCheckpoint(1), _ledgers.CheckpointAsync(Bank, 1, default));
        await AsksAsync(new FindBlock(1, 7), _ledgers.FindBlockAsync(Bank, 1, 7, default));

        async Task AsksAsync<T>(ILedgerQuestion<T> expected, ValueTask<T> answer)
        {
            await answer;
            Assert.Equal(expected, watched.Questions[^1]);
        }
    }
}
