using System.CommandLine;

namespace Synod.Server;

/// <summary>The server's command line: that of <c>synod-server</c>, and of <c>synod serve</c>.</summary>
public static class ServerCommand
{
    // Requests, a shard's loop, sealing and indexing each need a thread. With fewer cores the pool adds a thread only after half a second,
    // and sealing would wait that long.
    private const int LeastThreads = 4;

    private static readonly Option<string?> Data = new("--data")
    {
        Description = "The directory that holds the ledgers, ./data by default; made if it is missing. With --store it holds only the "
            + "index, and is a scratch place by default.",
    };

    private static readonly Option<string> Urls = new("--urls")
    {
        Description = "Where to listen; several addresses are separated by semicolons.",
        DefaultValueFactory = _ => "http://127.0.0.1:5080",
    };

    private static readonly Option<int?> Acceptors = new("--acceptors")
    {
        Description = "1, 3, 5 or 7 files or tables of votes, of which a majority must survive. "
            + "Fixed when the store is made; 1 by default.",
    };

    private static readonly Option<string?> Origin = new("--origin")
    {
        Description = "The prefix of the names of all checkpoints, for example example.com/ledgers. Fixed when the store is made.",
    };

    private static readonly Option<string[]> Stores = new("--store")
    {
        Description = "Azure tables instead of a directory: a connection string, UseDevelopmentStorage=true, or an https address. "
            + "Once for all acceptors, or once for each.",
        DefaultValueFactory = _ => [],
    };

    private static readonly Option<string?> Key = new("--key")
    {
        Description = "The signing key of a store on tables or on machines, a PEM file; made for a new store.",
    };

    private static readonly Option<string?> ServiceId = new("--service-id")
    {
        Description = "The service id of silos on the same tables. Fixed when the store is made; synod by default.",
    };

    private static readonly Option<bool> PrivateWebhooks = new("--private-webhooks")
    {
        Description = "Let webhooks send to every address, and over http: to this machine, and to networks that only it can reach.",
    };

    private static readonly Option<string?> Certificate = new("--certificate")
    {
        Description = "The certificate of https addresses in --urls, a PEM file. It is read again when it changes.",
    };

    private static readonly Option<string?> CertificateKey = new("--certificate-key")
    {
        Description = "The certificate's private key, a PEM file; by default it is in the file of --certificate.",
    };

    private static readonly Option<string?> Issuer = new("--issuer")
    {
        Description = "The OpenID Connect provider whose tokens callers may send beside keys, an https address.",
    };

    private static readonly Option<string?> Audience = new("--audience")
    {
        Description = "The audience that the provider's tokens for this service name.",
    };

    private static readonly Option<string?> PermissionsClaim = new("--permissions-claim")
    {
        Description = "The claim of a token that names permissions, such as bank/write; scope by default.",
    };

    private static readonly Option<bool> NoConsole = new("--no-console") { Description = "Serve the API alone, without the web console." };

    private static readonly Option<string?> ConsoleClientId = new("--console-client-id")
    {
        Description = "The id of a public client at the --issuer, as which the console signs people in.",
    };

    private static readonly Option<string?> ConsoleScope = new("--console-scope")
    {
        Description = "The scopes that the console asks for, with blanks between them; openid by default.",
    };

    private static readonly Option<int?> RateLimit = new("--rate-limit")
    {
        Description = "How many requests a caller may send in a second; any number by default.",
    };

    private static readonly Option<string?> MemberPort = new("--member-port")
    {
        Description = "Where the other members of a consortium connect: a port, or an IP address and a port.",
    };

    private static readonly Option<LogFormat> Log = new("--log") { Description = "How the log is written: as text, or in JSON." };

    /// <summary>The options, in the order of the help text.</summary>
    public static IReadOnlyList<Option> Options { get; } =
    [
        Data, Urls, Certificate, CertificateKey, Acceptors, Origin, Stores, Key, ServiceId, PrivateWebhooks, Issuer,
        Audience, PermissionsClaim, NoConsole, ConsoleClientId, ConsoleScope, RateLimit, MemberPort, Log,
    ];

    /// <summary>Reads the options from a parsed command line.</summary>
    public static ServerOptions Read(ParseResult parsed)
    {
        ArgumentNullException.ThrowIfNull(parsed);
        return new ServerOptions(parsed.GetValue(Data), parsed.GetValue(Urls)!, parsed.GetValue(Acceptors), parsed.GetValue(Origin))
        {
            Stores = parsed.GetValue(Stores)!,
            Key = parsed.GetValue(Key),
            ServiceId = parsed.GetValue(ServiceId),
            AllowsPrivateWebhooks = parsed.GetValue(PrivateWebhooks),
            RateLimit = parsed.GetValue(RateLimit),
            Certificate = parsed.GetValue(Certificate),
            CertificateKey = parsed.GetValue(CertificateKey),
            Issuer = parsed.GetValue(Issuer),
            Audience = parsed.GetValue(Audience),
            PermissionsClaim = parsed.GetValue(PermissionsClaim),
            HasConsole = !parsed.GetValue(NoConsole),
            ConsoleClientId = parsed.GetValue(ConsoleClientId),
            ConsoleScope = parsed.GetValue(ConsoleScope),
            MemberPort = parsed.GetValue(MemberPort),
            Log = parsed.GetValue(Log),
        };
    }

    /// <summary>Serves until SIGTERM, Ctrl+C or the token. It sets up the threads and sockets of the whole process.</summary>
    /// <exception cref="Storage.Sqlite.StoreDirectoryException">The data directory cannot be used.</exception>
    /// <exception cref="ServerStartException">The server cannot start for another reason.</exception>
    public static async Task RunAsync(ServerOptions options, TextWriter output, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(output);
        output = ConsoleLog.LinesOf(output, options.Log, "Synod.Server");
        ThreadPool.GetMinThreads(out var workers, out var completions);
        ThreadPool.SetMinThreads(Math.Max(workers, LeastThreads), completions);
        if (options.Stores.Count == 0)
        {
            // The thread that polls the sockets also reads them. Kestrel dispatches to the pool anyway, so this saves each request one
            // thread switch. One such thread is enough. Not with Azure tables: the continuations of their answers would run on that thread
            // too.
            SetUnlessSet("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1");
            SetUnlessSet("DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT", "1");
        }

        try
        {
            await using var server = await SynodServer.StartAsync(options, output, stop);
            await server.RunUntilStoppedAsync(stop);
        }
        catch (OperationCanceledException)
        {
            // Stopped before it was ready, so no accepted request needs an answer.
            await output.WriteLineAsync("Stopped");
        }
    }

    // A value that the operator set wins.
    private static void SetUnlessSet(string variable, string value) =>
        Environment.SetEnvironmentVariable(variable, Environment.GetEnvironmentVariable(variable) ?? value);
}
