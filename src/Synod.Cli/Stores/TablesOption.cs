using System.CommandLine;

namespace Synod.Cli;

/// <summary>The options that name a store on tables, as the server and the silo have them.</summary>
internal sealed class TablesOption
{
    public Option<string[]> Stores { get; } = new("--store")
    {
        Description = "A store in Azure tables (a connection string, UseDevelopmentStorage=true, or an HTTPS URL) or a postgres:// URL. "
            + "Pass it once for all acceptors, or once for each.",
        HelpName = "CONNECTION",
    };

    public Option<string> ServiceId { get; } = Parsed.Option(
        "--service-id", "ID", "With --store: the service id that the store must have. Default: the stored id.", text => text);

    /// <summary>The store that <c>--store</c> names; null without that option.</summary>
    public StoreOnTables? Find(CommandSession session)
    {
        if (session.Get(Stores) is { Length: > 0 } connections)
        {
            return new StoreOnTables(session, connections, session.Get(ServiceId));
        }

        return session.Get(ServiceId) is null ? null : throw CliException.Usage("--service-id needs --store.");
    }

    public StoreOnTables Require(CommandSession session) => Find(session) ?? throw CliException.Usage("Give the store with --store.");

    /// <summary>The store in a data directory, or that of <c>--store</c>; null if neither is given.</summary>
    /// <param name="usage">The refusal if both are given.</param>
    public StoreLocation? Locate(
        CommandSession session, string? data, string usage = "Give either --data for a directory or --store for a database, not both.")
    {
        var tables = Find(session);
        if (data is null)
        {
            return tables;
        }

        return tables is null ? StoreLocation.OfDirectory(data) : throw CliException.Usage(usage);
    }
}
