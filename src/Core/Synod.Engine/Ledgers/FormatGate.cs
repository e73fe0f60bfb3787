using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Ports;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Raises the store format safely while the store is in use. A process checks the format only when it opens the store, so an older process
/// that is already running would not notice a raise. This class therefore refuses to raise the format until every running process supports
/// and allows the new one.
/// </summary>
/// <param name="store">Reads and writes the store's format number; null for a store that has none.</param>
/// <param name="time">The clock for timeouts.</param>
public sealed partial class FormatGate(IStoreFormat? store, TimeProvider time) : IFormatGate
{
    /// <summary>The default <see cref="ProcessName"/>.</summary>
    internal const string OwnProcess = "this process";

    // The timeout for reading the format for the status, which must respond even while the store does not.
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(1);

    // The highest store format that is safe to use: the store is known to have it, and no check for older processes is outstanding.
    private volatile int _settled;

    // A lower bound of the store's format.
    private volatile int _known = store?.FormatAtOpening ?? StoreFormats.OldestWritten;

    // The highest format that needs no further write, because the store's opening or this process has finished raising it.
    private volatile int _written = Math.Min(store?.FormatAtOpening ?? StoreFormats.OldestWritten, StoreFormats.OldestWritten);

    // True from just before the format is raised until a second check, made after the raise, has found no process that is too old.
    private volatile bool _isInDoubt;

    /// <inheritdoc cref="EngineOptions.MaxFormat"/>
    public int? MaxFormat { get; init; }

    /// <summary>This process's name in the error message, if its own <see cref="MaxFormat"/> prevents a raise.</summary>
    public string ProcessName { get; init; } = OwnProcess;

    /// <summary>Receives a warning each time that the store format is raised.</summary>
    public ILogger Log { get; init; } = NullLogger.Instance;

    /// <summary>The other processes that use the store; null if there are none.</summary>
    public IFormatPeers? Peers { get; init; }

    /// <summary>Contains one warning if the store's format is already above <see cref="MaxFormat"/>; otherwise empty.</summary>
    public IReadOnlyList<string> Warnings => _known > MaxFormat
        ? [$"The store already has format {_known}, so --max-format {MaxFormat} (MaxFormat in .NET) cannot keep it open to "
                + "older versions. "
            + $"It keeps the features of format {_known}. Set the option to {_known}, or remove it."]
        : [];

    /// <summary>The pseudo-feature that is given as the reason when an operator explicitly raises the store to the newest format.</summary>
    internal static StoreFeature OnRequest { get; } = new(StoreFormats.Newest, "an operator's request");

    /// <summary>False for a store without a format number, which is in memory.</summary>
    internal bool HasFormat => store is not null;

    /// <summary>Logs the <see cref="Warnings"/>, and a raise that opening the store has made. Called at startup.</summary>
    public void LogWarnings()
    {
        if (store?.RaisedFrom is { } before)
        {
            LogRaising(Log, StoreFeature.FirstWrite.DescribeRaiseFrom(before));
        }

        foreach (var warning in Warnings)
        {
            LogAboveMaxFormat(Log, warning);
        }
    }

    /// <summary>
    /// Raises the store format permanently to that of a feature, provided that every running process can read that format. A repeat checks
    /// the processes even if the store already has the format, because an earlier call may have failed after raising it.
    /// </summary>
    /// <exception cref="UpgradeIncompleteException">Some processes are not known to read the format, or do not allow it.</exception>
    /// <exception cref="UnavailableException">The store does not answer. The format may have been raised.</exception>
    public async ValueTask RequireAsync(StoreFeature feature, CancellationToken cancellationToken)
    {
        try
        {
            await CheckProcessesAsync(feature.Format, cancellationToken);
            _isInDoubt = true;
            await RaiseAsync(feature, cancellationToken);

            // Check again: an older process may have opened the store between the first check and the write of the new format.
            await CheckProcessesAsync(feature.Format, cancellationToken);
            _settled = Math.Max(_settled, feature.Format);
            _isInDoubt = false;
        }
        catch (StoreException e)
        {
            throw Unavailable(e);
        }
    }

    /// <inheritdoc/>
    public async ValueTask RequireOnceAsync(StoreFeature feature, CancellationToken cancellationToken)
    {
        if (!await HasAsync(feature.Format, cancellationToken))
        {
            await RequireAsync(feature, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async ValueTask CheckAsync(int format, CancellationToken cancellationToken)
    {
        try
        {
            if (!await HasAsync(format, cancellationToken))
            {
                await CheckProcessesAsync(format, cancellationToken);
            }
        }
        catch (StoreException e)
        {
            throw Unavailable(e);
        }
    }

    /// <summary>True if the store has at least this format, and no running process is known to be too old for it.</summary>
    /// <exception cref="UnavailableException">The store does not answer.</exception>
    public async ValueTask<bool> HasAsync(int format, CancellationToken cancellationToken)
    {
        // The store's format alone is not enough: an older silo may have opened the store before the format was raised, and joined the
        // cluster afterwards. Such a silo would, for example, post a credit that should expire without its expiry.
        if (Peers?.IsAnyKnownOlder(format) == true)
        {
            return false;
        }

        try
        {
            if (_settled < format && await IsDeclaredAsync(format, cancellationToken) && !_isInDoubt)
            {
                _settled = Math.Max(_settled, format);
            }

            return _settled >= format;
        }
        catch (StoreException e)
        {
            throw Unavailable(e);
        }
    }

    /// <inheritdoc/>
    public void CheckKnownLimit(int format)
    {
        if (format > MaxFormat && _known < format)
        {
            throw new UpgradeIncompleteException(format, [ProcessName], MaxFormat);
        }
    }

    /// <summary>Throws if this process's <see cref="MaxFormat"/> forbids a format that the store does not have yet.</summary>
    /// <exception cref="UpgradeIncompleteException"><see cref="MaxFormat"/> forbids the format.</exception>
    /// <exception cref="StoreException">The store does not answer.</exception>
    public async ValueTask CheckLimitAsync(int format, CancellationToken cancellationToken)
    {
        if (format > MaxFormat && !await IsDeclaredAsync(format, cancellationToken))
        {
            throw new UpgradeIncompleteException(format, [ProcessName], MaxFormat);
        }
    }

    /// <inheritdoc/>
    public async ValueTask RaiseAsync(StoreFeature cause, CancellationToken cancellationToken)
    {
        if (store is null || cause.Format <= _written)
        {
            return;
        }

        // Logged first, since a write that fails may still take effect.
        if (!await IsDeclaredAsync(cause.Format, cancellationToken))
        {
            LogRaising(Log, cause.DescribeRaiseFrom(_known));
        }

        // Write even if the store already shows this format: an interrupted raise may have reached only some of the places that store it.
        await store.RaiseAsync(cause.Format, cancellationToken);
        _known = Math.Max(_known, cause.Format);
        _written = Math.Max(_written, cause.Format);
    }

    /// <summary>Reads the store format for the status; null if the store has no format number or does not respond.</summary>
    public async ValueTask<int?> TryReadAsync()
    {
        if (store is null)
        {
            return null;
        }

        using var limit = new CancellationTokenSource(ReadTimeout, time);
        try
        {
            return await store.ReadAsync(limit.Token);
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException)
        {
            return null;
        }
    }

    private static UnavailableException Unavailable(StoreException why) => new(UnavailableReason.NoQuorum, why.Message, why);

    private async ValueTask<bool> IsDeclaredAsync(int format, CancellationToken cancellationToken)
    {
        if (_known < format && store is not null)
        {
            var declared = store.KnownFormat >= format ? store.KnownFormat : await store.ReadAsync(cancellationToken);
            _known = Math.Max(_known, declared);
        }

        return _known >= format;
    }

    private async ValueTask CheckProcessesAsync(int format, CancellationToken cancellationToken)
    {
        await CheckLimitAsync(format, cancellationToken);
        var peers = Peers is null ? [] : await Peers.ListAsync(cancellationToken);
        var limited = peers.Where(peer => peer.MaxFormat < format).ToArray();
        if (limited.Length > 0 && !await IsDeclaredAsync(format, cancellationToken))
        {
            var names = limited.Select(peer => peer.Name).Order(StringComparer.Ordinal);
            throw new UpgradeIncompleteException(format, [.. names], limited.Min(peer => peer.MaxFormat));
        }

        var machines = store is null ? [] : await store.FindOlderNodesAsync(format, cancellationToken);
        var older = peers.Where(peer => !(peer.NewestFormat >= format)).Select(peer => peer.Name).Union(machines).ToArray();
        if (older.Length > 0)
        {
            throw new UpgradeIncompleteException(format, [.. older.Order(StringComparer.Ordinal)]);
        }
    }

    /// <summary>The store's format is already above <c>--max-format</c>.</summary>
    /// <seealso href="docs/reference/compatibility.md#keep-a-rollback-possible"/>
    [LoggerMessage(EventId = 2306, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogAboveMaxFormat(ILogger log, string warning);

    /// <summary>The store's format rises, so older versions can no longer open it.</summary>
    /// <seealso href="docs/reference/compatibility.md#keep-a-rollback-possible"/>
    [LoggerMessage(EventId = 2307, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogRaising(ILogger log, string warning);
}

/// <summary>
/// The other processes that use a store. The store format cannot be raised if one of them is too old, or is limited to a lower format.
/// </summary>
public interface IFormatPeers
{
    /// <summary>Lists the other processes that may be running.</summary>
    /// <exception cref="StoreException">The list cannot be read.</exception>
    ValueTask<IReadOnlyList<FormatPeer>> ListAsync(CancellationToken cancellationToken);

    /// <summary>
    /// True if this process already knows, without sending a request, that another process cannot read this store format.
    /// </summary>
    bool IsAnyKnownOlder(int format) => false;
}

/// <summary>Another process that uses the same store, and the store formats that it supports.</summary>
/// <param name="Name">The process's name, as messages to an operator show it.</param>
/// <param name="NewestFormat">The newest format that it reads; null if that is unknown.</param>
/// <param name="MaxFormat">Its <see cref="EngineOptions.MaxFormat"/>.</param>
public sealed record FormatPeer(string Name, int? NewestFormat, int? MaxFormat);
