using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Synod.Testing;

namespace Synod.Cli.Tests;

/// <summary>The ledger "bank" in memory, behind the HTTP API, on a clock that the test moves. The clock starts on 1 January 2099.</summary>
internal sealed class ClockedBank : IAsyncDisposable
{
    private readonly Scratch _directory = new();
    private readonly StoppedClock _clock = new();
    private readonly SynodTestLedger _ledger;
    private readonly WebApplication _app;
    private int _steps;

    private ClockedBank()
    {
        _ledger = new SynodTestLedger(_clock);
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSynodLedger(_directory.Data);
        builder.Services.AddSynodTestLedger(_ledger);
        _app = builder.Build();
        _app.MapSynodGateway().AllowAnonymous();
    }

    public string Url => _app.Urls.Single();

    public static async Task<ClockedBank> StartAsync()
    {
        var bank = new ClockedBank();
        await bank._app.StartAsync();
        await bank.RunAsync("ledger create bank");
        return bank;
    }

    /// <summary>The path of a file in its scratch folder.</summary>
    public string PathOf(string name) => _directory[name];

    /// <summary>Moves the clock to a day or time in UTC. The grants that have expired by then have lapsed when it returns.</summary>
    public async Task PassToAsync(string time)
    {
        _clock.Set(DateTimeOffset.Parse(time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal));

        // Each block begins with the lapses that are due.
        _steps++;
        await RunAsync($"account open step-{_steps}:cash --asset EUR/2");
    }

    /// <summary>Runs command lines of words without spaces, which must succeed.</summary>
    public async Task RunAsync(params string[] lines)
    {
        var environment = new Dictionary<string, string> { ["SYNOD_SERVER"] = Url, ["SYNOD_LEDGER"] = "bank" };
        foreach (var line in lines)
        {
            var run = await CliRun.Of(CliRun.Split(line), environment: environment);
            Assert.True(run.Code == ExitCode.Ok, $"{line}\n{run}");
        }
    }

    /// <summary>Brings a mirror up to date, and returns the rows of a query.</summary>
    public async Task<IReadOnlyList<string>> QueryAsync(string sql)
    {
        await RunAsync($"mirror --once --to {PathOf("bank.db")}");
        return await MirroredTables.ReadAsync(PathOf("bank.db"), sql);
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
        await _ledger.DisposeAsync();
        _directory.Dispose();
    }

    private sealed class StoppedClock : TimeProvider
    {
        private long _ticks = new DateTimeOffset(2099, 1, 1, 0, 0, 0, TimeSpan.Zero).UtcTicks;

        public void Set(DateTimeOffset time) => Volatile.Write(ref _ticks, time.UtcTicks);

        public override DateTimeOffset GetUtcNow() => new(Volatile.Read(ref _ticks), TimeSpan.Zero);
    }
}
