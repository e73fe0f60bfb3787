namespace Synod.Grains;

/// <content>Lets a starting silo join the cluster as demoted, so that it leads no shard until a short waiting period is over.</content>
internal sealed partial class SiloHeartbeats
{
    /// <summary>
    /// Announces this silo as demoted before it joins, so that no shard moves here at that moment. It fetches the list of demoted silos
    /// from the active silos, adds this silo, and sends the list back.
    /// </summary>
    public async Task StandByAsync()
    {
        string[] others =
        [
            .. _silos.Active.Where(silo => !silo.Endpoint.Equals(_silos.Here.Endpoint)).Select(silo => silo.ToParsableString()),
        ];
        await ExchangeAsync(others);
        Change(rule => rule.StandBy(others));
        await ExchangeAsync(others);
    }

    private async Task ExchangeAsync(string[] others)
    {
        var beat = Read(BeatOf);
        await Task.WhenAll(others.Select(silo => SendAsync(silo, beat, Timeouts.Announcement))).WaitAsync(Timeouts.Announcement, Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // Returns the starting silos that have announced themselves as demoted. They must get no shards yet, although the shard placement sees
    // a new silo up to a tick before FailoverRule lists it as demoted. The caller holds the lock.
    private IEnumerable<SiloAddress> Announced() => _rule.Announced.Select(SiloAddress.FromParsableString).Where(_silos.IsJoiningOrActive);
}

/// <summary>
/// Makes a starting silo join as demoted, so that it is a standby before it leads. Its first moments in a cluster are slow, because it
/// connects to the other silos and JIT-compiles the code for that.
/// </summary>
internal sealed class StandbyFirst(SiloHeartbeats heartbeats) : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>
    /// True if the silo should join as demoted, and so lead no shard at first. The host sets it before the silo starts, if other silos
    /// serve the shards.
    /// </summary>
    public bool IsWanted { get; set; }

    public void Participate(ISiloLifecycle observer) => observer.Subscribe(
        nameof(StandbyFirst), ServiceLifecycleStage.BecomeActive - 1,
        stop => IsWanted ? Task.Run(heartbeats.StandByAsync, stop) : Task.CompletedTask);
}
