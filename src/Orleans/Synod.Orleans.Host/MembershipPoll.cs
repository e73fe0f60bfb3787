using Synod.Grains;

namespace Synod.Silo;

/// <summary>Reads the list of silos more often than Orleans' once a minute, unless this silo is settled in a large cluster.</summary>
/// <remarks>A silo that joins or is cut off may get no gossip. It learns only from the list that a silo, or itself, is dead.</remarks>
/// <param name="refresh">Reads the list.</param>
/// <param name="isSettled">See <see cref="SiloHeartbeats.IsSettledOnRing"/>.</param>
internal sealed partial class MembershipPoll(Func<CancellationToken, ValueTask> refresh, Func<bool> isSettled, ILogger log)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stop = new();
    private bool _isFailing;

    public static void AddTo(IServiceCollection services) => services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(silo =>
    {
        var members = silo.GetRequiredService<IClusterMembershipService>();
        var heartbeats = silo.GetRequiredService<SiloHeartbeats>();
        return new MembershipPoll(
            stop => members.Refresh(cancellationToken: stop), () => heartbeats.IsSettledOnRing,
            silo.GetRequiredService<ILogger<MembershipPoll>>());
    });

    // After the list of silos was first read.
    public void Participate(ISiloLifecycle observer) =>
        observer.Subscribe(nameof(MembershipPoll), ServiceLifecycleStage.RuntimeGrainServices + 1, StartAsync, _ => _stop.CancelAsync());

    public void Dispose() => _stop.Cancel();

    /// <summary>One round. Only the first of several failures in a row is logged.</summary>
    public async Task PollAsync()
    {
        if (isSettled())
        {
            return;
        }

        try
        {
            await refresh(_stop.Token);
            _isFailing = false;
        }
        catch (Exception e)
        {
            if (!_isFailing && !_stop.IsCancellationRequested)
            {
                LogFailed(log, e.Message);
            }

            _isFailing = true;
        }
    }

    /// <seealso href="docs/operate/runbooks.md#a-silo-cannot-read-the-membership-table"/>
    [LoggerMessage(
        EventId = 2104, Level = LogLevel.Warning,
        Message = "The list of silos cannot be read, and the silo tries again: {Reason}")]
    private static partial void LogFailed(ILogger log, string reason);

    private Task StartAsync(CancellationToken cancellationToken)
    {
        _ = Task.Run(RunAsync, CancellationToken.None);
        return Task.CompletedTask;
    }

    private async Task RunAsync()
    {
        using var timer = new PeriodicTimer(Period);
        while (await timer.WaitForNextTickAsync(_stop.Token))
        {
            await PollAsync();
        }
    }
}
