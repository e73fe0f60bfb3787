using Microsoft.Extensions.Logging.Abstractions;
using Synod.Client;
using Synod.Embedded;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Gateway;
using Synod.Hosting;
using Synod.Storage.Memory;

namespace Synod.Testing;

/// <summary>
/// A ledger service in memory, empty at first. It runs the code that production runs, so its refusals, events and receipts are real. It
/// opens no file and no port, and shares nothing with other instances: tests can run in parallel.
/// </summary>
public sealed class SynodTestLedger : ILedgerHost, IAsyncDisposable, IDisposable
{
    private readonly MemoryStore _store = new();
    private readonly LocalLedgers _ledgers;

    // An application's container disposes of the ledgers that it is given, and those of a test must outlive the application.
    private readonly StartingLedgers _lent = new();
    private readonly Task _opening;
    private bool _isDisposed;

    /// <summary>A ledger service on the machine's clock.</summary>
    public SynodTestLedger()
        : this(TimeProvider.System)
    {
    }

    /// <summary>A ledger service on a clock of the test's own.</summary>
    /// <param name="time">The clock. The next call after a step forward sees the reservations that have expired by then.</param>
    public SynodTestLedger(TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(time);
        var ports = new HostPorts(
            [.. _store.Acceptors.Select(StoredAcceptor.Over)], _store.Index, _store.Signer, new CryptographicEntropy(),
            TestClock.Of(time), _store.Origin);
        _ledgers = new LocalLedgers(ports, new ShardOptions(), NullLoggerFactory.Instance);
        _lent.Open(_ledgers);

        // On the thread pool: the loops must not capture the synchronization context of a test.
        _opening = Task.Run(() => _ledgers.StartAsync(CancellationToken.None));
        Client = CreateClient(declarations: null);
    }

    /// <summary>The client to give to the code under test. It can be called at once.</summary>
    public ISynodClient Client { get; }

    ILedgerService ILedgerHost.Ledgers => _lent;

    async ValueTask<ILedgerService> ILedgerHost.OpenedAsync(CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        await _opening.WaitAsync(cancellationToken);
        return _ledgers;
    }

    /// <summary>Ends the ledgers. Later calls throw <see cref="ObjectDisposedException"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
        {
            return;
        }

        await _opening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Run(() => _ledgers.DisposeAsync().AsTask()).ConfigureAwait(false);
        _store.Dispose();
    }

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>The client of one application. Several may share this ledger, each with declarations of its own.</summary>
    internal ISynodClient ClientWith(ClientDeclarations? declarations) => declarations is null ? Client : CreateClient(declarations);

    private SynodClient CreateClient(ClientDeclarations? declarations) => EmbeddedClient.Create(
        this, new SynodClientOptions(), new GatewayOptions { AllowsPrivateWebhooks = true }, declarations: declarations);
}
