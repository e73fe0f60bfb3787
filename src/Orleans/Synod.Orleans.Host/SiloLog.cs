namespace Synod.Silo;

/// <summary>How a silo appears in logs and telemetry.</summary>
internal static class SiloLog
{
    /// <summary>The service's name, unless the environment has another.</summary>
    public const string ServiceName = "synod-silo";

    /// <summary>Logs on the console, at the levels that suit a silo.</summary>
    public static void AddTo(IHostApplicationBuilder builder, LogFormat format) => builder.LogToConsole(
        format,
        new Dictionary<string, LogLevel>
        {
            ["Microsoft"] = LogLevel.Warning,

            // At any level, this category makes an unused activity and logging scope for each request.
            ["Microsoft.AspNetCore.Hosting.Diagnostics"] = LogLevel.None,
            ["Orleans"] = LogLevel.Warning,

            // A silent silo would cause dozens of timeouts a second. Its demotion is logged instead.
            ["Orleans.Runtime.CallbackData"] = LogLevel.Error,
            ["Polly"] = LogLevel.Warning,
            ["Synod"] = LogLevel.Warning,
            ["Synod.Grains"] = LogLevel.Information,
            ["Synod.Engine.Hosts.SiloShards"] = LogLevel.Information,
        });
}
