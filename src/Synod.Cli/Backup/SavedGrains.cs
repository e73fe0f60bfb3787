using Synod.Runtime;
using Synod.Silo;

namespace Synod.Cli;

/// <summary>One run's copy of an application's grain storage. It is read before the ledgers, so no state is ahead of them.</summary>
internal sealed class SavedGrains : IDisposable
{
    private readonly TimeProvider _clock;
    private GrainSpool? _spool;
    private GrainOutcome? _outcome;

    private SavedGrains(TimeProvider clock) => _clock = clock;

    /// <summary>Why the grain storage is not saved; null if it is, or need not be.</summary>
    public string? Failure { get; private set; }

    /// <summary>The copy that was read, without its parts; null if there is none.</summary>
    public GrainCopy? Copy { get; private set; }

    /// <summary>For a run that the operator has told to leave the grain storage out.</summary>
    public static SavedGrains LeftOut(TimeProvider clock) => new(clock) { _outcome = GrainOutcome.LeftOut };

    /// <summary>Reads the service's grain storage, if it has one. A failure does not keep the ledgers from their backup.</summary>
    /// <param name="given">The value of <c>--grain-storage</c>; null to look for the noted address among <paramref name="stores"/>.</param>
    /// <param name="stores">The values of <c>--store</c>.</param>
    public static async Task<SavedGrains> ReadAsync(
        StoreReader reader, string? given, IReadOnlyList<string> stores, TimeProvider clock, CancellationToken cancel)
    {
        var grains = new SavedGrains(clock);
        try
        {
            var noted = await reader.BackupNote.ReadGrainStorageAsync(cancel);
            if ((given ?? await FindAmongAsync(stores, noted)) is { } connection)
            {
                await using var place = IGrainStateStore.Of(connection);
                await grains.ReadAsync(place, reader.ServiceId!, noted, cancel);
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
        if (_outcome == GrainOutcome.Failed)
        {
            return manifest with { GrainOutcome = _outcome };
        }

        var newest = Copy is null
            ? null
            : Copy with { Parts = [.. _spool!.Parts.Select(part => writer.Upload(ObjectName.Grains, ShardKey.Directory, part))] };
        var copies = GrainCopy.Retain(manifest.Grains ?? [], newest, _clock.GetUtcNow());
        return manifest with { GrainOutcome = _outcome, Grains = copies.Length > 0 ? copies : null };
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

    private async Task ReadAsync(IGrainStateStore place, string serviceId, string? noted, CancellationToken cancel)
    {
        var tables = await place.InspectAsync(serviceId, cancel);
        if (place.FindLoss(tables, noted) is { } loss)
        {
            throw new GrainStateException(loss);
        }

        // A deployment also names the place for an application that has a storage of its own, and never creates these tables.
        if (tables == GrainTables.None)
        {
            return;
        }

        _spool = new GrainSpool();
        await place.ReadAsync(serviceId, _spool.Add, cancel);
        _spool.EndPart();
        Copy = new GrainCopy(place.Kind, serviceId, _clock.GetUtcNow(), _spool.States, _spool.Reminders, []);
        _outcome = GrainOutcome.Saved;
    }
}
