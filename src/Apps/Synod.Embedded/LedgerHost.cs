using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Synod.Hosting;
using Synod.Storage.Sqlite;

namespace Synod.Embedded;

/// <summary>Opens the ledgers of a directory when they are first needed, and closes them with the application.</summary>
internal sealed partial class LedgerHost : ILedgerHost, IAsyncDisposable, IDisposable
{
    private readonly SynodLedgerOptions _options;
    private readonly DirectoryRules _rules;
    private readonly TimeProvider _time;
    private readonly ILoggerFactory _logs;
    private readonly LedgerDeclarations _declarations;
    private readonly HttpWitnesses? _witnesses;
    private readonly StartingLedgers _ledgers = new();
    private readonly LeaderStandby _standby;
    private readonly TroubleGauge _troubles;
    private readonly Lazy<Task> _opening;
    private bool _isDisposed;

    /// <param name="environment">Null in a program without a host.</param>
    public LedgerHost(
        IOptions<SynodLedgerOptions> options, TimeProvider time, ILoggerFactory logs, LedgerDeclarations declarations,
        IHostEnvironment? environment = null)
    {
        _options = options.Value;
        _rules = DirectoryRules.Of(_options) with { IsDevelopment = environment?.IsDevelopment() };
        _time = LedgerClock.Over(time);
        _logs = logs;
        _declarations = declarations;
        _witnesses = HttpWitnesses.Open(_options.Witnesses, Warn);

        // Uses the system clock, not the application's: other processes and file times use the system clock too.
        _standby = new LeaderStandby(_ => Task.FromResult(OpenStore()), _ledgers, TimeProvider.System, logs.CreateLogger<LeaderStandby>());
        _troubles = new TroubleGauge(() => _ledgers.Health.Troubles);
        _opening = new Lazy<Task>(() => Task.Run(OpenAsync));
    }

    public ILedgerService Ledgers => _ledgers;

    public ValueTask<ILedgerService> OpenedAsync(CancellationToken cancellationToken)
    {
        if (_opening is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
        {
            return new(_ledgers);
        }

        ObjectDisposedException.ThrowIf(_isDisposed, typeof(Client.ISynodClient));
        return WaitAsync(cancellationToken);
    }

    /// <summary>Answers the accepted calls, then closes the files.</summary>
    public async ValueTask DisposeAsync()
    {
        _troubles.Dispose();
        if (Interlocked.Exchange(ref _isDisposed, true) || !_opening.IsValueCreated)
        {
            return;
        }

        // If opening failed, the call that triggered it has already received the exception.
        await _opening.Value.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_opening.Value.IsCompletedSuccessfully)
        {
            await _standby.StopAsync();
            await _standby.DisposeAsync();
        }
    }

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    private async ValueTask<ILedgerService> WaitAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _opening.Value.WaitAsync(cancellationToken);
            return _ledgers;
        }
        catch (StoreDirectoryException e)
        {
            throw new SynodUnavailableException(e.Message, e);
        }
    }

    private async Task OpenAsync()
    {
        // The first call may open the store, whose timers and loops outlive that call.
        ShardTracing.BeginBackground();
        try
        {
            await _standby.OpenAsync(CancellationToken.None);
            await _standby.ServeAsync(DeclareAsync, CancellationToken.None);
        }
        catch
        {
            await _standby.DisposeAsync();
            throw;
        }
    }

    private Task DeclareAsync(ILedgerService ledgers) => _declarations.ApplyAsync(
        EmbeddedClient.Create(new Opened(ledgers), _options.Client, _options.Gateway), waits: false, CancellationToken.None);

    private OpenLedgers OpenStore()
    {
        var store = DirectoryStore.Open(_options.Data, _options.Acceptors, _options.Origin, key: null, _options.MaxFormat, _rules);
        if (store.IsNew)
        {
            LogCreated(_logs.CreateLogger<LedgerHost>(), store.Place);
        }

        foreach (var warning in store.Warnings)
        {
            Warn(warning);
        }

        return store.OpenLedgers(new ShardOptions(_options), _options.WarnAt, _time, _logs, memberships: null, _witnesses);
    }

    private void Warn(string warning) => LogWarning(_logs.CreateLogger<LedgerHost>(), warning);

    /// <summary>An embedded ledger has found no store.</summary>
    [LoggerMessage(EventId = 2300, Level = LogLevel.Information, Message = Store.CreationNotice + " in {Place}")]
    private static partial void LogCreated(ILogger log, string place);

    /// <summary>An embedded ledger's store or witness policy needs attention.</summary>
    /// <seealso href="docs/operate/runbooks.md#the-store-warns"/>
    [LoggerMessage(EventId = 2301, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogWarning(ILogger log, string warning);

    private sealed record Opened(ILedgerService Ledgers) : ILedgerHost
    {
        public ValueTask<ILedgerService> OpenedAsync(CancellationToken cancellationToken) => new(Ledgers);
    }
}
