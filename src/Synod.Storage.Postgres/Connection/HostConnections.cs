using Npgsql;

namespace Synod.Storage.Postgres;

/// <summary>Synod's own connections to one host of a URL.</summary>
internal sealed class HostConnections(PostgresUrl url, string host) : Connections(url.WithPort(host)), IAsyncDisposable
{
    private readonly NpgsqlDataSource _source = Build(url, host);

    public override void Drop() => _source.Clear();

    public ValueTask DisposeAsync() => _source.DisposeAsync();

    protected override async Task<NpgsqlConnection> TakeAsync() => await _source.OpenConnectionAsync().ConfigureAwait(false);

    protected override void Return(NpgsqlConnection connection) => connection.Dispose();

    private static NpgsqlDataSource Build(PostgresUrl url, string host)
    {
        var builder = new NpgsqlSlimDataSourceBuilder(url.Settings.ConnectionString) { Name = url.ToString() };
        var settings = builder.ConnectionStringBuilder;
        (settings.Host, settings.Port) = url.Split(host);
        settings.TargetSessionAttributes = null;
        settings.ApplicationName ??= "synod";
        (settings.NoResetOnClose, settings.Enlist, settings.GssEncryptionMode) = (true, false, GssEncryptionMode.Disable);
        if (!PostgresUrl.IsSocket(host))
        {
            (settings.TcpKeepAlive, settings.TcpKeepAliveTime, settings.TcpKeepAliveInterval) = (true, 10, 2);
        }

        // A process must find a new primary within the guard's pause.
        if (url.Hosts.Length > 1 && !settings.ShouldSerialize(nameof(settings.Timeout)))
        {
            settings.Timeout = (int)Math.Min(Timeouts.Database.TotalSeconds / 2, 1_000);
        }

        return builder.EnableArrays().EnableTransportSecurity().ConfigureTypeLoading(types => types.EnableTypeLoading(false)).Build();
    }
}
