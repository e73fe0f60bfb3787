using System.Numerics;
using System.Text;
using Synod.Ledger;

namespace Synod.Import.Tests;

/// <summary>An import books no line that it has not compared with all postings which an application made.</summary>
public sealed class LongHistoryTests
{
    [Theory]
    [InlineData(50_000, true, false, "1 new")]
    [InlineData(50_001, true, false, "similar-transaction: bank has a long history: its postings up to 2020-01-01 were not compared")]
    [InlineData(50_001, true, true, "1 new")]
    [InlineData(60_000, false, false, "1 new")]
    public async Task A_line_is_refused_if_the_postings_of_others_are_too_many(int postings, bool hasOthers, bool allows, string outcome)
    {
        const string Lines = "Date,Text,Amount\n2025-11-05,Coffee,-3.50\n";
        var map = await Downloads.MapOfAsync(Lines, "--asset EUR --account bank");
        using var scratch = new ScratchFiles(Path.GetTempPath(), "", CancellationToken.None);
        var file = new StatementFile(new MemoryStream(Encoding.UTF8.GetBytes(Lines)), CancellationToken.None);
        var ledger = new ImportLedger(default, LedgerCalendar.OfUtc);
        var source = new OldPostings(postings, hasOthers);
        var target = new DryRun();

        var run = await Rehearsal.RunAsync(
            map, file, scratch, ledger.Calendar, new ImportTally(), target,
            lines => new(target, new ImportGuard(map, lines, source, ledger, scratch, allows), source, ledger));

        var found = run.Tally.Shown is [var refused] ? $"{refused.Problem}: {refused.Detail}" : run.Tally.Describe();
        Assert.StartsWith(outcome, found, StringComparison.Ordinal);
    }

    // Imports, and behind them perhaps an application's pair of a payment and its refund. The payment has the amount of the file's line.
    private sealed class OldPostings(int count, bool hasOthers) : ILedgerLines
    {
        private static readonly BookedLine Old =
            new(TransactionId.Parse("old"), LedgerCalendar.OfUtc.BeginOf(new DateOnly(2020, 1, 1)), 1, IsDated: true);

        private static readonly BookedLine Payment = Old with { Id = TransactionId.Parse("payment"), Debit = -3_50 };
        private static readonly BookedLine Refund = Old with { Id = TransactionId.Parse("refund"), Debit = 3_50 };

        private static readonly BookedTransaction[] Known =
        [
            new(Old.Id, [], "", Metadata.None.With(ImportedLine.FileKey, "file"), Old.EffectiveAt),
            new(Payment.Id, [], "", Metadata.None, Old.EffectiveAt),
            new(Refund.Id, [], "", Metadata.None, Old.EffectiveAt) { Reverses = Payment.Id },
        ];

        public IAsyncEnumerable<BookedLine> ReadAsync(AccountId account, Timestamp from, Timestamp? before) =>
            Enumerable.Repeat(Old, count - 2).Concat(hasOthers ? [Refund, Payment] : [Old, Old])
                .Where(line => from <= line.EffectiveAt).ToAsyncEnumerable();

        public Task<IReadOnlyDictionary<TransactionId, BookedTransaction>> FindAsync(IEnumerable<TransactionId> ids) =>
            Task.FromResult<IReadOnlyDictionary<TransactionId, BookedTransaction>>(
                Known.IntersectBy(ids, known => known.Id).ToDictionary(known => known.Id));

        public IAsyncEnumerable<BookedTransaction> FindMarkedAsync(string key, string value) => AsyncEnumerable.Empty<BookedTransaction>();

        public Task<bool> IsLimitedAsync(AccountId account) => Task.FromResult(false);

        public Task<Metadata?> FindStandingAsync(TransactionId id) => throw new NotSupportedException();

        public Task<BookedAccount?> FindAccountAsync(AccountId account) => throw new NotSupportedException();

        public Task<Asset?> FindChartAssetAsync(AccountId account) => throw new NotSupportedException();

        public Task<BigInteger> ReadDebitAsync(AccountId account, Timestamp before) => throw new NotSupportedException();
    }
}
