using System.CommandLine;
using System.Globalization;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Hosting;
using Synod.Storage.Sqlite;
using Synod.Storage.Tables;

namespace Synod.Cli;

/// <summary><c>synod backup</c>: copies a store to a folder or a bucket, once or continuously.</summary>
internal sealed class BackupCommand
{
    private readonly TablesOption _tables = new();
    private readonly ObjectStoreOptions _places = new();
    private readonly GrainStorageOptions _grains = GrainStorageOptions.OfBackup();

    private readonly Option<string> _data = Parsed.Option(
        "--data", "DIR", "The data directory to back up. Its server may be running.", Parsed.Path);

    private readonly Option<string> _place = Parsed.Option(
        "-o", "PLACE", $"Required. The backup: {ObjectStoreOptions.Forms}. Only new blocks are copied.", ObjectStoreOptions.Parse);

    private readonly Option<string> _withKey = Parsed.Option(
        "--with-key", "FILE", "Save the signing key and members' keys, encrypted with the passphrase in this file.", Parsed.Path);

    private readonly Option<bool> _newPassphrase = new("--new-passphrase")
    {
        Description = "With --with-key: replace keys that were saved under another passphrase. Pass it once, and not in a scheduled job.",
    };

    private readonly Option<bool> _keyKeptElsewhere = new("--key-kept-elsewhere")
    {
        Description = "Declare that you keep copies of those keys in another place. This holds until the signing key changes. "
            + "The command exits with 4 if the backup has neither the key nor this declaration.",
    };

    private readonly Option<string> _key = Parsed.Option(
        "--key", "FILE", "With --with-key: the signing key file, if it is not in the data directory.", Parsed.Path);

    private readonly Option<TimeSpan?> _every = Parsed.Option<TimeSpan?>(
        "--every", "INTERVAL", "Repeat until stopped, with this pause between runs: 30s, 1m or 6h.", text => ParseInterval(text));

    public Command Build(CommonOptions options) => new Command(
        "backup", "Back up a store's ledgers and API keys to a folder or a bucket, and audit the new blocks. Servers may keep running.")
    {
        _data, _tables.Stores, _tables.ServiceId, _place, _places.S3Endpoint, _places.Addressing, _places.Blobs, _every,
        _withKey, _newPassphrase, _key, _keyKeptElsewhere, _grains.Place, _grains.Without,
        VerifyBackupCommand.Build(options),
    }.Does(options, async session =>
    {
        using var place = _places.Open(session, session.Get(_place) ?? throw CliException.Usage(
            "Missing -o PLACE: the folder or bucket to back up to."));
        var hasKey = session.Get(_key) is not null;
        var knowsKey = Locate(session).SigningKeyPath is not null;
        if (session.Get(_withKey) is null ? hasKey : !hasKey && !knowsKey)
        {
            throw CliException.Usage("--key needs --with-key. With --store, --with-key also needs --key FILE, the signing key.");
        }

        if (session.Get(_newPassphrase) && (!session.Has(_withKey) || session.Has(_every)))
        {
            throw CliException.Usage("--new-passphrase needs --with-key, and is for a single run: omit --every.");
        }

        return session.Get(_every) is { } pause ? await RepeatAsync(session, place, pause) : await RunAsync(session, place);
    });

    private static TimeSpan ParseInterval(string text) =>
        text is [.. var digits, var unit] && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && count * (unit switch { 's' => 1L, 'm' => 60, 'h' => 3600, _ => 0 }) is >= 10 and <= 168 * 3600 and var seconds
            ? TimeSpan.FromSeconds(seconds)
            : throw new FormatException("Use an interval from 10s to 168h, such as 30s, 5m or 6h.");

    // Writing the note may fail: a backup needs only read access to the store, and is complete without the note.
    private static async Task NoteAsync(CommandSession session, IBackupNote note, Timestamp? completed, string? warning)
    {
        try
        {
            if (completed is { } began)
            {
                await note.WriteAsync(began, session.Cancel);
            }

            await note.WriteWarningAsync(warning, session.Cancel);
        }
        catch (StoreException e)
        {
            session.Output.Note("The copied blocks are saved, but 'synod status' will not show this backup: " + e.Message);
        }
    }

    // A continuous backup has no exit code, so each reason for one goes into the store's note too.
    private static async Task<ExitCode> ReportAsync(
        CommandSession session, IBackupNote note, Timestamp began, BackupReport report, SweepResult? swept, string[] missing)
    {
        if (swept?.Failure is { } failure)
        {
            session.Output.Note("Warning: old objects were not deleted. " + failure);
        }

        var notErased = swept?.NotErased is { Count: > 0 } names ? names : null;
        string[] warnings = notErased is null
            ? missing
            : [.. missing, "Erased or purged data may remain in the last backup, because its bucket retains old objects."];
        await NoteAsync(session, note, missing.Length == 0 ? began : null, warnings.Length > 0 ? string.Join(' ', warnings) : null);
        Array.ForEach(missing, session.Output.Note);
        if (notErased is not null)
        {
            session.Output.Note("The backup is valid, but erased or purged data may remain in: " + string.Join(", ", notErased));
        }

        (report with { NotErased = notErased }).Print(session);
        return warnings.Length == 0 ? ExitCode.Ok : ExitCode.Unavailable;
    }

    private static void WarnOfLosses(CommandSession session, StoreReader reader, BackupRun run)
    {
        foreach (var lost in reader.Store.Acceptors.Select(acceptor => acceptor.Lost).OfType<string>().Concat(reader.Losses))
        {
            session.Output.Note(lost);
        }

        foreach (var damage in run.Scope.Damage)
        {
            session.Output.Note($"Warning: {damage} This run has checked every ledger instead.");
        }
    }

    private StoreLocation Locate(CommandSession session)
    {
        const string Usage = "Give the store to back up: either --data for a directory, or --store for a database.";
        return _tables.Locate(session, session.Get(_data), Usage) ?? throw CliException.Usage(Usage);
    }

    private async Task<ExitCode> RepeatAsync(CommandSession session, IObjectStore place, TimeSpan pause)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                await RunAsync(session, place);
            }
            catch (Exception e) when (e is CliException { Code: ExitCode.Unavailable } or StoreException or NoQuorumException
                || (!isFirst && e is StoreDirectoryException or KeyFileException or TableStoreException))
            {
                session.Output.Note($"{Timestamp.From(session.Host.Clock.GetUtcNow())} This run failed, and will be retried: {e.Message}");
            }

            await Task.Delay(pause, session.Host.Clock, session.Cancel);
        }
    }

    // Each run opens the store anew, since its acceptors may have changed.
    private async Task<ExitCode> RunAsync(CommandSession session, IObjectStore place)
    {
        var location = Locate(session);
        await using var reader = await location.ReadAsync(session.Cancel);
        var store = reader.Store;
        await RefuseWithoutSegmentsAsync(session, place, store);
        var began = Timestamp.From(session.Host.Clock.GetUtcNow());
        var (passphrase, refusal) = ReadPassphrase(session, place, location);
        var key = new SavedSigningKey(place, passphrase is null ? null : (session.Get(_key) ?? location.SigningKeyPath!, passphrase))
        {
            Store = location,
        };
        var members = new SavedMemberKeys(place, location.MemberKeyPaths, passphrase);
        var keys = new SavedKeys(reader.Keys, session.Host.Clock)
        {
            AreOfReplica = location.IsReplica,
            MayHaveLockedSource = location.MayHaveLockedSource,
        };
        using var grains = await _grains.SaveAsync(session, reader, session.Get(_tables.Stores) ?? []);
        var (run, swept) = await session.Output.WithProgressAsync("backup", 0, progress => new SegmentWriter(place, session.Host.Clock)
        {
            SigningKey = key,
            MemberKeys = members,
            AreKeysKeptElsewhere = session.Get(_keyKeptElsewhere),
            StoreOrigin = reader.Origin,
            Keys = keys,
            Grains = grains,
            Losses = reader.Losses,
            Progress = progress,
        }.BackUpAsync(store, began, session.Cancel));
        WarnOfLosses(session, reader, run);
        if (run.Faults.Count > 0)
        {
            // A continuous backup outlasts an outage of the acceptors, and faults that concern only some ledgers.
            var mayPass = session.Has(_every) && (run.LacksMajority || run.IsOfThisStore);
            if (mayPass && !run.LacksMajority)
            {
                await NoteAsync(session, reader.BackupNote, completed: null, $"The last backup is incomplete. {run.Faults[0]}");
            }

            throw new CliException(mayPass ? ExitCode.Unavailable : ExitCode.VerificationFailed, string.Join('\n', run.Faults));
        }

        foreach (var warning in new[] { key.Warning, grains.Warning }.OfType<string>())
        {
            session.Output.Note("Warning: " + warning);
        }

        string[] missing =
        [
            .. refusal is null
                ? Lacks("the signing key", key.Failure).Concat(Lacks("a member's key", members.Failure))
                : Lacks("the signing key under this passphrase", refusal),
            .. Lacks("the current API keys", keys.Failure),
            .. Lacks("the current grain state", grains.Failure),
        ];
        var report = run.Report with { GrainStorage = grains.Copy?.ToString() };
        return await ReportAsync(session, reader.BackupNote, began, report, swept, missing);

        string[] Lacks(string part, string? why) =>
            why is null ? [] : [$"The backup in '{place.Location}' has the ledgers, but not {part}. {why}"];
    }

    // A refused passphrase does not stop the run, which must still save the ledgers.
    private (string? Passphrase, string? Refusal) ReadPassphrase(CommandSession session, IObjectStore place, StoreLocation location)
    {
        if (session.Get(_withKey) is not { } file)
        {
            return (null, null);
        }

        var passphrase = Passphrase.Read(file);
        string[] kept = session.Get(_newPassphrase) ? [] : [SigningKeyFile.Name, .. location.MemberKeyPaths.Select(SavedMemberKeys.NameOf)];
        var refusal = passphrase.FindRefusal(place, kept);
        return (refusal is null ? passphrase.Text : null, refusal);
    }

    // The job that wrote the folder still erases there, so that no erased metadata outlasts the upgrade unnoticed.
    private async Task RefuseWithoutSegmentsAsync(CommandSession session, IObjectStore place, AuditedStore store)
    {
        if (SegmentWriter.IsSegmented(place) || new BackupFolder(place.Location) is not { Shards.Count: > 0 } folder)
        {
            return;
        }

        await FolderErasure.RunAsync(folder, store, session.Cancel);
        var source = session.Get(_data) is { } data ? $"--data {data}" : "--store CONNECTION";
        throw new CliException(
            ExitCode.Refused,
            $"'{folder.Root}' has a backup without segments, which gets no new blocks. Back up to a new folder: "
            + $"'synod backup {source} -o NEW-FOLDER'. The old one can still be restored. Delete it once the new one is verified.");
    }
}
