using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Npgsql;

namespace Synod.Storage.Postgres;

/// <summary>A database, as a URL of libpq or a connection string of Npgsql names it. Both may also have a <c>schema</c>.</summary>
public sealed partial class PostgresUrl
{
    /// <summary>The schema of a store whose URL names none.</summary>
    public const string DefaultSchema = "synod";

    private const string Escapes = "In a user or password, write @ as %40, / as %2F, ? as %3F and % as %25.";

    private static readonly Dictionary<string, string> Keywords = new()
    {
        ["application_name"] = "Application Name",
        ["channel_binding"] = "Channel Binding",
        ["connect_timeout"] = "Timeout",
        ["dbname"] = "Database",
        ["host"] = "Host",
        ["options"] = "Options",
        ["passfile"] = "Passfile",
        ["password"] = "Password",
        ["port"] = "Port",
        ["schema"] = "Schema",
        ["sslcert"] = "SSL Certificate",
        ["sslkey"] = "SSL Key",
        ["sslmode"] = "SSL Mode",
        ["sslpassword"] = "SSL Password",
        ["sslrootcert"] = "Root Certificate",
        ["target_session_attrs"] = "Target Session Attributes",
        ["user"] = "Username",
    };

    private PostgresUrl(NpgsqlConnectionStringBuilder settings, string? schema)
    {
        Settings = settings;
        Schema = schema;
    }

    /// <summary>Npgsql's settings. They may have a password: never show them.</summary>
    public NpgsqlConnectionStringBuilder Settings { get; }

    /// <summary>The schema; null if none was named.</summary>
    public string? Schema { get; }

    /// <summary>Each host with its port.</summary>
    internal string Servers => string.Join(',', Hosts.Select(WithPort));

    internal string[] Hosts => Settings.Host!.Split(',', StringSplitOptions.TrimEntries);

    /// <summary>True if Npgsql would take the <c>system</c> of <c>PGSSLROOTCERT</c> for the name of a file.</summary>
    internal bool NeedsSystemRoots => Settings.RootCertificate is null && RootVariable == "system";

    private static string? RootVariable => Environment.GetEnvironmentVariable("PGSSLROOTCERT");

    /// <summary>True if a text is meant for PostgreSQL, whether or not it is valid.</summary>
    public static bool IsOne(string text) => Url().IsMatch(text.Trim()) || HostKeyword().IsMatch(text);

    /// <summary>For a message that may quote a misplaced argument.</summary>
    public static string HidePasswords(string message) => FromPassword().Replace(message, "***");

    /// <summary>Reads either form. <c>PGSSLMODE</c> and <c>PGSSLROOTCERT</c> apply to a URL that lacks their parameters.</summary>
    /// <remarks>With no mode of TLS, or <c>require</c>, the certificate is verified, unless all hosts are loopback or sockets.</remarks>
    /// <exception cref="FormatException">It is invalid. The message quotes nothing, since any part may be a misplaced password.</exception>
    public static PostgresUrl Parse(string text)
    {
        var pairs = Url().Match(text.Trim()) is { Success: true } url ? ReadUrl(url) : ReadKeywords(text);
        var schema = pairs.Remove("Schema", out var named) ? ParseSchema(named) : null;
        var settings = new NpgsqlConnectionStringBuilder();
        foreach (var (keyword, value) in pairs)
        {
            Set(settings, keyword, value);
        }

        if (string.IsNullOrWhiteSpace(settings.Host) || $"{settings.Host}{settings.Database}{settings.Username}".Contains('='))
        {
            throw Malformed();
        }

        if (settings.Port > ushort.MaxValue || settings.Host.Split(',').Any(HasInvalidPort))
        {
            throw new FormatException("A port must be a number from 1 to 65535. " + Escapes);
        }

        // Npgsql takes this setting only with several hosts.
        settings.TargetSessionAttributes = settings.Host.Contains(',') ? settings.TargetSessionAttributes ?? "primary" : null;
        if (PostgresTls.IsUnverifiedByDefault(settings))
        {
            var mode = settings.SslMode == SslMode.Require ? null : DefaultSslMode();
            Set(settings, "SSL Mode", mode is null or "require" ? nameof(SslMode.VerifyFull) : mode.Replace("-", ""));
        }

        return new PostgresUrl(settings, schema);
    }

    /// <summary>Checks the name of a schema, which becomes part of SQL texts.</summary>
    /// <exception cref="FormatException">It is invalid.</exception>
    public static string ParseSchema(string name) => SchemaName().IsMatch(name)
        ? name
        : throw new FormatException("A schema has 1 to 63 of a-z, 0-9 and _, and begins neither with a digit nor with pg_.");

    /// <summary>A connection string with all settings but the passwords.</summary>
    public string WithoutPasswords()
    {
        var settings = new NpgsqlConnectionStringBuilder(Settings.ConnectionString) { Password = null, SslPassword = null };
        return $"{settings.ConnectionString};Schema={Schema ?? DefaultSchema}";
    }

    /// <summary>The address, without user and password.</summary>
    public override string ToString() =>
        $"postgres://{Servers}/{Settings.Database ?? Settings.Username}{(Schema is null or DefaultSchema ? "" : "?schema=" + Schema)}";

    /// <summary>Begins a data source for single statements, which need no reset of their connections.</summary>
    internal NpgsqlSlimDataSourceBuilder CreateSourceBuilder()
    {
        var builder = new NpgsqlSlimDataSourceBuilder(Settings.ConnectionString) { Name = ToString() };
        var settings = builder.ConnectionStringBuilder;
        settings.NoResetOnClose = true;
        settings.Enlist = false;
        settings.GssEncryptionMode = GssEncryptionMode.Disable;
        builder.EnableArrays().EnableTransportSecurity().ConfigureTypeLoading(types => types.EnableTypeLoading(false));
        if (NeedsSystemRoots)
        {
            using var roots = new X509Store(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
            builder.UseRootCertificates(roots.Certificates);
        }

        return builder;
    }

    internal static bool IsSocket(string host) => Path.IsPathRooted(host) || host.StartsWith('@');

    internal string WithPort(string host) => HostAndPort().IsMatch(host) ? host : $"{host}:{Settings.Port}";

    internal (string Host, int Port) Split(string host) => HostAndPort().Match(host) is { Success: true } match
        ? (match.Groups[1].Value, int.Parse(match.Groups["port"].Value, CultureInfo.InvariantCulture))
        : (host, Settings.Port);

    private static FormatException Malformed() =>
        new("Use postgres://USER@HOST:PORT/DATABASE, or Host=HOST;Database=DATABASE;Username=USER.");

    private static bool HasInvalidPort(string host) =>
        HostAndPort().Match(host) is { Success: true } match && !(ushort.TryParse(match.Groups["port"].Value, out var port) && port > 0);

    private static void Set(NpgsqlConnectionStringBuilder settings, string keyword, string value)
    {
        try
        {
            settings[keyword] = value;
        }
        catch (ArgumentException)
        {
            var known = Keywords.Values.FirstOrDefault(one => one.Equals(keyword, StringComparison.OrdinalIgnoreCase));
            throw new FormatException(known is null ? "Npgsql does not know a keyword or a value." : $"Its {known} is invalid.");
        }
    }

    private static Dictionary<string, string> ReadKeywords(string text)
    {
        try
        {
            var pairs = new DbConnectionStringBuilder { ConnectionString = text };
            return pairs.Keys.Cast<string>().ToDictionary(key => key, key => (string)pairs[key], StringComparer.OrdinalIgnoreCase);
        }
        catch (ArgumentException)
        {
            throw Malformed();
        }
    }

    private static Dictionary<string, string> ReadUrl(Match url)
    {
        if (url.Groups["dbname"].Value.Contains('@'))
        {
            throw new FormatException(Escapes);
        }

        var pairs = url.Groups.Values.Where(part => part.Length > 0 && Keywords.ContainsKey(part.Name))
            .ToDictionary(part => Keywords[part.Name], part => Uri.UnescapeDataString(part.Value));
        foreach (var parameter in url.Groups["query"].Value.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            if (parameter.Split('=', 2) is not [var name, var value] || !Keywords.TryGetValue(name, out var keyword))
            {
                throw new FormatException($"A URL takes only the parameters {string.Join(", ", Keywords.Keys)}. {Escapes}");
            }

            pairs[keyword] = Uri.UnescapeDataString(value);
        }

        // In libpq, a root certificate makes 'require' verify, and 'system' stands for the machine's authorities.
        var isLocal = pairs.GetValueOrDefault("Host", "").Split(',').All(IsSocket);
        var mode = pairs.GetValueOrDefault("SSL Mode") ?? (isLocal ? null : DefaultSslMode());
        var root = pairs.GetValueOrDefault("Root Certificate") ?? (isLocal || mode == "disable" ? null : DefaultRoot());
        if (root == "system")
        {
            pairs.Remove("Root Certificate");
            pairs["SSL Mode"] = nameof(SslMode.VerifyFull);
        }
        else if (mode is not null)
        {
            pairs["SSL Mode"] = mode == "require" && root is not null ? nameof(SslMode.VerifyCA) : mode.Replace("-", "");
        }

        return pairs;
    }

    // Npgsql reads PGPASSWORD and PGSSLROOTCERT, but not this variable.
    private static string? DefaultSslMode() => Environment.GetEnvironmentVariable("PGSSLMODE") switch
    {
        null or "" => null,
        ("disable" or "allow" or "prefer" or "require" or "verify-ca" or "verify-full") and var mode => mode,
        _ => throw new FormatException("PGSSLMODE must be disable, allow, prefer, require, verify-ca or verify-full."),
    };

    // As in libpq, only a file that exists makes 'require' verify. Its path stays out of the settings, which a plan stores for all silos.
    private static string? DefaultRoot() => RootVariable == "system" || File.Exists(RootVariable) ? RootVariable : null;

    [GeneratedRegex(
        @"^postgres(ql)?://((?<user>[^:/?]*)(:(?<password>[^/?]*))?@)?(?<host>[^/?]*)(/(?<dbname>[^?]*))?(\?(?<query>.*))?\z",
        RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex Url();

    [GeneratedRegex(@"(^|;)\s*(Host|Server)\s*=", RegexOptions.IgnoreCase)]
    private static partial Regex HostKeyword();

    [GeneratedRegex(@"^(\[.*\]|[^:]*):(?<port>[^:]*)\z")]
    private static partial Regex HostAndPort();

    // A keyword's value may be quoted and contain any separator, so the rest of its line is hidden.
    [GeneratedRegex(@"(?<=postgres(ql)?://[^:\s]*:)\S+(?=@|…|\.\.\.)|(?<=\b((ssl)?password|pwd|psw) *=)[^\r\n]+", RegexOptions.IgnoreCase)]
    private static partial Regex FromPassword();

    [GeneratedRegex(@"^(?!pg_)[a-z_][a-z0-9_]{0,62}\z")]
    private static partial Regex SchemaName();
}
