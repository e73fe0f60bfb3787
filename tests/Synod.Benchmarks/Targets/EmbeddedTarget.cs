using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Embedded;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>The ledger as a user's program embeds it: an injected client that takes batches of transactions as columns.</summary>
internal sealed class EmbeddedTarget : ISumsTarget
{
    private static readonly LedgerName Ledger = LedgerName.Parse("bench");
    private readonly TransferMix _mix;
    private readonly BenchDirectory _directory;
    private readonly ServiceProvider _services;
    private readonly ISynodClient _client;

    private EmbeddedTarget(TransferMix mix, BenchDirectory directory, int acceptors)
    {
        (_mix, _directory) = (mix, directory);
        _services = new ServiceCollection()
            .AddSynodLedger(new SynodLedgerOptions { Data = Path.Combine(directory.Root, "data"), Acceptors = acceptors })
            .BuildServiceProvider();
        _client = _services.GetRequiredService<ISynodClient>();
    }

    public string Name => "embedded";

    public static EmbeddedTarget Create(TransferMix mix, string? parent, int acceptors) =>
        new(mix, BenchDirectory.Create(parent), acceptors);

    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await _client.CreateLedgerAsync(Ledger, _mix.Accounts.Shards, cancellationToken);
        foreach (var names in _mix.Accounts.Names.Chunk(LoadPlan.MaxBatch))
        {
            var results = await _client.OpenAccountsAsync(Ledger, [.. names.Select(BenchAccount.Open)], cancellationToken);
            if (results.FirstOrDefault(r => !r.IsDone) is { } refused)
            {
                throw new BenchmarkException($"An account cannot be opened: {refused}");
            }
        }
    }

    public ILoadConnection Connect() => new Connection(this);

    public ResourceUsage? Usage() => Benchmarks.Usage.Own();

    public async Task ReadSumsAsync(CancellationToken cancellationToken) =>
        await _client.ReadBalancesAsync(Ledger, cancellationToken: cancellationToken).ToListAsync(cancellationToken);

    public async Task<TotalsSum> SumTotalsAsync(CancellationToken cancellationToken)
    {
        UInt128 debits = 0, credits = 0;
        foreach (var names in _mix.Accounts.Names.Chunk(SynodClient.MaxAccounts))
        {
            foreach (var account in await _client.ReadAccountsAsync(Ledger, names, cancellationToken))
            {
                debits += account.DebitsPosted.Value;
                credits += account.CreditsPosted.Value;
            }
        }

        return new TotalsSum(debits, credits);
    }

    public async Task<long?> StopAsync()
    {
        await _services.DisposeAsync();
        return _directory.Bytes;
    }

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        _directory.Dispose();
    }

    private sealed class Connection(EmbeddedTarget target) : ILoadConnection
    {
        private uint[] _amounts = [];
        private TransactionBatch? _transactions;
        private IReadOnlyList<ItemResult> _results = [];
        private bool _isNew;

        public void Make(long first, int count)
        {
            _amounts = count == _amounts.Length ? _amounts : new uint[count];
            _transactions = BenchTransaction.Of(target._mix, first, _amounts);
        }

        public async Task SendAsync(CancellationToken cancellationToken)
        {
            if (_amounts.Length == 1)
            {
                _isNew = (await target._client.SubmitAsync(Ledger, _transactions![0], cancellationToken)).IsNew;
            }
            else
            {
                _results = await target._client.SubmitManyAsync(Ledger, _transactions!, cancellationToken);
            }
        }

        public Tally Check()
        {
            if (_amounts.Length == 1)
            {
                return _isNew ? Tally.Done(_amounts[0]) : Tally.Not("repeated");
            }

            var tally = default(Tally);
            for (var i = 0; i < _results.Count; i++)
            {
                var result = _results[i];
                tally += result.Status == 201 ? Tally.Done(_amounts[i]) : Tally.Not(result.ToString());
            }

            return tally;
        }

        public void Dispose()
        {
        }
    }
}
