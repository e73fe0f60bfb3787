using Npgsql;

namespace Synod.Storage.Postgres;

/// <summary>Synod's own connections to one host of a URL.</summary>
internal sealed class HostConnections(PostgresUrl url, string host)
    : ReservedConnections(Build(url, host), url.WithPort(host), reserve: 0, maxKept: 8), IAsyncDisposable
{
    // The connect timeout below ends the wait for a silent host.
    public override TimeSpan ProbeTimeout => Timeouts.Database;

    public ValueTask DisposeAsync()
    {
        Dispose();
        return Source.DisposeAsync();
    }

    protected override RequestException Silence() => PostgresErrors.Explain(new TimeoutException());

    private static NpgsqlDataSource Build(PostgresUrl url, string host)
    {
        var builder = url.CreateSourceBuilder();
        var settings = builder.ConnectionStringBuilder;
        (settings.Host, settings.Port) = url.Split(host);
        settings.TargetSessionAttributes = null;
        settings.ApplicationName ??= "synod";
        if (!PostgresUrl.IsSocket(host))
        {
            settings.TcpKeepAlive = true;
            settings.TcpKeepAliveTime = 10;
            settings.TcpKeepAliveInterval = 2;
        }

        // A process must find a new primary within the guard's pause.
        if (url.Hosts.Length > 1 && !settings.ShouldSerialize(nameof(settings.Timeout)))
        {
            settings.Timeout = (int)Math.Min(Timeouts.Database.TotalSeconds / 2, 1_000);
        }

        return builder.Build();
    }
}
