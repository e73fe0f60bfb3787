using System.CommandLine;

namespace Synod.Server;

/// <summary>The server's command line: that of <c>synod-server</c>, and of <c>synod serve</c>.</summary>
/// <remarks>Make one for each command: an option keeps alive every command that it was added to.</remarks>
public sealed class ServerCommand
{
    // Requests, a shard's loop, sealing and indexing each need a thread. With fewer cores the pool adds a thread only after half a second,
    // and sealing would wait that long.
    private const int MinThreads = 4;

    private static readonly OptionMaker Make = new(variables: null);
    private readonly ServiceArguments _service = new(Make);

    private readonly Option<string?> _data = Make.Path(
        "--data", "DIR",
        "The data directory, created if it is missing. Default: ./data. "
        + "With --store it holds the index, and the files by which the process notices an emptied or restored store. "
        + "Keep it across restarts. Without it, the index is then temporary, and only the folder beside the key remembers.");

    private readonly Option<string?> _urls = Make.Text(
        "--urls", "URLS", "The URLs to listen on, separated by semicolons.", "http://127.0.0.1:5080");

    private readonly Option<int?> _acceptors = Make.Number(
        "--acceptors", "The number of acceptors of a new store: 1, 3, 5 or 7. 'synod acceptors' changes it later. Default: 1.");

    private readonly Option<string?> _origin = Make.Text(
        "--origin", "PREFIX", "The prefix of all checkpoint names, such as example.com/ledgers. Fixed when the store is created.");

    private readonly Option<string[]> _stores = Make.Texts(
        "--store", "CONNECTION",
        "Store the ledgers in Azure tables (a connection string, UseDevelopmentStorage=true, or an HTTPS URL) or at a postgres:// URL. "
        + "Pass it once for all acceptors, or once for each.");

    private readonly Option<string?> _key = Make.Path(
        "--key", "FILE", "The signing key, a PEM file. It is created for a new store. Default: signing.key in the data directory.");

    private readonly Option<string?> _serviceId = Make.Text(
        "--service-id", "ID", "The Orleans service id of silos on the same tables. Fixed when the store is created. Default: synod.");

    private readonly Option<string?> _memberPort = Make.Text(
        "--member-port", "PORT", "The port, or IP address and port, on which to listen for other consortium members.");

    private readonly Option<string[]> _follow = Make.Texts(
        "--follow", "URL",
        "Run as a verifying read replica of the service at this URL. Further URLs are compared with the first, and serve as fallbacks. "
        + "Their API keys are read from SYNOD_API_KEY, SYNOD_API_KEY_2 and so on.");

    private readonly Option<string?> _trust = Make.Path(
        "--trust", "FILE", "With --follow: a file of trusted verifier keys for the source service.");

    private readonly Option<string?> _cosign = Make.Text(
        "--cosign", "NAME", "With --follow: cosign the read replica's checkpoints as a witness with this name, such as audit.example.");

    private readonly Option<bool> _keepDeleted = Make.Flag(
        "--keep-deleted", "With --follow: keep and serve the copies of ledgers that the source purges, also after later starts.");

    private readonly Option<string?> _acceptCopy = Make.Text(
        "--accept-copy", "CODE",
        "Start on a copied or set-back data directory, with the code that its refusal names. A server then begins a new timeline.");

    /// <summary>The options, in the order of the help text.</summary>
    public IReadOnlyList<Option> Options =>
    [
        _data, _urls, _acceptors, _origin, _stores, _key, _serviceId, _memberPort, _follow, _trust, _cosign, _keepDeleted, _acceptCopy,
        .. _service.All,
    ];

    /// <summary>Reads the options from a parsed command line.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="environment">Reads an environment variable; null for those of this process.</param>
    /// <exception cref="ServerStartException">
    /// The address or the key of a service to follow is malformed, or a variable is set that only a silo reads.
    /// </exception>
    public ServerOptions Read(ParseResult parsed, Func<string, string?>? environment = null)
    {
        environment ??= Environment.GetEnvironmentVariable;
        RefuseUnreadVariables(parsed, environment);
        var own = new ServerOptions(parsed.GetValue(_data), parsed.GetValue(_urls)!)
        {
            Acceptors = parsed.GetValue(_acceptors),
            Origin = parsed.GetValue(_origin),
            Stores = parsed.GetValue(_stores)!,
            Key = parsed.GetValue(_key),
            ServiceId = parsed.GetValue(_serviceId),
            MemberPort = parsed.GetValue(_memberPort),
            Follows = [.. parsed.GetValue(_follow)!.Select((url, i) => ReadFollowed(url, i, environment))],
            Trust = parsed.GetValue(_trust),
            Cosign = parsed.GetValue(_cosign),
            KeepsDeleted = parsed.GetValue(_keepDeleted),
            AcceptCopy = parsed.GetValue(_acceptCopy),
        };
        return ReadService(parsed, own);
    }

    /// <summary>Adds the options of the HTTP service, from a parsed command line, to others.</summary>
    public T ReadService<T>(ParseResult parsed, T others)
        where T : ServiceOptions => _service.Read(parsed, others);

    /// <summary>Serves until SIGTERM, Ctrl+C or the token. It sets up the threads and sockets of the whole process.</summary>
    /// <exception cref="Storage.Sqlite.StoreDirectoryException">The data directory cannot be used.</exception>
    /// <exception cref="ServerStartException">The server cannot start for another reason.</exception>
    public static async Task RunAsync(ServerOptions options, TextWriter output, CancellationToken stop)
    {
        await using var lines = ConsoleLines.Over(output, options.Log, "Synod.Server");
        output = lines ?? output;
        ThreadPool.GetMinThreads(out var workers, out var completions);
        ThreadPool.SetMinThreads(Math.Max(workers, MinThreads), completions);
        if (options.Stores.Count == 0 && !options.IsFollower)
        {
            // The thread that polls the sockets also reads them. Kestrel dispatches to the pool anyway, so this saves each request one
            // thread switch. One such thread is enough. Not with Azure tables or in a read replica: the continuations of the answers that
            // they get would run on that thread too.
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

    // Each service has a key of its own: another person's read replica must not get the key of the original.
    private static FollowedService ReadFollowed(string text, int index, Func<string, string?> environment)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url is not { Scheme: "http" or "https", UserInfo: "", Query: "" })
        {
            throw new ServerStartException("--follow takes a URL such as https://ledger.example.com, without a user or a query.");
        }

        var variable = FollowedService.FirstKeyVariable + (index == 0 ? "" : $"_{index + 1}");
        var key = environment(variable)?.Trim() is { Length: > 0 } set ? set : null;
        return key?.All(c => c is > ' ' and <= '~') == false
            ? throw new ServerStartException($"{variable} is not a valid API key: a key is ASCII without spaces.")
            : new FollowedService(url, variable, key);
    }

    // A value that the operator set wins.
    private static void SetUnlessSet(string variable, string value) =>
        Environment.SetEnvironmentVariable(variable, Environment.GetEnvironmentVariable(variable) ?? value);

    // Ignoring SYNOD_STORE would put the books on this disk, and reading it would move an existing server to other books.
    private void RefuseUnreadVariables(ParseResult parsed, Func<string, string?> environment)
    {
        var unread = (
            from option in Options.Except(_service.AlwaysFromVariables)
            where parsed.GetResult(option) is not { Implicit: false }
            let variable = OptionMaker.VariableOf(option.Name)
            where environment(variable) is not (null or "" or "false")
            select (Variable: variable, Option: option.Name)).ToArray();
        if (unread.Length > 0)
        {
            var variables = string.Join(", ", unread.Select(one => one.Variable));
            var options = string.Join(", ", unread.Select(one => one.Option));
            throw new ServerStartException(
                $"The environment has {variables}, which only 'synod silo' reads. "
                + $"Pass {options} on the command line, or unset {variables}.");
        }
    }
}
