namespace Synod.Storage.Postgres;

/// <summary>Warns of a synchronous standby without <c>lossless</c>, where routine maintenance would stop payments.</summary>
/// <param name="schema">The quoted name of the schema.</param>
internal sealed class FailoverAdvice(ConnectionPool pool, string schema)
{
    // Unlike pg_stat_replication, the setting needs no privilege.
    private readonly Statement _check =
        new($"select 1 from {schema}.guard where not lossless and current_setting('synchronous_standby_names') <> ''");

    private volatile bool _applies;

    public string? Warning => _applies
        ? "it has a synchronous standby, but each switchover will close it until you run 'synod store confirm'. "
            + "If no standby that lacks commits is ever promoted, start with '--store-failover lossless'. "
            + "Otherwise '--store-failover confirm' ends this warning."
        : null;

    public async Task CheckAsync()
    {
        try
        {
            _applies = (await pool.SendAsync(Timeouts.Database, _check)).Count > 0;
        }
        catch (RequestException)
        {
            // The next beat reports the database's failure.
        }
    }
}
