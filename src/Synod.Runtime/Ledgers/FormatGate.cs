using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Synod.Runtime;

/// <summary>Raises the format of a store that is in use. A process checks the format only when it opens the store.</summary>
/// <param name="store">The declared format; null for a store that declares none.</param>
/// <param name="time">The clock for timeouts.</param>
public sealed partial class FormatGate(IStoreFormat? store, TimeProvider time) : IFormatGate
{
    // The status must also answer while the store does not.
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(1);

    // The newest format that needs no more checks.
    private volatile int _settled;

    // A lower bound of the store's format.
    private volatile int _known = store?.FormatAtOpening ?? StoreFormats.First;

    // True from the raise of a format until the check after it has passed.
    private volatile bool _isInDoubt;

    /// <inheritdoc cref="ShardOptions.MaxFormat"/>
    public int? MaxFormat { get; init; }

    /// <summary>Names this process in a refusal.</summary>
    public string ProcessName { get; init; } = "this process";

    /// <summary>Gets a warning for each raise.</summary>
    public ILogger Log { get; init; } = NullLogger.Instance;

    /// <summary>The other processes of the store; null if there are none.</summary>
    public IFormatPeers? Peers { get; init; }

    /// <summary>Warns if the store is above <see cref="MaxFormat"/>.</summary>
    public IReadOnlyList<string> Warnings => _known > MaxFormat
        ? [$"The store already has format {_known}, so --max-format {MaxFormat} (MaxFormat in .NET) cannot keep it open to "
                + "older versions. "
            + $"It keeps the features of format {_known}. Set the option to {_known}, or remove it."]
        : [];

    /// <summary>The cause of a raise that an operator asks for.</summary>
    internal static StoreFeature OnRequest { get; } = new(StoreFormats.Newest, "an operator's request");

    /// <summary>Logs the <see cref="Warnings"/>, at a start.</summary>
    public void LogWarnings()
    {
        foreach (var warning in Warnings)
        {
            LogAboveMaxFormat(Log, warning);
        }
    }

    /// <inheritdoc cref="ILedgerService.RequireFormatAsync(int, CancellationToken)"/>
    /// <exception cref="UnavailableException">The store does not answer. The format may have been raised.</exception>
    public async ValueTask RequireAsync(StoreFeature feature, CancellationToken cancellationToken)
    {
        try
        {
            await CheckProcessesAsync(feature.Format, cancellationToken);
            _isInDoubt = true;
            await RaiseAsync(feature, cancellationToken);

            // An older process may have opened the store between the first check and the write.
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

    /// <summary>True if the store has a format, and no process is known to be too old for it.</summary>
    /// <exception cref="UnavailableException">The store does not answer.</exception>
    public async ValueTask<bool> HasAsync(int format, CancellationToken cancellationToken)
    {
        // An older silo may have opened the store before the raise, and joined after it. It would post a grant without its expiry.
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
    public bool IsKnown(int format) => (_settled >= format || (_known >= format && !_isInDoubt)) && Peers?.IsAnyKnownOlder(format) != true;

    /// <inheritdoc/>
    public void CheckKnownLimit(int format)
    {
        if (format > MaxFormat && _known < format)
        {
            throw new UpgradeIncompleteException(format, [ProcessName], MaxFormat);
        }
    }

    /// <summary>Throws if this process's <see cref="MaxFormat"/> forbids a format that the store does not have yet.</summary>
    /// <exception cref="UpgradeIncompleteException">It does.</exception>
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
        if (store is null)
        {
            return;
        }

        // Logged first, since a write that fails may still take effect.
        if (!await IsDeclaredAsync(cause.Format, cancellationToken))
        {
            LogRaising(Log, cause.DescribeRaiseFrom(_known));
        }

        // Written even if a read shows the format: an interrupted raise may have reached only some copies.
        await store.RaiseAsync(cause.Format, cancellationToken);
        _known = Math.Max(_known, cause.Format);
    }

    /// <summary>The format, for the status; null if the store declares none or does not answer.</summary>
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

    /// <summary>Throws if a running process is known to be too old for a read. <see cref="MaxFormat"/> forbids no read.</summary>
    /// <exception cref="UpgradeIncompleteException">One is.</exception>
    /// <exception cref="StoreException">The processes cannot be listed.</exception>
    internal async ValueTask CheckVersionsAsync(StoreFeature feature, CancellationToken cancellationToken)
    {
        if (Peers?.IsAnyKnownOlder(feature.Format) != true)
        {
            return;
        }

        var peers = await Peers.ListAsync(cancellationToken);
        var older = peers.Where(peer => peer.NewestFormat < feature.Format).Select(peer => peer.Name).ToArray();
        if (older is not [])
        {
            throw new UpgradeIncompleteException(format: 0, [.. older.Order(StringComparer.Ordinal)]) { Feature = feature.Name };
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

        var machines = store is null ? [] : await store.FindOlderMachinesAsync(format, cancellationToken);
        var older = peers.Where(peer => !(peer.NewestFormat >= format)).Select(peer => peer.Name).Union(machines).ToArray();
        if (older.Length > 0)
        {
            throw new UpgradeIncompleteException(format, [.. older.Order(StringComparer.Ordinal)]);
        }
    }

    /// <summary>The store's format is already above <c>--max-format</c>.</summary>
    /// <seealso href="docs/operate/upgrades.md#keep-a-rollback-possible"/>
    [LoggerMessage(EventId = 2306, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogAboveMaxFormat(ILogger log, string warning);

    /// <summary>The store's format rises, so older versions can no longer open it.</summary>
    /// <seealso href="docs/operate/upgrades.md#keep-a-rollback-possible"/>
    [LoggerMessage(EventId = 2307, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogRaising(ILogger log, string warning);
}

/// <summary>The other processes of a store, which may stand in the way of a newer format.</summary>
public interface IFormatPeers
{
    /// <summary>Lists those that may be running.</summary>
    /// <exception cref="StoreException">The list cannot be read.</exception>
    ValueTask<IReadOnlyList<FormatPeer>> ListAsync(CancellationToken cancellationToken);

    /// <summary>True if this process knows without a request that one of them does not read a format.</summary>
    bool IsAnyKnownOlder(int format) => false;
}

/// <summary>Another process of a store.</summary>
/// <param name="Name">Names it for an operator.</param>
/// <param name="NewestFormat">The newest format that it reads; null if that is unknown.</param>
/// <param name="MaxFormat">Its <see cref="ShardOptions.MaxFormat"/>.</param>
public sealed record FormatPeer(string Name, int? NewestFormat, int? MaxFormat);
