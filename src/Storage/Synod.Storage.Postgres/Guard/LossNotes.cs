namespace Synod.Storage.Postgres;

/// <summary>The SQL for notes in a database that it lacks a remembered commit. An open note closes it for every new process.</summary>
/// <remarks>A confirmation keeps a note's row with the version 0, so the same commit cannot close the database again.</remarks>
internal static class LossNotes
{
    private const string Kind = "SynodLosses";

    /// <summary>The condition that a note is open.</summary>
    public static string AreOpen(string schema) => $"exists (select from {schema}.item where kind = '{Kind}' and version > 0)";

    /// <summary>Notes those of the commits that the schema lacks.</summary>
    /// <remarks>A dump that is being loaded has no primary key yet, so the statement looks for its row too.</remarks>
    public static Statement Leave(string schema, RememberedCommit[] commits) => new(
        $"""
        insert into {schema}.item select '{Kind}', m.writer::text, m.number::text, 1, now(), 'null'
        from {RememberedCommit.Rows(1)}
        where m.born = ({WriterRow.Born(schema)}) and {WriterRow.Lacks(schema, "m.writer", "m.number")}
            and not exists (select from {schema}.item where kind = '{Kind}' and part = m.writer::text and name = m.number::text)
        on conflict do nothing
        """,
        RememberedCommit.Columns(commits));

    /// <summary>Has a row for each note that was open.</summary>
    public static Statement Clear(string schema) =>
        new($"update {schema}.item set version = 0, written = now() where kind = '{Kind}' and version > 0 returning version");
}
