using System.Diagnostics.Metrics;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Gateway;
using Synod.Hosting;

namespace Synod.Server.Shared;

/// <summary>Reports the expiry of the host's TLS certificate as gauges, a warning and a log line.</summary>
internal sealed partial class CertificateMonitor : BackgroundService
{
    // ACME clients and cert-manager renew when a third of the lifetime is left, so a working renewal causes no warning.
    // docs/examples/alerts.yml has the same rule.
    private const int LifetimesPerNotice = 6;

    private static readonly TimeSpan LongestNotice = TimeSpan.FromDays(30);
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly Meter _meter = new(ShardTracing.Name);
    private readonly CertificateFile _file;
    private readonly TimeProvider _time;
    private readonly ILogger _log;

    public CertificateMonitor(CertificateFile file, TimeProvider time, ILogger log)
    {
        _file = file;
        _time = time;
        _log = log;
        _meter.CreateObservableGauge(
            "synod.certificate.remaining", () => (ReadValidity().End - time.GetUtcNow()).TotalSeconds, "s",
            "The time until the TLS certificate expires; negative afterwards.");
        _meter.CreateObservableGauge(
            "synod.certificate.lifetime", () => ReadValidity().Lifetime.TotalSeconds, "s", "The validity period of the TLS certificate.");
    }

    public static void AddTo(IServiceCollection services, CertificateFile file) => services
        .AddSingleton(made => new CertificateMonitor(file, TimeProvider.System, made.GetRequiredService<ILogger<CertificateMonitor>>()))
        .AddSingleton<CertificateWarning>(made => made.GetRequiredService<CertificateMonitor>().FindWarning)
        .AddHostedService(made => made.GetRequiredService<CertificateMonitor>());

    /// <summary>The warning in the last part of the certificate's lifetime, and afterwards; otherwise null.</summary>
    public string? FindWarning()
    {
        var (end, lifetime) = ReadValidity();
        var remaining = end - _time.GetUtcNow();
        if (remaining >= LongestNotice || remaining >= lifetime / LifetimesPerNotice)
        {
            return null;
        }

        var at = end.ToString("u", CultureInfo.InvariantCulture);
        var state = remaining < TimeSpan.Zero ? $"expired at {at}, so clients refuse it" : $"expires at {at}";
        return $"The TLS certificate of this process {state}. Renew the files of --certificate. No restart is needed.";
    }

    public override void Dispose()
    {
        _meter.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, _time);
        string? logged = null;
        do
        {
            var warning = FindWarning();
            if (warning is not null && warning != logged)
            {
                LogExpiry(_log, warning);
            }

            logged = warning;
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private (DateTimeOffset End, TimeSpan Lifetime) ReadValidity()
    {
        var certificate = _file.Current.TargetCertificate;
        var end = certificate.NotAfter.ToUniversalTime();
        return (end, end - certificate.NotBefore.ToUniversalTime());
    }

    /// <summary>The TLS certificate expires soon, or has expired.</summary>
    /// <seealso href="docs/operate/access.md#when-the-certificate-expires"/>
    [LoggerMessage(EventId = 2806, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogExpiry(ILogger log, string warning);
}
