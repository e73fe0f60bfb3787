using Microsoft.Extensions.Logging;

namespace Synod.Orleans;

/// <summary>Logs where a client looks for silos, and why it finds none. A cause is logged again only after another one.</summary>
/// <param name="place">Where the client looks, such as "the gateways a.lan:30000".</param>
/// <param name="logger">The log.</param>
internal sealed partial class DiscoveryLog(string place, ILogger logger)
{
    private string? _last;

    public bool IsEmpty => Volatile.Read(ref _last) is null;

    /// <summary>Logs why the client cannot start.</summary>
    /// <returns>The whole message.</returns>
    public string FoundNoSilo(string cause) => Warn(
        $"Found no silo through {place}. {cause} For silos of your own, use their clustering and AddSynodClient() instead of UseSynod.");

    public void KeptList(string cause) => Warn($"Cannot refresh the list of silos through {place}, and keeps the last one. {cause}");

    public void FoundSilos() => Volatile.Write(ref _last, null);

    private string Warn(string message)
    {
        if (Interlocked.Exchange(ref _last, message) != message)
        {
            LogWarning(logger, message);
        }

        return message;
    }

    /// <summary>A client app finds no silo, or cannot refresh its list of silos.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-client-app-finds-no-silo"/>
    [LoggerMessage(EventId = 2116, Level = LogLevel.Warning, Message = "{Problem}")]
    private static partial void LogWarning(ILogger logger, string problem);
}
