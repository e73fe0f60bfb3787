using System.Net;
using System.Net.Sockets;

namespace Synod.Silo;

/// <summary>Declares silos dead whose processes have ended, so that a cold cluster does not wait for five probes of each.</summary>
/// <remarks>
/// A silo listens from before it is listed until it is dead. A firewall may refuse connections too, so its sign of life must also be
/// overdue. Only nodes know that without comparing clocks. A host that is merely silent is left to Orleans' probes.
/// </remarks>
internal static class EndedSilos
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Call it before the silo starts. It gives up after five seconds, or if the list fails.</summary>
    public static async Task TryDeclareDeadAsync(IMembershipTable members, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);

        // The start reads the list again, and reports a lasting fault.
        await DeclareDeadAsync(members, RefusesAsync, DateTime.UtcNow, limit.Token).WaitAsync(limit.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public static async Task DeclareDeadAsync(
        IMembershipTable members, Func<IPEndPoint, Task<bool>> refuses, DateTime now, CancellationToken cancellationToken)
    {
        var table = await members.ReadAllAsync(cancellationToken);
        var overdue = table.Members.Select(row => row.Item1).Where(IsOverdue).Select(silo => silo.SiloAddress).ToArray();
        var refused = await Task.WhenAll(overdue.Select(silo => refuses(silo.Endpoint)));
        foreach (var ended in overdue.Where((_, index) => refused[index]))
        {
            // Other silos that start change the list at the same time.
            while (table.TryGet(ended) is ({ } silo, var tag) && IsOverdue(silo))
            {
                cancellationToken.ThrowIfCancellationRequested();
                silo.Status = SiloStatus.Dead;
                await members.UpdateRowAsync(silo, tag, table.Version.Next(), cancellationToken);
                table = await members.ReadAllAsync(cancellationToken);
            }
        }

        bool IsOverdue(MembershipEntry silo) => silo.Status != SiloStatus.Dead && ServingSilos.IsOverdue(silo, now);
    }

    /// <summary>True if the host of an address responds that nothing listens there.</summary>
    public static async Task<bool> RefusesAsync(IPEndPoint address)
    {
        using var limit = new CancellationTokenSource(ConnectTimeout);
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(address, limit.Token);
            return false;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return e is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
        }
    }
}
