using System.Diagnostics;
using Synod.Client;

namespace Synod.Benchmarks;

/// <summary>When a warm-up ends.</summary>
/// <param name="Longest">The time after which it ends, even if a compiler still works.</param>
/// <param name="CompileAfter">The calls after which the programs compile a method again.</param>
internal sealed record WarmUpLimits(TimeSpan Longest, int CompileAfter)
{
    /// <summary>The value of <see cref="CompileAfter"/> that Synod's programs have built in.</summary>
    public const int UsualCompileAfter = 1_024;

    /// <summary>The time before which it does not end.</summary>
    public TimeSpan Shortest { get; init; }
}

/// <summary>One load on one deployment, with ledgers of its own.</summary>
internal sealed class DeployedLoad : IAsyncDisposable
{
    // The compiler also rests between its two steps, so one quiet round is not enough.
    private const int QuietRounds = 3;

    // The share of a round that a resting compiler takes at most in each process. Rare code keeps it from ever reaching zero.
    private const double RestingShare = 0.02;

    // The compiler reports elapsed time. Beside many connections, most of that is a wait for a processor.
    private const double RestingShareUnderLoad = 0.06;
    private const double BackloggedShare = 0.5;

    private static readonly TimeSpan WarmUpRound = TimeSpan.FromSeconds(2);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });
    private readonly BenchDeployment _deployment;
    private readonly LoadPlan _plan;
    private readonly HttpTarget _target;
    private readonly ApplicationLoad? _application;

    private DeployedLoad(BenchDeployment deployment, PaymentLoad load, string ledger)
    {
        _deployment = deployment;
        _plan = load.Plan;
        _target = CreateTarget(load, ledger);
        _application = load.IsMadeByApplication ? new ApplicationLoad(deployment.Apps, _plan, _target.LedgerNames) : null;
        Session = new LoadSession(_target, _plan, _application);
    }

    public LoadSession Session { get; }

    /// <summary>Creates the ledgers and their accounts, and connects.</summary>
    /// <param name="ledger">The name of the first ledger, with which those of the others begin.</param>
    public static async Task<DeployedLoad> PrepareAsync(BenchDeployment deployment, PaymentLoad load, string ledger, CancellationToken stop)
    {
        await using var first = HttpTarget.At(load.Plan.Mix(), load.Body, deployment.Addresses[0], ledger);
        await first.PrepareAsync(stop);
        return new DeployedLoad(deployment, load, ledger);
    }

    /// <summary>Sends the load until the compilers rest, and returns a line that says how that has ended.</summary>
    public async Task<string> WarmUpAsync(WarmUpLimits limits, CancellationToken stop)
    {
        var start = Stopwatch.GetTimestamp();
        var resting = _plan.Connections > 1 ? RestingShareUnderLoad : RestingShare;

        // With profile-guided optimization a method is compiled again twice. Until each process has had those calls, a quiet compiler means
        // nothing.
        var leastRequests = 2 * limits.CompileAfter * (1 + Math.Max(_deployment.Programs.Count, 3));
        double share;
        bool isWarm;
        var quiet = 0;
        do
        {
            var sent = Session.Next;
            share = await CompilerShareAsync(() => Session.SendAsync(long.MaxValue, WarmUpRound, stop), stop);
            _deployment.Requests += (Session.Next - sent) / _plan.Batch;
            quiet = share > resting ? 0 : quiet + 1;

            // More load would only take the processors from a compiler that has a backlog.
            for (var backlog = share; backlog > BackloggedShare;)
            {
                backlog = await CompilerShareAsync(() => Pause.ForAsync(WarmUpRound / 2, stop), stop);
            }

            isWarm = quiet >= QuietRounds && _deployment.Requests >= leastRequests && Stopwatch.GetElapsedTime(start) > limits.Shortest;
        }
        while (!isWarm && Stopwatch.GetElapsedTime(start) < limits.Longest);

        await Session.ForgetAsync(stop);
        return $"{(isWarm ? "warm" : "NOT WARM")} after {Stopwatch.GetElapsedTime(start).TotalSeconds:0} s,"
            + $" with the compiler at {share:P1}, and {_deployment.Requests:N0} requests since its start";
    }

    /// <summary>Measures one round.</summary>
    /// <param name="settling">
    /// A pause after it, whose CPU time counts too. Work that trails a load, such as that of standbys and of the index, belongs to it.
    /// </param>
    public async Task<LoadMeasurement> MeasureAsync(TimeSpan duration, TimeSpan settling, CancellationToken stop)
    {
        var before = _deployment.ReadCpuTimes();
        var round = await Session.SendAsync(long.MaxValue, duration, stop);
        await Pause.ForAsync(settling, stop);
        return round with { CpuTimes = _deployment.ReadCpuTimes() - before };
    }

    public async ValueTask DisposeAsync()
    {
        Session.Dispose();
        _application?.Dispose();
        _http.Dispose();
        await _target.DisposeAsync();
    }

    private HttpTarget CreateTarget(PaymentLoad load, string ledger)
    {
        var addresses = _deployment.Addresses;
        var leader = ChildProgram.LeaderOf(ledger, _deployment.Programs);
        var asked = load.Route is LoadRoute.Other or LoadRoute.Client ? (leader + 1) % addresses.Count : leader;
        var target = HttpTarget.At(load.Plan.Mix(), load.Body, addresses[asked], ledger);
        var all = addresses.Skip(asked).Concat(addresses.Take(asked));
        target.GatewaysOf = load.Route == LoadRoute.Random ? _ => all : null;
        target.Client = load.Route == LoadRoute.Client
            ? new SynodClient(_http, new() { Addresses = [.. all.Select(address => address.Url)], ApiKey = addresses[0].ApiKey })
            : null;
        return target;
    }

    // The share of some work's time that the busiest compiler takes.
    private async Task<double> CompilerShareAsync(Func<Task> work, CancellationToken stop)
    {
        var (start, before) = (Stopwatch.GetTimestamp(), await _deployment.ReadCompilerTimesAsync(stop));
        await work();
        var after = await _deployment.ReadCompilerTimesAsync(stop);
        return after.Zip(before, (now, then) => now - then).Max() / Stopwatch.GetElapsedTime(start);
    }
}
