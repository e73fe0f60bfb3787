namespace Synod.Storage.Postgres;

/// <summary>Finds out whether any process could have noticed a loss at the database's last restart, and records that for others.</summary>
/// <remarks>A restored snapshot looks like a restart. A process vouches for one if it remembers a commit, or has run through it.</remarks>
/// <param name="remembers">Says whether this process has checked a commit of the schema with that birth.</param>
internal sealed class RestartWatch(GuardedDatabase database, string name, Func<long, bool> remembers)
{
    private const string Kind = "SynodRestart";
    private const string Started = "(extract(epoch from pg_postmaster_start_time()) * 1000000)::bigint";

    private volatile bool _isIntroduced;
    private volatile bool _canVouch;
    private volatile bool _hasChecked;

    /// <summary>Null unless the database may have been set back unnoticed.</summary>
    public string? Warning => _hasChecked && !_canVouch
        ? "it has restarted, and no process that remembers its commits has checked it since. This one began with an empty --data. "
            + "If the database was set back to a snapshot or a copy of its files, stop the service and recover from lost commits. "
            + "Otherwise 'synod store confirm --nothing-lost --store URL' ends this warning."
        : null;

    /// <summary>Records that the server's last start has lost nothing.</summary>
    public static Statement Vouch(string schema) => new(
        $"insert into {schema}.item values ('{Kind}', '', 'vouched', {Started}, now(), 'null') "
        + "on conflict (kind, part, name) do update set version = excluded.version, written = now()");

    /// <summary>Checks the server's last start. The first check also records this process's name.</summary>
    public async Task CheckAsync()
    {
        var schema = database.Schema;
        var read = $"""
            select coalesce(({WriterRow.Born(schema)}), 0),
                exists (select from {schema}.item where kind = '{Kind}' and version = {Started}),
                $1 or not exists (select from {schema}.writer where written < pg_postmaster_start_time())
            """;
        try
        {
            if (await database.RunAsideAsync(new(read, _canVouch)) is not [[long born and not 0, bool isVouched, bool sawAll]])
            {
                return;
            }

            _canVouch |= isVouched || sawAll || remembers(born);
            _hasChecked = true;
            if (_canVouch && !isVouched)
            {
                await database.RunAsideAsync(Vouch(schema));
            }

            if (!_isIntroduced)
            {
                await database.RunAsideAsync(ColdStart.Introduce(schema, database.Writer, name));
                _isIntroduced = true;
            }
        }
        catch (RequestException)
        {
            // The next beat reports the database's failure, and a later one repeats the check.
        }
    }
}
