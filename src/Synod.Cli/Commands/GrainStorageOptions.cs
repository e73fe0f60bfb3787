using System.CommandLine;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary>The options with which a backup or a restore includes an application's grain storage, or leaves it out.</summary>
internal sealed class GrainStorageOptions(string place, string without)
{
    public Option<string> Place { get; } = Parsed.Option("--grain-storage", "CONNECTION", place, text => text);

    public Option<bool> Without { get; } = new("--without-grain-storage") { Description = without };

    public static GrainStorageOptions OfBackup() => new(
        "With --store: the silos' --grain-storage, whose states and reminders are saved too. "
        + "Default: SYNOD_GRAIN_STORAGE, or the --store that holds them.",
        "Leave out the application's grain storage, because you back it up in another way.");

    public static GrainStorageOptions OfRestore() => new(
        "With --store: the empty place for the saved states and reminders of the application's grains.",
        "Restore only the ledgers, although the backup has an application's grain storage.");

    /// <summary>Reads the grain storage for one run of a backup.</summary>
    /// <param name="stores">The values of <c>--store</c>; empty for a directory.</param>
    public async Task<SavedGrains> SaveAsync(CommandSession session, StoreReader reader, IReadOnlyList<string> stores)
    {
        var given = Read(session, hasStore: stores.Count > 0);
        if (session.Get(Without))
        {
            return await SavedGrains.LeaveOutAsync(reader, session.Host.Clock, session.Cancel);
        }

        if (given is null && stores.Count > 0 && session.Host.Environment("SYNOD_GRAIN_STORAGE") is { Length: > 0 } variable)
        {
            given = variable;
        }

        return await SavedGrains.ReadAsync(reader, given, stores, session.Host.Clock, session.Cancel);
    }

    /// <summary>Checks and downloads the grain state for a restore; null if it restores none.</summary>
    public async Task<GrainRestore?> PrepareAsync(
        CommandSession session, RestoreScope scope, RestoreSource source, TablesOption tables, bool isReplacement, bool isAfterLoss)
    {
        var commit = source.Segments?.Commit;
        if (Read(session, hasStore: session.Has(tables.Stores)) is { } connection)
        {
            if (isReplacement && !isAfterLoss && commit is { Grains: not null, GrainOutcome: not GrainOutcome.Saved })
            {
                throw new CliException(
                    ExitCode.Refused,
                    $"The backup's last run did not save the grain storage. It has only the {commit.Grains[^1]}, so --replace needs "
                    + "--after-loss. If the grain storage still exists, repeat the backup, or keep it and pass --without-grain-storage.");
            }

            return await scope.PrepareGrainsAsync(session, source, connection, session.Get(tables.ServiceId) ?? ServiceIds.Default);
        }

        if (session.Get(Without) || commit is null or { Grains: null, GrainOutcome: null, GrainStorage: null })
        {
            return null;
        }

        if (commit.Grains is null)
        {
            session.Output.Note("Warning: the backup lacks the application's grain storage. Bring it back before you start a silo.");
            return null;
        }

        if (isReplacement)
        {
            throw CliException.Usage(
                "The backup has the state of an application's grains. Name an empty place for it with --grain-storage. "
                + "If the grain storage has survived, or is no longer needed, pass --without-grain-storage.");
        }

        session.Output.Note("The copy gets no grain state. To restore that too, pass --store and --grain-storage.");
        return null;
    }

    private string? Read(CommandSession session, bool hasStore) => session.Get(Place) switch
    {
        null => null,
        _ when !hasStore => throw CliException.Usage("--grain-storage needs --store."),
        _ when session.Get(Without) => throw CliException.Usage("Give either --grain-storage or --without-grain-storage, not both."),
        var connection => connection,
    };
}
