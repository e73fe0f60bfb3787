namespace Synod.Storage.Postgres;

/// <summary>The SQL by which new processes accept a promotion that no running process has seen (docs/internals/postgres.md).</summary>
/// <remarks>
/// The <em>last writers</em> are the processes that wrote in the database's last five seconds. After a restore to a point in time, they
/// went on writing. So nothing is lost if the database has the last commit of each.
/// </remarks>
internal static class ColdStart
{
    private const string Proofs = "SynodStops";
    private const string Names = "SynodWriters";

    /// <summary>Records the name by which a later start says that it waits for this process.</summary>
    public static Statement Introduce(string schema, Guid writer, string name) => new(
        $"insert into {schema}.item values ('{Names}', '', left($1::text, 28), 1, now(), to_json($2::text)::text) on conflict do nothing",
        writer, name);

    /// <summary>Records which last commits the database has, and accepts its promotion once no last writer is missing.</summary>
    /// <returns>Statements for one transaction. <see cref="Explain"/> reads their rows.</returns>
    public static Statement[] Prove(string schema, RememberedCommit[] commits)
    {
        // A proof holds only for this run of the server: a restore may bring its row back.
        var server = $"{schema}.timeline_1() || ' ' || extract(epoch from pg_postmaster_start_time())";
        var verdict = $"{schema}.verdict_1(null, 0, '{schema}.vote'::regclass)";
        var isLossless = $"lossless and timeline < {schema}.timeline_1()";
        var missing = $"""
            select distinct left(id::text, 28) as process from {schema}.writer
            where written > (select max(written) from {schema}.writer) - interval '5 s'
                and not exists (select from {schema}.item where kind = '{Proofs}' and part = {server} and name = left(id::text, 28))
            """;
        var prove = $"""
            insert into {schema}.item select '{Proofs}', {server}, left(m.writer::text, 28), m.number, now(), 'null'
            from {RememberedCommit.Rows(1)}, {schema}.guard
            where {isLossless} and m.is_last and not ({WriterRow.Lacks(schema, "m.writer", "m.number")})
            on conflict do nothing
            """;
        var accept = $"""
            update {schema}.guard set timeline = {schema}.timeline_1(), started = pg_postmaster_start_time(), paused = clock_timestamp()
            where {isLossless} and {verdict} = 'promoted' and not {LossNotes.AreOpen(schema)}
                and exists (select from {schema}.writer) and not exists ({missing})
            """;
        var report = $"""
            select {verdict}, {isLossless}, coalesce((
                select string_agg(coalesce(btrim(fields, '"'), 'an unnamed process'), '; ' order by process)
                from ({missing}) m left join {schema}.item on kind = '{Names}' and part = '' and name = process), '')
            from {schema}.guard
            """;
        return
        [
            new(prove, RememberedCommit.Columns(commits)), new(accept),
            new($"delete from {schema}.item where kind = '{Proofs}' and part <> {server}"), new(report),
        ];
    }

    /// <summary>Why the database stays closed after <see cref="Prove"/>; null if its verdict has changed.</summary>
    public static RequestException? Explain(List<object[]> rows) => rows[^1] switch
    {
        [Verdicts.Promoted, true, string missing] => Verdicts.ExplainWaitFor(missing),
        [Verdicts.Promoted, ..] => Verdicts.Explain(Verdicts.Promoted),
        _ => null,
    };
}
