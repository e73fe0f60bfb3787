using Synod.Silo;

namespace Synod.Cli;

/// <summary>A downloaded copy of a grain storage, and the place that it is about to be written to.</summary>
internal sealed class GrainRestore : IAsyncDisposable
{
    private readonly IGrainStateStore _target;
    private readonly GrainSpool _spool = new();
    private GrainCopy _copy = null!;
    private string _serviceId = null!;
    private IReadOnlyList<GrainTable> _tables = GrainTables.Both;

    private GrainRestore(IGrainStateStore target) => _target = target;

    public string Address => _target.Address;

    /// <summary>Checks the copy and the target. It writes nothing.</summary>
    /// <param name="commit">The manifest whose ledgers are restored; null for a backup without segments.</param>
    /// <param name="serviceId">The service id that the rows get; null to keep theirs.</param>
    /// <param name="until">The time that no state may be newer than; null for the newest copy.</param>
    /// <param name="keepsSurvivor">True to restore only one table, if the other one has survived.</param>
    public static async Task<GrainRestore> PrepareAsync(
        CommandSession session, IObjectStore place, Manifest? commit, string connection, string? serviceId, Timestamp? until,
        bool keepsSurvivor)
    {
        var restore = new GrainRestore(IGrainStateStore.Of(connection));
        try
        {
            restore._copy = Choose(commit?.Grains ?? [], until);
            restore._serviceId = serviceId ?? restore._copy.ServiceId;
            restore._tables = await restore.ChooseTablesAsync(keepsSurvivor, session.Cancel);
            foreach (var part in restore._copy.Parts)
            {
                restore._spool.AddPart(Download(place, part));
            }

            if (commit!.GrainOutcome != GrainOutcome.Saved)
            {
                session.Output.Note("Warning: the backup's last run did not save the grain storage, so an earlier copy is restored.");
            }

            return restore;
        }
        catch
        {
            await restore.DisposeAsync();
            throw;
        }
    }

    /// <summary>Checks every copy in a backup, and describes the newest one; null if the service has no grain storage.</summary>
    /// <exception cref="CliException">The backup lacks the current grain state, or that is damaged.</exception>
    public static string? Verify(CommandSession session, IObjectStore place, Manifest? commit)
    {
        if (commit?.GrainOutcome == GrainOutcome.Failed)
        {
            throw new CliException(
                ExitCode.VerificationFailed,
                "The ledgers are sound, but the last run could not save the grain storage. The last message of 'synod backup' says why.");
        }

        var newest = commit?.GrainOutcome == GrainOutcome.Saved ? commit.Grains![^1] : null;
        foreach (var copy in commit?.Grains ?? [])
        {
            // A later run may have replaced the copy meanwhile.
            if (copy.Parts.FirstOrDefault(part => part.ReadFrom(place) is null) is not { } lost || !IsListed(place, lost))
            {
                continue;
            }

            if (copy == newest)
            {
                throw DamageOf(place, lost);
            }

            session.Output.Note($"Warning: '{lost.Name}' is damaged. Only a restore of the {copy} needs it.");
        }

        return commit?.GrainOutcome == GrainOutcome.LeftOut ? "left out by --without-grain-storage" : newest?.ToString();
    }

    /// <summary>Refuses a place that the silos of another store use, although it has no rows of theirs yet.</summary>
    /// <param name="origin">The prefix of origins that a replacement keeps; null for a copy.</param>
    public async Task RequireNoOtherOwnerAsync(string? origin, CancellationToken cancel)
    {
        // A replacement goes on where its original's silos were.
        var noted = origin is null ? null : Address;
        if (await _target.FindOtherOwnerAsync(_serviceId, origin, noted, cancel) is { } owner)
        {
            throw new CliException(ExitCode.Refused, $"The grain storage '{Address}' belongs to {owner}. Name an empty place.");
        }
    }

    /// <summary>Records the store that the written rows belong to.</summary>
    public Task GiveToAsync(string origin, CancellationToken cancel) => _target.WriteOwnerAsync(_serviceId, origin, cancel);

    public async Task WriteAsync(CommandSession session)
    {
        await _target.RestoreAsync(_serviceId, _tables, _spool.Rows, session.Cancel);
        var part = _tables switch
        {
            [GrainTable.States] => "only the states of ",
            [GrainTable.Reminders] => "only the reminders of ",
            _ => "",
        };
        session.Output.Note($"Restored {part}the {_copy} to the grain storage '{Address}'.");
    }

    public ValueTask DisposeAsync()
    {
        _spool.Dispose();
        return _target.DisposeAsync();
    }

    private static GrainCopy Choose(IReadOnlyList<GrainCopy> copies, Timestamp? until) => copies.Count == 0
        ? throw CliException.Usage("The backup has no grain state for --grain-storage.")
        : copies.LastOrDefault(copy => until is null || Timestamp.From(copy.Ended) <= until) ?? throw new CliException(
            ExitCode.Refused,
            $"The backup's oldest grain state is of {Timestamp.From(copies[0].Ended)}, which is after --until. "
            + "Choose a later time, or restore only the ledgers with --without-grain-storage.");

    private static bool IsListed(IObjectStore place, ListedObject part) =>
        Manifest.Read(place)?.Manifest.ObjectNames().Contains(part.Name) == true;

    private static byte[] Download(IObjectStore place, ListedObject part) => part.ReadFrom(place) ?? throw (IsListed(place, part)
        ? DamageOf(place, part)
        : new CliException(ExitCode.Unavailable, "A backup has replaced the grain state while this command ran. Run it again."));

    private static CliException DamageOf(IObjectStore place, ListedObject part) => new(
        ExitCode.VerificationFailed,
        $"The grain state '{part.Name}' in '{place.Location}' is missing or damaged. Run 'synod backup' again. If the original is lost, "
        + "restore with --without-grain-storage, and take an earlier copy with 'synod grain-storage restore --until TIME'.");

    private async Task<IReadOnlyList<GrainTable>> ChooseTablesAsync(bool keepsSurvivor, CancellationToken cancel)
    {
        if (_copy.Kind != _target.Kind)
        {
            var kind = _target is TableGrainState ? "PostgreSQL" : "Azure tables";
            throw CliException.Usage($"The backup's grain state is from {kind}, so --grain-storage must name {kind} too.");
        }

        var tables = await GrainTables.OfAsync(_target, _serviceId, cancel);
        if (keepsSurvivor && tables.Lost is [_, ..] lost)
        {
            return lost;
        }

        if (!tables.Any(TableContent.Filled))
        {
            return GrainTables.Both;
        }

        var otherWay = keepsSurvivor ? "" : " To keep them, restore only the ledgers with --without-grain-storage.";
        throw new CliException(
            ExitCode.Refused,
            $"The grain storage '{Address}' already has states or reminders of the service '{_serviceId}'. Name an empty place.{otherWay}");
    }
}
