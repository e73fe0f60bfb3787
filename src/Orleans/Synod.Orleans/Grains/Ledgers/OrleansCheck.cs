using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>Warns at a silo's start if the application's version of Orleans lacks an internal name that Synod uses.</summary>
internal sealed partial class OrleansCheck(ILogger<OrleansCheck> log) : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>The effect of each name that this Orleans lacks.</summary>
    public static IEnumerable<string> FindFaults()
    {
        if (!CallRules.KnowsOrleansCalls)
        {
            yield return "grain timers and cancellations may be refused once the store has an API key";
        }

        if (!OrleansMessage.IsReadable)
        {
            yield return "waiting calls outlast their callers' timeouts";
        }
    }

    public void Participate(ISiloLifecycle observer)
    {
        foreach (var fault in FindFaults())
        {
            LogUnsupported(log, fault);
        }
    }

    /// <seealso href="docs/reference/compatibility.md#orleans"/>
    [LoggerMessage(
        EventId = 2130, Level = LogLevel.Warning,
        Message = "With this version of Orleans, {Fault}. Use the version that Synod's packages depend on.")]
    private static partial void LogUnsupported(ILogger log, string fault);
}
