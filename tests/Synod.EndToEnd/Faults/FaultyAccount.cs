using System.Globalization;
using Synod.Azurite;

namespace Synod.Silo.Tests;

/// <summary>
/// The storage server of one acceptor, behind a link that causes its faults. A server that keeps its data can override them, and be killed
/// and frozen itself. Each fault returns its healing.
/// </summary>
internal abstract class FaultyAccount(int serverPort) : IAsyncDisposable
{
    /// <summary>The value of <c>--store</c>, with the port of the link.</summary>
    public abstract string Connection { get; }

    protected FaultyLink Link { get; } = new(serverPort);

    public virtual Task<Func<Task>> RefuseAsync() => BreakLinkAsync(Link.Refuse);

    public virtual Task<Func<Task>> HangAsync() => CutOffAsync(_ => true);

    /// <summary>Hangs only for the connections that are selected by their caller's port.</summary>
    public Task<Func<Task>> CutOffAsync(Func<int, bool> selects) => BreakLinkAsync(() => Link.Hold(selects));

    /// <summary>Refuses every connection from now on. It keeps its port, which no other server must get.</summary>
    public void Lose() => Link.Refuse();

    public virtual ValueTask DisposeAsync()
    {
        Link.Dispose();
        return default;
    }

    private async Task<Func<Task>> BreakLinkAsync(Action begin)
    {
        var hits = Link.Hits;
        begin();
        await Eventually.TrueAsync(() => Link.Hits > hits, "the fault to meet a connection");
        return () =>
        {
            Link.Heal();
            return Task.CompletedTask;
        };
    }
}

/// <summary>An account on Azurite, which would forget its votes if it were killed.</summary>
internal sealed class AzuriteAccount(AzuriteServer server) : FaultyAccount(server.Endpoint.Port)
{
    public override string Connection =>
        server.ConnectionString.Replace($":{server.Endpoint.Port}/", $":{Link.Port}/", StringComparison.Ordinal);

    public static async Task<FaultyAccount> StartAsync() => new AzuriteAccount(await AzuriteServer.StartAsync());

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await server.DisposeAsync();
    }
}

/// <summary>A PostgreSQL server, whose processes are killed with SIGKILL and frozen.</summary>
internal sealed class PostgresAccount(PostgresServer server) : FaultyAccount(int.Parse(server.Port, CultureInfo.InvariantCulture))
{
    public override string Connection => field ??= server.NewUrl().Replace($":{server.Port}/", $":{Link.Port}/", StringComparison.Ordinal);

    public static async Task<FaultyAccount> StartAsync() => new PostgresAccount(await PostgresServer.CreateAsync());

    public override async Task<Func<Task>> RefuseAsync()
    {
        await server.KillAsync();
        return () => server.StartAsync();
    }

    public override async Task<Func<Task>> HangAsync()
    {
        await server.FreezeAsync();
        return server.ThawAsync;
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await server.DisposeAsync();
    }
}
