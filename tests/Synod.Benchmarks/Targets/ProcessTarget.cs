using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Benchmarks;

/// <summary>The embedded ledgers in this process, put together as the server does it.</summary>
internal sealed class ProcessTarget : ISumsTarget
{
    private const int AccountsInARead = 100;
    private static readonly LedgerName Ledger = LedgerName.Parse("bench");
    private readonly TransferMix _mix;
    private readonly BenchDirectory _directory;
    private readonly Store _store;
    private readonly LocalLedgers _ledgers;

    private ProcessTarget(TransferMix mix, BenchDirectory directory, Store store)
    {
        _mix = mix;
        _directory = directory;
        _store = store;
        _ledgers = store.CreateLedgers(TimeProvider.System, NullLoggerFactory.Instance);
    }

    public string Name => "process";

    public static async Task<ProcessTarget> StartAsync(
        TransferMix mix, string? parent, int acceptors, CancellationToken cancellationToken)
    {
        var directory = BenchDirectory.Create(parent);
        try
        {
            var store = DirectoryStore.Open(Path.Combine(directory.Root, "data"), acceptors, origin: null);
            var target = new ProcessTarget(mix, directory, store);
            await target._ledgers.StartAsync(cancellationToken);
            return target;
        }
        catch
        {
            directory.Dispose();
            throw;
        }
    }

    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await _ledgers.RunAsync(new CreateAndOpenLedger(new(Ledger, _mix.Accounts.Shards)), cancellationToken);
        foreach (var names in _mix.Accounts.Names.Chunk(LoadPlan.MaxBatch))
        {
            await OpenAsync(names, cancellationToken);
        }
    }

    /// <summary>Opens accounts in one request.</summary>
    public async Task OpenAsync(IEnumerable<AccountId> names, CancellationToken cancellationToken)
    {
        var results = await _ledgers.SubmitAsync(Ledger, [.. names.Select(BenchAccount.Open)], batch: null, cancellationToken);
        if (results.FirstOrDefault(r => r is not CommandResult.Done) is { } refused)
        {
            throw new BenchmarkException($"An account cannot be opened: {refused}");
        }
    }

    /// <summary>Submits commands that are no part of the load.</summary>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(IReadOnlyList<Command> commands, CancellationToken cancellationToken) =>
        _ledgers.SubmitAsync(Ledger, commands, batch: null, cancellationToken);

    public async Task<Totals> ReadTotalsAsync(AccountId id, CancellationToken cancellationToken) =>
        (await _ledgers.RunAsync(Ledger, new ReadAccounts([id]), cancellationToken))[0]!.Account.Totals;

    public ILoadConnection Connect() => new Connection(this);

    public ResourceUsage? Usage() => Benchmarks.Usage.Own();

    public async Task ReadSumsAsync(CancellationToken cancellationToken) =>
        await _ledgers.RunAsync(Ledger, new SumAccounts(new SumFilter()), cancellationToken);

    public async Task<TotalsSum> SumTotalsAsync(CancellationToken cancellationToken)
    {
        UInt128 debits = 0, credits = 0;
        foreach (var names in _mix.Accounts.Names.Chunk(AccountsInARead))
        {
            foreach (var view in await _ledgers.RunAsync(Ledger, new ReadAccounts(names), cancellationToken))
            {
                debits += view!.Account.Totals.DebitsPosted.Value;
                credits += view.Account.Totals.CreditsPosted.Value;
            }
        }

        return new TotalsSum(debits, credits);
    }

    public async Task<long?> StopAsync()
    {
        await _ledgers.DrainAsync();
        await _ledgers.DisposeAsync();
        await _store.DisposeAsync();
        return _directory.Bytes;
    }

    public async ValueTask DisposeAsync()
    {
        await _ledgers.DisposeAsync();
        await _store.DisposeAsync();
        _directory.Dispose();
    }

    private sealed class Connection(ProcessTarget target) : ILoadConnection
    {
        private readonly TransferMix _mix = target._mix;
        private TransactionBatch? _transactions;
        private uint[] _amounts = [];
        private IReadOnlyList<CommandResult> _results = [];

        public void Make(long first, int count)
        {
            _amounts = count == _amounts.Length ? _amounts : new uint[count];
            _transactions = BenchTransaction.Of(_mix, first, _amounts);
        }

        public async Task SendAsync(CancellationToken cancellationToken) =>
            _results = await target._ledgers.SubmitAsync(Ledger, _transactions!, batch: null, cancellationToken);

        public Tally Check()
        {
            var tally = default(Tally);
            for (var i = 0; i < _results.Count; i++)
            {
                tally += CommandResults.IsNew(_results, i, out _)
                    ? Tally.Done(_amounts[i])
                    : Tally.Not(_results[i].ToString());
            }

            return tally;
        }

        public void Dispose()
        {
        }
    }
}
