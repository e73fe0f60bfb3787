using System.CommandLine;
using Synod.Engine.Ports;

namespace Synod.Cli;

/// <summary><c>synod store</c>: raises a store's format, and removes the home of a store on tables.</summary>
internal sealed class StoreCommands
{
    private readonly TablesOption _tables = new();

    private readonly Option<string> _cluster = Parsed.Option(
        "--cluster", "CONNECTION", "The silos' --cluster, if they have that option.", text => text);

    private readonly Option<string> _clusterId = Parsed.Option(
        "--cluster-id", "ID", "The silos' --cluster-id, if their table also lists silos of other stores.", text => text);

    private readonly Option<bool> _check = new("--check")
    {
        Description = "Only check that the store can be upgraded. The service may be running.",
    };

    private readonly Option<bool> _skipLost = new("--skip-lost")
    {
        Description = "Finish an interrupted upgrade without a minority of the accounts. Replace those afterwards.",
    };

    public Command Build(CommonOptions options)
    {
        var upgrade = new Command("upgrade", "Let a stopped store work with any majority of its accounts.")
        {
            _tables.Stores, _tables.ServiceId, _cluster, _clusterId, _check, _skipLost,
        };
        return new Command("store", "Maintain a store.")
        {
            upgrade.Does(options, UpgradeAsync), BuildRaise(options), PostgresCommands.Confirm(options), PostgresCommands.Schema(options),
        };
    }

    private static Command BuildRaise(CommonOptions options) => options.Online(
        new Command("raise-format", "Permanently raise a running store's format to its version's. Older versions cannot open it then."))
        .Does(options, async session =>
        {
            var format = await session.Client.RaiseFormatAsync(session.Cancel);
            session.Output.Result(
                new FormatReport(format), CliJson.Default.FormatReport, console => console.WriteFields(("format", Texts.Number(format))));
        });

    private async Task UpgradeAsync(CommandSession session)
    {
        var upgrade = _tables.Require(session)
            .Upgrade(session.Get(_cluster), session.Get(_clusterId), session.Get(_skipLost), session.Host.Clock);
        var isCheck = session.Get(_check);
        bool hadHome;
        try
        {
            hadHome = await (isCheck ? upgrade.CheckAsync(session.Cancel) : upgrade.RunAsync(session.Cancel));
        }
        catch (Exception error) when (error is StoreException or NoQuorumException)
        {
            throw new CliException(ExitCode.Unavailable, $"{error.Message} Run the command again when every account answers.", error);
        }

        var (state, next) = (hadHome, isCheck) switch
        {
            (false, _) => ("already-upgraded", "nothing"),
            (_, true) => ("ready", "stop all silos and servers, and run the command without --check"),
            _ => ("upgraded", "start every silo and server with all accounts"),
        };
        session.Output.Result(
            new StoreUpgradeReport(state), CliJson.Default.StoreUpgradeReport,
            console => console.WriteFields(("store", state), ("to do", next)));
    }
}
