using System.CommandLine;
using Synod.Hosting;
using Synod.Server;
using Synod.Server.Previews;
using Synod.Server.Shared;
using Synod.Silo;

namespace Synod.Cli;

/// <summary>
/// <c>synod serve</c>: the server, with the options of <c>Synod.Server</c>; with <c>--machines</c> the silo. And <c>synod silo</c>.
/// </summary>
internal static class ServeCommand
{
    public const string Name = "serve";
    public const string SiloName = "silo";

    private static readonly SiloProgram Stock = new SiloProgram.Stock(PreviewEndpoint.MapImportPreview);

    public static Command Build(CommonOptions options)
    {
        var command = new ServerCommand();
        var settings = new SiloSettings();
        return Serving(
            new Command(Name, "Serve ledgers over HTTP until stopped."), [.. command.Options, .. settings.BeyondServer],
            options, (parsed, log, stop) => ServeAsync(command, settings, parsed, options.Host, log, stop));
    }

    public static Command BuildSilo(CommonOptions options)
    {
        var settings = new SiloSettings();
        return Serving(
            new Command(SiloName, "Run a silo of an Orleans cluster. Each option also has an environment variable."), [.. settings.All],
            options, (parsed, log, stop) => ServeSiloAsync(settings, parsed, log, stop));
    }

    private static async Task<ExitCode> ServeSiloAsync(SiloSettings settings, ParseResult parsed, TextWriter output, CancellationToken stop)
    {
        try
        {
            await SiloCommand.ServeAsync(settings.Read(parsed) with { Program = Stock }, output, stop);
            return ExitCode.Ok;
        }
        catch (SiloStartException e)
        {
            // The text and the code are those of Synod.Silo.
            throw new CliException(ExitCode.Refused, "synod-silo: " + e.Message, e);
        }
    }

    private static Command Serving(
        Command command, List<Option> own, CommonOptions options, Func<ParseResult, TextWriter, CancellationToken, Task<ExitCode>> serve)
    {
        own.ForEach(command.Add);
        command.SetAction(async (parsed, stop) =>
        {
            var isJson = parsed.GetValue(options.Json);
            var log = isJson ? options.Host.Error : options.Host.Out;

            // An unread console must not keep a failed server from exiting.
            await using var errors = ConsoleLines.Over(options.Host.Error, LogFormat.Text, "Synod.Cli");
            return (int)await CommandRunner.GuardAsync(
                new CommandOutput(options.Host with { Error = errors ?? options.Host.Error }, isJson),
                async () =>
                {
                    try
                    {
                        return await serve(parsed, log, stop);
                    }
                    catch (Exception e) when (StoreOptions.IsMissing(e))
                    {
                        throw new CliException(ExitCode.Refused, e.Message, e);
                    }
                },
                stop);
        });
        return command;
    }

    private static async Task<ExitCode> ServeAsync(
        ServerCommand command, SiloSettings settings, ParseResult parsed, CliHost host, TextWriter output, CancellationToken stop)
    {
        var server = command.Read(parsed, host.Environment);
        if (settings.HasMachines(parsed))
        {
            if (server.MemberPort is not null)
            {
                throw CliException.Usage("--member-port cannot be combined with --machines: a consortium member is a single server.");
            }

            if (server.IsFollower || server.Trust is not null)
            {
                throw CliException.Usage("--follow and --trust cannot be combined with --machines: a read replica is a single server.");
            }

            if (server.AcceptCopy is not null)
            {
                throw CliException.Usage("--accept-copy cannot be combined with --machines. For a node, use 'synod promote'.");
            }

            var silo = command.ReadService(parsed, SiloOptionsOf(server));
            await SiloCommand.ServeAsync(settings.ReadBeyondServer(parsed, silo), output, stop);
        }
        else
        {
            parsed.RefuseWithoutMachines(settings.BeyondServer);
            await ServerCommand.RunAsync(server, output, stop);
        }

        return ExitCode.Ok;
    }

    /// <summary>Refuses a command line that has one of these options.</summary>
    public static void RefuseWithoutMachines(this ParseResult parsed, IEnumerable<Option> options)
    {
        if (options.FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false }) is { } given)
        {
            throw CliException.Usage($"{given.Name} needs --machines.");
        }
    }

    private static string KeyIn(string data) => Path.Combine(data, SigningKeyFile.Name) is var key && File.Exists(key)
        ? key
        : throw CliException.Usage("--machines needs --key FILE, the signing key. The first node creates it.");

    private static SiloOptions SiloOptionsOf(ServerOptions server) => new(
        server.Stores, server.Key ?? KeyIn(server.Data ?? "./data"), server.Urls)
    {
        Data = server.Data,
        Acceptors = server.Acceptors,
        Origin = server.Origin,
        ServiceId = server.ServiceId,
        Program = Stock,
    };
}
