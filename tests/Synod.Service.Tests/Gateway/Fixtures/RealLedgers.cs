using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Storage.Sqlite;

namespace Synod.Gateway.Tests;

/// <summary>Real ledgers in a temporary directory, with webhooks and a running clock.</summary>
internal sealed class RealLedgers : IAsyncDisposable
{
    // These limits run on the real clock, and are no test's subject.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly string _path;
    private readonly SqliteStoreDirectory _store;
    private readonly LocalLedgers _ledgers;

    private RealLedgers(string path)
    {
        _path = path;
        _store = SqliteStoreDirectory.OpenOrCreate(path, 1, "test.example", TimeProvider.System);
        _ledgers = new LocalLedgers(
            new HostPorts(
                [.. _store.Acceptors.Select(a => new Func<Ledger.ShardKey, IAcceptor>(shard => new StoredAcceptor(shard, a.Store!)))],
                _store.Index, _store.Signer, new CryptographicEntropy(), TimeProvider.System, _store.Origin)
            {
                Format = _store.Format,
            },
            new ShardOptions { AcceptorTimeout = Patience, SubmitTimeout = Patience, HoldTimeout = Patience },
            NullLoggerFactory.Instance);
    }

    public ILedgerService Service => _ledgers;

    public ICheckpointSigner Signer => _store.Signer;

    /// <summary>A new store without ledgers.</summary>
    public static async Task<RealLedgers> StartAsync()
    {
        var ledgers = new RealLedgers(Directory.CreateTempSubdirectory("synod-gateway-").FullName);
        await ledgers._ledgers.StartAsync(default);
        return ledgers;
    }

    /// <summary>A gateway over new ledgers, one of which is "bank" with cash (unlimited) and two customers.</summary>
    public static async Task<(RealLedgers Ledgers, GatewayHost Host)> StartWithBankAsync(int shards, GatewayOptions? options = null)
    {
        var ledgers = await StartAsync();
        var host = await GatewayHost.StartAsync(options, service: ledgers._ledgers);
        await host.OpenBankAsync(shards);
        return (ledgers, host);
    }

    /// <summary>The same ledgers as another process of a cluster has them.</summary>
    public SharedLedgers Share(Ledger.LedgerName? silent = null) => new(_ledgers, _store.Signer) { Silent = silent };

    /// <summary>The first shard of a ledger.</summary>
    public IShard ShardOf(Ledger.LedgerName ledger) => _ledgers.Shards.Single(shard => shard.Key == new Ledger.ShardKey(ledger, 0));

    public async ValueTask DisposeAsync()
    {
        await _ledgers.DisposeAsync();
        await _store.DisposeAsync();
        Directory.Delete(_path, recursive: true);
    }
}
