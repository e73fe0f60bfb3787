namespace Synod.Cli;

/// <summary><c>synod clock accept</c>: says that the service's clock is right.</summary>
internal static class ClockCommand
{
    public static Command Build(CommonOptions options) =>
        new("clock", "Resolve a difference between a ledger's time and the node's clock.")
        {
            options.Online(new Command(
                "accept", "Permanently advance the ledgers' time to the nodes' clocks. Check the clocks first."))
                .Does(options, async session =>
                {
                    var ahead = await session.Client.AcceptClockAsync(session.Cancel);
                    session.Output.Result(
                        new ClockReport((long)ahead.TotalSeconds), CliJson.Default.ClockReport,
                        console => console.WriteFields(("the ledgers' time went ahead by", ahead.ToString("c"))));
                }),
        };
}
