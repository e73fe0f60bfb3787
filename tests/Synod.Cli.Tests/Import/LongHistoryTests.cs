using System.Numerics;
using System.Text;
using Synod.Ledger;

namespace Synod.Import.Tests;

/// <summary>An import compares a limited number of old postings, and says so.</summary>
public sealed class LongHistoryTests
{
    [Theory]
    [InlineData(50_000, null)]
    [InlineData(50_001, "bank has a long history: its postings up to 2020-01-01 were not compared")]
    public async Task An_import_names_the_postings_that_it_has_not_compared(int postings, string? warning)
    {
        const string Lines = "Date,Text,Amount\n2025-11-05,Coffee,-3.50\n";
        var map = await Downloads.MapOfAsync(Lines, "--asset EUR --account bank");
        using var scratch = new ScratchFiles(Path.GetTempPath(), "", CancellationToken.None);
        var file = new StatementFile(new MemoryStream(Encoding.UTF8.GetBytes(Lines)), CancellationToken.None);
        var ledger = new ImportLedger(default, LedgerCalendar.OfUtc);
        var source = new OldPostings(postings);
        var target = new DryRun();

        var run = await Rehearsal.RunAsync(
            map, file, scratch, ledger.Calendar, new ImportTally(), target,
            lines => new(target, new ImportGuard(map, lines, source, ledger, scratch, allowsSimilar: false), source, ledger));

        Assert.Equal(warning, run.Warning);
    }

    private sealed class OldPostings(int count) : ILedgerLines
    {
        private static readonly BookedLine Old =
            new(TransactionId.Parse("old"), LedgerCalendar.OfUtc.BeginOf(new DateOnly(2020, 1, 1)), 1, IsDated: true);

        public IAsyncEnumerable<BookedLine> ReadAsync(AccountId account, Timestamp from, Timestamp? before) =>
            Enumerable.Repeat(Old, from <= Old.EffectiveAt ? count : 0).ToAsyncEnumerable();

        public Task<IReadOnlyDictionary<TransactionId, BookedTransaction>> FindAsync(IEnumerable<TransactionId> ids) =>
            Task.FromResult<IReadOnlyDictionary<TransactionId, BookedTransaction>>(new Dictionary<TransactionId, BookedTransaction>());

        public IAsyncEnumerable<BookedTransaction> FindMarkedAsync(string key, string value) => AsyncEnumerable.Empty<BookedTransaction>();

        public Task<bool> IsLimitedAsync(AccountId account) => Task.FromResult(false);

        public Task<Metadata?> FindStandingAsync(TransactionId id) => throw new NotSupportedException();

        public Task<(Asset Asset, NormalSide Side)?> FindAccountAsync(AccountId account) => throw new NotSupportedException();

        public Task<Asset?> FindChartAssetAsync(AccountId account) => throw new NotSupportedException();

        public Task<BigInteger> ReadDebitAsync(AccountId account, Timestamp before) => throw new NotSupportedException();
    }
}
