namespace Synod.Storage.Postgres;

/// <summary>The SQL that creates the tables and functions of a store, all in one transaction.</summary>
public static class PostgresSchema
{
    /// <summary>A script for psql, which also grants a role all that a service needs.</summary>
    /// <exception cref="FormatException">The schema's name is invalid.</exception>
    public static string Script(string schema, string role)
    {
        var name = Quote(PostgresUrl.ParseSchema(schema));
        var grantee = Quote(role);
        return $"""
            begin;
            create schema if not exists {name};

            {Objects(schema)}
            grant usage on schema {name} to {grantee};
            grant execute on all functions in schema {name} to {grantee};
            grant select on {name}.gateway to {grantee};
            grant select, update on {name}.guard to {grantee};
            grant select, insert, update on {name}.vote to {grantee};
            grant select, insert, update, delete on {name}.item, {name}.piece, {name}.writer to {grantee};
            commit;
            """;
    }

    // Where only a part exists, it fails and changes nothing. 'create schema if not exists' would need a right on the database.
    internal static Statement CreateIfMissing(string schema) => new($"""
        do $all$ begin
            perform pg_advisory_xact_lock(hashtext('synod {schema}'));
            if not exists (select from pg_namespace where nspname = '{schema}') then
                create schema {Quote(schema)};
            end if;
            if not exists (
                select from pg_namespace n join pg_class on relnamespace = n.oid join pg_proc on pronamespace = n.oid
                where nspname = '{schema}' and relname = 'vote' and proname = 'cast_1')
            then
                {Objects(schema)}
            end if;
        end $all$
        """);

    // A dump adds the keys last. Without that of 'vote', two first writes of a slot could both succeed.
    internal static Statement FindKeyless(string schema) => new($"""
        select relname::text from pg_namespace n join pg_class c on relnamespace = n.oid
        where nspname = '{schema}' and relname in ('vote', 'item', 'piece', 'writer', 'guard')
            and not exists (select from pg_index where indrelid = c.oid and indisprimary)
        """);

    internal static Statement FindVotesAndItems(string quoted) =>
        new($"select relname::text from pg_class where relnamespace = to_regnamespace('{quoted}') and relname in ('vote', 'item')");

    internal static string Quote(string name) => $"\"{name.Replace("\"", "\"\"")}\"";

    private static string Objects(string schema)
    {
        using var text = new StreamReader(typeof(PostgresSchema).Assembly.GetManifestResourceStream("schema.sql")!);
        return text.ReadToEnd().Replace("synod.", Quote(schema) + ".");
    }
}
