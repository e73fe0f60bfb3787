using Synod.Engine.Ports;
using Synod.Hosting;
using Synod.Silo;

namespace Synod.Cli;

/// <summary><c>synod grain-storage</c>: the ways on after the loss of a grain storage or of its store, and for a test copy.</summary>
internal static class GrainStorageCommands
{
    public static Command Build(CommonOptions options) => new("grain-storage", "Restore or reassign an application's grain storage.")
    {
        BuildRestore(options), BuildForget(options), BuildAdopt(options), BuildResumeReminders(options),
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

    private static Command BuildAdopt(CommonOptions options)
    {
        var tables = new TablesOption();
        var target = Parsed.Required("--grain-storage", "CONNECTION", "The place with the other store's grain state.", text => text);
        var command = new Command("adopt", "Give this store the grain state of another one, whose silos are then refused. Stop them first.")
        {
            tables.Stores, tables.ServiceId, target,
        };
        return command.Does(options, async session =>
        {
            var store = await tables.Require(session).OpenAsync(session.Cancel);
            await using var place = IGrainStateStore.Of(session.Get(target));
            if (await place.InspectAsync(store.ServiceId, GrainTable.States, session.Cancel) == TableContent.Absent)
            {
                throw CliException.Usage($"The grain storage '{place.Address}' has no state of the service '{store.ServiceId}' to adopt.");
            }

            await place.WriteOwnerAsync(store.ServiceId, store.Origin, session.Cancel);
            session.Output.Note($"The grain storage '{place.Address}' now belongs to the store with the origin {store.Origin}.");
        });
    }

    private static Command BuildResumeReminders(CommonOptions options)
    {
        var tables = new TablesOption();
        var command = new Command("resume-reminders", "Let a test copy fire its reminders, with all that they do outside the ledger.")
        {
            tables.Stores, tables.ServiceId,
        };
        return command.Does(options, async session =>
        {
            var note = (await tables.Require(session).OpenAsync(session.Cancel)).BackupNote;
            await note.WriteRestoreNoteAsync(RestoreNote.PausedReminders, null, session.Cancel);
            session.Output.Note("Silos that start from now on fire reminders. Restart any that are running.");
        });
    }

    private static string ParseServiceId(string text) =>
        ServiceIds.Problem(text) is { } problem ? throw new FormatException(problem) : text;
}
