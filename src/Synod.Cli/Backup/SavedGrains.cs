using Synod.Engine.Ports;
using Synod.Silo;

namespace Synod.Cli;

/// <summary>One run's copy of an application's grain storage. It is read before the ledgers, so no state is ahead of them.</summary>
internal sealed class SavedGrains : IDisposable
{
    private readonly TimeProvider _clock;
    private GrainSpool? _spool;
    private GrainOutcome? _outcome;
    private string? _address;
    private bool? _areRemindersPaused;

    private SavedGrains(TimeProvider clock) => _clock = clock;

    /// <summary>Why the grain storage is not saved; null if it is, or need not be.</summary>
    public string? Failure { get; private set; }

    /// <summary>The copy that was read, without its parts; null if there is none.</summary>
    public GrainCopy? Copy { get; private set; }

    /// <summary>A doubt that the copy is from the right place; null for none.</summary>
    public string? Warning { get; private set; }

    /// <summary>For a run that the operator has told to leave the grain storage out.</summary>
    public static async Task<SavedGrains> LeaveOutAsync(StoreReader reader, TimeProvider clock, CancellationToken cancel)
    {
        try
        {
            var grains = new SavedGrains(clock) { _outcome = GrainOutcome.LeftOut };
            await grains.ReadNotesAsync(reader.BackupNote, cancel);
            return grains;
        }
        catch (StoreException e)
        {
            return new(clock) { _outcome = GrainOutcome.Failed, Failure = e.Message };
        }
    }

    /// <summary>Reads the service's grain storage, if it has one. A failure does not keep the ledgers from their backup.</summary>
    /// <param name="given">The value of <c>--grain-storage</c>; null to look for the noted address among <paramref name="stores"/>.</param>
    /// <param name="stores">The values of <c>--store</c>.</param>
    public static async Task<SavedGrains> ReadAsync(
        StoreReader reader, string? given, IReadOnlyList<string> stores, TimeProvider clock, CancellationToken cancel)
    {
        var grains = new SavedGrains(clock);
        try
        {
            await grains.ReadNotesAsync(reader.BackupNote, cancel);
            if ((given ?? await FindAmongAsync(stores, grains._address)) is { } connection)
            {
                await using var place = IGrainStateStore.Of(connection);
                await grains.ReadAsync(place, reader.ServiceId!, reader.Origin!, cancel);
            }

            return grains;
        }
        catch (Exception e) when (e is GrainStateException or StoreException)
        {
            grains.Failure = e.Message;
            grains._outcome = GrainOutcome.Failed;
            return grains;
        }
        catch
        {
            grains.Dispose();
            throw;
        }
    }

    /// <summary>Uploads the copy after a complete run, and returns the manifest that lists it. A failure keeps earlier copies.</summary>
    public Manifest AddTo(Manifest manifest, SegmentWriter writer)
    {
        manifest = manifest with { RemindersArePaused = _areRemindersPaused ?? manifest.RemindersArePaused };
        if (_outcome == GrainOutcome.Failed)
        {
            return manifest with { GrainOutcome = _outcome, GrainStorage = _address ?? manifest.GrainStorage };
        }

        var newest = Copy is null
            ? null
            : Copy with { Parts = [.. _spool!.Parts.Select(part => writer.Upload(ObjectName.Grains, ShardKey.Directory, part))] };
        var copies = GrainCopy.Retain(manifest.Grains ?? [], newest, _clock.GetUtcNow());
        return manifest with { GrainOutcome = _outcome, GrainStorage = _address, Grains = copies.Length > 0 ? copies : null };
    }

    public void Dispose() => _spool?.Dispose();

    // The note has no password, and its address gets no request: anyone who can write to the store could have changed it.
    private static async Task<string?> FindAmongAsync(IReadOnlyList<string> stores, string? noted)
    {
        if (noted is null)
        {
            return null;
        }

        foreach (var connection in stores)
        {
            await using var place = IGrainStateStore.Of(connection);
            if (place.Address == noted)
            {
                return connection;
            }
        }

        throw new GrainStateException(
            $"The silos keep it in '{noted}'. Pass their --grain-storage, or --without-grain-storage if you back it up in another way.");
    }

    private async Task ReadNotesAsync(IBackupNote note, CancellationToken cancel)
    {
        _address = await note.ReadGrainStorageAsync(cancel);
        _areRemindersPaused = await note.ReadRestoreNoteAsync(RestoreNote.PausedReminders, cancel) is not null;
    }

    private async Task ReadAsync(IGrainStateStore place, string serviceId, string origin, CancellationToken cancel)
    {
        var tables = await GrainTables.OfAsync(place, serviceId, cancel);
        if (place.FindLoss(tables, _address) is { } loss)
        {
            throw new GrainStateException(loss);
        }

        // A deployment also names the place for an application that has a storage of its own, and never uses these tables.
        if (tables.States == TableContent.Absent)
        {
            return;
        }

        // Under another name of the silos' place, or after a copy of its rows, the mark has the noted address.
        Warning = place.FindMove(_address);
        if (Warning is not null && await place.ReadMarkedAddressAsync(serviceId, cancel) is { } marked && marked != _address)
        {
            throw new GrainStateException(
                $"The rows in '{place.Address}' are outdated, because the silos have moved to '{_address}'. Pass their --grain-storage.");
        }

        await place.RequireOwnAsync(serviceId, origin, _address, cancel);
        _address ??= place.Address;
        _spool = new GrainSpool();
        await place.ReadAsync(serviceId, _spool.Add, cancel);
        _spool.EndPart();
        Copy = new GrainCopy(place.Kind, serviceId, _clock.GetUtcNow(), _spool.States, _spool.Reminders, []);
        _outcome = GrainOutcome.Saved;
    }
}
