using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>The register of ids as the front of a silo sees it: on the silo that it takes for the leader of shard 0.</summary>
/// <param name="world">The world.</param>
/// <param name="network">The network.</param>
/// <param name="process">The asking silo.</param>
/// <param name="findLeader">Finds that silo. The result may differ from call to call.</param>
internal sealed class DistantRegister(World world, Network network, SimProcess process, Func<Group<LedgerService>> findLeader)
    : IIdRegister
{
    private const int Tries = 4;
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(500);

    // Duplicate releases, resent at the worst moment: when a claim of a later term reuses their number.
    private readonly Dictionary<long, IdRelease> _delayed = [];

    private SimRandom Random => field ??= world.Random.Fork();

    public async ValueTask<IdClaim> ClaimAsync(IdsAndHomes ids, CancellationToken cancellationToken)
    {
        var claim = await AskAsync("claim", async register => await register.ClaimAsync(ids, CancellationToken.None));
        if (_delayed.Remove(claim.Number, out var old))
        {
            SendAgain(old);
        }

        return claim;
    }

    public async ValueTask ReleaseAsync(IdRelease release)
    {
        if (Random.Chance(2 * network.Faults.StrayCopies))
        {
            _delayed[release.Number] = release;
            process.Run(async () =>
            {
                await process.PassAsync(TimeSpan.FromSeconds(Math.Pow(Random.Fraction(), 3)));
                SendAgain(release);
            });
        }

        await AskAsync(NameOf(release), register => ReleaseAsync(register, release));
    }

    private void SendAgain(IdRelease release) => _ = SendAsync(NameOf(release), register => ReleaseAsync(register, release));

    private static string NameOf(IdRelease release) => $"release claim {release.Number} of term {release.Term}";

    private static async Task<bool> ReleaseAsync(IIdRegister register, IdRelease release)
    {
        await register.ReleaseAsync(release);
        return true;
    }

    private Task<T> SendAsync<T>(string what, Func<IIdRegister, Task<T>> ask)
    {
        var leader = findLeader();
        return network.CallAsync(
            process, leader.Name, leader.Find, what, callee => ask(((SimSilo)leader.ContentOf(callee)).Register), mayRepeat: true);
    }

    private async Task<T> AskAsync<T>(string what, Func<IIdRegister, Task<T>> ask)
    {
        for (var i = 0; i < Tries; i++)
        {
            try
            {
                return await SendAsync(what, ask).WaitAsync(Timeout, process.Time);
            }
            catch (TimeoutException)
            {
                // It is sent again, as between grains.
            }
        }

        throw new UnavailableException(UnavailableReason.Starting, "The register does not answer.");
    }
}
