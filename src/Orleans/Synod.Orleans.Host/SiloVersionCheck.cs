using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Synod.Grains;

namespace Synod.Silo;

/// <summary>
/// Refuses to join incompatible silos. With another <see cref="SiloProtocol"/>, shards would have two leaders or reads would fail.
/// </summary>
/// <remarks>
/// Every silo with the ledger compares versions by its manifest. The program also does so by names, which are read without a connection:
/// silos of two protocols may be unable to connect.
/// </remarks>
internal sealed class SiloVersionCheck(IMembershipTable members, IOptions<ClusterMembershipOptions> orleans, ILocalSiloDetails local)
    : ILifecycleParticipant<ISiloLifecycle>
{
    // After the list of silos was read, and before this one is on it as joining.
    private const int Stage = (ServiceLifecycleStage.RuntimeGrainServices + ServiceLifecycleStage.AfterRuntimeGrainServices) / 2;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(0.5);

    // On nodes a sign of life is an age, so two readings of the same one differ a little.
    private static readonly TimeSpan Inexact = TimeSpan.FromSeconds(3);

    /// <inheritdoc/>
    public void Participate(ISiloLifecycle observer) =>
        observer.Subscribe(nameof(SiloVersionCheck), Stage, LookAsync, _ => Task.CompletedTask);

    // Silos that were killed, or all stopped at once, are still listed as active. So only a new sign of life counts.
    private async Task LookAsync(CancellationToken cancellationToken)
    {
        var first = new Dictionary<SiloAddress, DateTime>();
        while (await FindUnlikeAsync(cancellationToken) is [_, ..] unlike)
        {
            foreach (var (silo, why) in unlike)
            {
                if (!first.TryAdd(silo.SiloAddress, silo.IAmAliveTime) && silo.IAmAliveTime > first[silo.SiloAddress] + Inexact)
                {
                    throw new SiloStartException(why);
                }
            }

            await Task.Delay(Pause, cancellationToken);
        }
    }

    // Without those that have missed so many signs of life that Orleans would join without them too.
    private async Task<(MembershipEntry Silo, string Why)[]> FindUnlikeAsync(CancellationToken cancellationToken)
    {
        var own = SiloName.Parse(local.Name);
        var table = await members.ReadAllAsync(cancellationToken);
        var oldest = DateTime.UtcNow - (orleans.Value.IAmAliveTablePublishTimeout * orleans.Value.NumMissedTableIAmAliveLimit);
        return
        [
            .. from silo in table.Members.Select(row => row.Item1)
               where silo.Status == SiloStatus.Active && silo.IAmAliveTime > oldest
               let why = own.Version.ProblemBeside(SiloName.Parse(silo.SiloName).Version, $"{silo.SiloAddress.Endpoint}")
               where why is not null
               select (silo, why),
        ];
    }
}

/// <summary>The facts encoded in a silo's name in the membership table. Other silos read them before they connect.</summary>
/// <param name="Version">Its version; protocol 1 for silos whose names have none.</param>
internal sealed partial record SiloName(SiloVersion Version)
{
    /// <summary>A new name for a silo of this program.</summary>
    /// <param name="directory">The id of its node's directory, with which the name ends; null for random digits.</param>
    public static string New(string? directory) => string.Create(
        CultureInfo.InvariantCulture,
        $"synod-{SiloProtocol.Version}-{ProcessStatus.OwnVersion}-{directory ?? Guid.NewGuid().ToString("N")}");

    public static SiloName Parse(string name) => Pattern().Match(name) is { Success: true, Groups: var groups }
        ? new SiloName(
            new SiloVersion(
                int.Parse(groups["protocol"].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture),
                groups["program"].Success ? groups["program"].Value : null))
        : new SiloName(new SiloVersion(1, null));

    // Before 2.0, a silo with TLS had "tls-" in its name.
    [GeneratedRegex("^synod-(?<protocol>[0-9]{1,9})-(tls-)?((?<program>.+)-)?[0-9a-f]{32}$", RegexOptions.CultureInvariant)]
    private static partial Regex Pattern();
}
