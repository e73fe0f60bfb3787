using System.Globalization;
using Npgsql;

namespace Synod.TestKit;

/// <summary>A database on a <see cref="PostgresServer"/>, which the role <c>synod</c> owns.</summary>
internal abstract class PostgresDatabase(string name)
{
    public const string Password = "open-sesame";

    protected const string Admin = "postgres";

    /// <summary>A value for <c>--store</c>.</summary>
    public string Url => $"postgres://synod:{Password}@127.0.0.1:{Server.Port}/{name}";

    /// <summary>The superuser's connection.</summary>
    public string Connection =>
        $"Host={Server.Root};Port={Server.Port};Username={Admin};Database={name};Pooling=false;Timeout=0;Command Timeout=0";

    protected abstract PostgresServer Server { get; }

    /// <summary>The URL of a schema that does not exist yet. A plan of acceptors keeps its password file.</summary>
    public string NewUrl()
    {
        var schema = $"s{Guid.NewGuid():N}";
        var passwordFile = Path.Combine(Server.Root, schema);
        File.WriteAllText(passwordFile, $"*:*:*:synod:{Password}");
        return $"{Url}?passfile={Uri.EscapeDataString(passwordFile)}&schema={schema}";
    }

    /// <summary>Runs SQL as the superuser, and returns the first value as text.</summary>
    public async Task<string> SqlAsync(string sql)
    {
        await using var connection = new NpgsqlConnection(Connection);
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        return Convert.ToString(await command.ExecuteScalarAsync(), CultureInfo.InvariantCulture)!;
    }

    /// <summary>The lines of the server's log about this database.</summary>
    public async Task<string[]> ReadLogAsync()
    {
        var lines = await File.ReadAllLinesAsync(Path.Combine(Server.Root, "postgres.log"));
        return [.. lines.Where(line => line.Contains($"] ({name}) ", StringComparison.Ordinal))];
    }
}
