using Synod.Hosting;

namespace Synod.Cli;

/// <summary><c>synod grain-storage</c>: the ways on for a service that has lost its grain storage, and still has its ledgers.</summary>
internal static class GrainStorageCommands
{
    public static Command Build(CommonOptions options) => new("grain-storage", "Recover from the loss of an application's grain storage.")
    {
        BuildRestore(options), BuildForget(options),
    };

    private static Command BuildRestore(CommonOptions options)
    {
        var from = Parsed.Argument("PLACE", $"The backup: {ObjectStoreOptions.Forms}.", ObjectStoreOptions.Parse);
        var places = new ObjectStoreOptions();
        var target = Parsed.Option("--grain-storage", "CONNECTION", "Required. The empty place to restore to.", text => text);
        var serviceId = Parsed.Option("--service-id", "ID", "The silos' service id. Default: the one in the backup.", ParseServiceId);
        var until = Parsed.Option(
            "--until", "TIME", "Take the newest copy from before this time: RFC 3339 with an offset.", RestoreScope.ParseTime);
        var command = new Command("restore", "Restore only the states and reminders of a backup. Stop the silos first.")
        {
            from, target, serviceId, until, places.S3Endpoint, places.Addressing, places.Blobs,
        };
        return command.Does(options, async session =>
        {
            var connection = session.Get(target)
                ?? throw CliException.Usage("Missing --grain-storage CONNECTION: the place to restore to.");
            using var place = places.Open(session, session.Get(from));
            await using var grains = await GrainRestore.PrepareAsync(
                session, place, Manifest.Read(place)?.Manifest, connection, session.Get(serviceId), session.Get(until),
                keepsSurvivor: true);
            await grains.WriteAsync(session);
        });
    }

    private static Command BuildForget(CommonOptions options)
    {
        var tables = new TablesOption();
        var command = new Command("forget", "Let silos start on an empty grain storage, and backups run without one. It deletes no state.")
        {
            tables.Stores, tables.ServiceId,
        };
        return command.Does(options, async session =>
        {
            var note = (await tables.Require(session).OpenAsync(session.Cancel)).BackupNote;
            await note.WriteGrainStorageAsync(null, session.Cancel);
            session.Output.Note("The store no longer names a grain storage. The next silo that starts with one records it.");
        });
    }

    private static string ParseServiceId(string text) =>
        ServiceIds.Problem(text) is { } problem ? throw new FormatException(problem) : text;
}
