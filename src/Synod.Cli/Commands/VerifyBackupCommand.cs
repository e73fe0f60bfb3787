namespace Synod.Cli;

/// <summary><c>synod backup verify</c>: the audit of a restore, without a store.</summary>
internal static class VerifyBackupCommand
{
    public static Command Build(CommonOptions options)
    {
        var from = Parsed.Argument("PLACE", $"The backup: {ObjectStoreOptions.Forms}.", ObjectStoreOptions.Parse);
        var keys = KeyOption.Create(false, "Require the chains to name these verifier keys, or the keys in a file.");
        var places = new ObjectStoreOptions();
        var command = new Command("verify", "Read and audit a whole backup, as a restore does.")
        {
            from, places.S3Endpoint, places.Blobs, keys,
        };
        return command.Does(options, async session =>
        {
            var trusted = KeyOption.Read(session.Get(keys));
            using var place = places.Open(session, session.Get(from));
            using var source = new RestoreSource(place, [], salvage: null);
            using var scratch = new ScratchFiles(Path.GetTempPath(), BackupAudit.RoomNeeded, session.Cancel);
            var audit = await BackupAudit.RunAsync(session.Output, source, mayCut: false, trusted, scratch);
            audit.RequireValid();
            if (audit.Session.UnusedKeys.FirstOrDefault() is { } unused)
            {
                throw new CliException(ExitCode.VerificationFailed, $"No shard of the backup is that of the key {unused.Name}.");
            }

            if (source.Segments?.Commit.Access is not null)
            {
                SavedKeys.Read(place);
            }

            var states = source.Segments?.FindDamagedStates().Select(name => $"'{name}' is damaged. A restore does not need it.") ?? [];
            foreach (var warning in audit.Session.Damage.Concat(states))
            {
                session.Output.Note("Warning: " + warning);
            }

            var report = new VerifiedBackup(audit.Session.Verdicts.Count, audit.Entries, source.Completed?.ToString());
            session.Output.Result(report, CliJson.Default.VerifiedBackup, console => console.WriteFields(
                ("shards", Texts.Number(report.Shards)), ("entries", Texts.Number(report.Entries)), ("completed", report.Completed),
                ("result", source.IsPartial ? "sound, but partial: a restore cuts it" : "sound: the backup can be restored")));
        });
    }
}

/// <summary>The totals of a sound backup, and the start of its last complete run if it has segments.</summary>
internal sealed record VerifiedBackup(int Shards, long Entries, string? Completed);
