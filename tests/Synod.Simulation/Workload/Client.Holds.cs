using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <content>How long reservations last.</content>
internal sealed partial class Client
{
    // The guarantees of docs/operate/monitoring.md: the largest clock step that a shard follows at once, and the slowest rate of its time.
    private static readonly TimeSpan FollowedStep = TimeSpan.FromSeconds(10);
    private const double Slowest = 0.9;

    // For messages and blocks.
    private static readonly TimeSpan Latency = TimeSpan.FromSeconds(1);

    /// <summary>Makes several reservations, and checks how long each lasts while the server's clock jumps once.</summary>
    public void RunHolds(AccountGroup group) => _process.Run(async () =>
    {
        _server = _random.Pick(_deployment.ServerNames);
        for (var i = 0; i < 3; i++)
        {
            var timeout = TimeSpan.FromSeconds(_random.Between(12, 60));
            var id = await ReserveAsync(group, timeout);
            var start = _world.Now;
            await _process.PassAsync(timeout * _random.Fraction() * 0.5);
            JumpClock();
            while (!_deployment.Chains.Any(chain => chain.Books.ResolutionOf(id) is PendingExpired))
            {
                await _process.PassAsync(Latency / 10);
            }

            var lasted = _world.Now - start;
            if (lasted < timeout - FollowedStep - Latency || lasted > (timeout / Slowest) + Latency)
            {
                throw new SimulationFailedException(
                    Checkers.HoldsEndInTime,
                    $"{id} was reserved for {timeout.TotalSeconds} s, and that lasted {lasted.TotalSeconds:0.0} s.");
            }
        }

        IsDone = true;
    });

    private async Task<TransactionId> ReserveAsync(AccountGroup group, TimeSpan timeout)
    {
        while (true)
        {
            var reservation = new SubmitTransaction(
                NewId(), [new Transfer(group.Accounts[0], group.Accounts[1], new Amount(1))], new PendingTerms((int)timeout.TotalSeconds),
                Metadata.None, default);
            var answer = await CallAsync(
                $"reserve {reservation.Id} for {timeout.TotalSeconds} s",
                s => s.SubmitAsync(Topology.Ledger, [reservation], batch: null, CancellationToken.None));
            if (answer.Value is [CommandResult.Done])
            {
                return reservation.Id;
            }

            await ThinkAsync();
        }
    }

    // By seconds, by hours or by weeks, ahead or back.
    private void JumpClock()
    {
        double[] sizes = [20, 7_200, 5_000_000];
        if (_deployment.ServerOf(_server!) is var (process, _))
        {
            process.Time.Skew = TimeSpan.FromSeconds(_random.Pick(sizes) * (_random.Fraction() - 0.5));
            _world.Log($"the clock of {process} jumps to {process.Time.Skew.TotalSeconds:0.000} s off");
        }
    }
}
