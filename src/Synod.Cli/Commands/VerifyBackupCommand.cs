using Synod.Engine.Access;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary><c>synod backup verify</c>: the audit of a restore, without a store.</summary>
internal static class VerifyBackupCommand
{
    public static Command Build(CommonOptions options)
    {
        var from = Parsed.Argument("PLACE", $"The backup: {ObjectStoreOptions.Forms}.", ObjectStoreOptions.Parse);
        var keys = KeyOption.Create(false, "Require the chains to name these verifier keys, or the keys in a file.");
        var withKey = Parsed.Option(
            "--with-key", "FILE", "Also decrypt the backup's signing key with the passphrase in this file.", Parsed.Path);
        var places = new ObjectStoreOptions();
        var command = new Command("verify", "Audit a whole backup as a restore does, and say what a restore would bring back.")
        {
            from, places.S3Endpoint, places.Addressing, places.Blobs, keys, withKey,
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
                throw new CliException(ExitCode.VerificationFailed, $"The key {unused.Name} in --key belongs to no shard of the backup.");
            }

            var hasSigningKey = CheckSigningKey(audit.Run, session.Get(withKey));
            CheckMemberKeys(source);
            var apiKeys = source.Segments?.Commit.Access is null ? null : SavedKeys.Read(place);
            if (source.Segments?.Commit.StaleAccess is { } stale)
            {
                throw Unusable(stale + " The last message of 'synod backup' says why.");
            }

            var states = source.Segments?.FindDamagedStates().Select(name => $"'{name}' is damaged. A restore does not need it.") ?? [];
            foreach (var warning in audit.Session.Damage.Concat(states))
            {
                session.Output.Note("Warning: " + warning);
            }

            var isOfReplica = source.Segments?.Commit.AccessIsOfReplica == true;
            var hasApiKeys = apiKeys is not null && !isOfReplica;
            var isKeptElsewhere = audit.Run.NewestKeys.Contains(source.Segments?.Commit.KeyKeptElsewhere);
            var report = new VerifiedBackup(audit.Session.Verdicts.Count, audit.Entries, source.Completed?.ToString())
            {
                SigningKey = hasSigningKey switch { true => "saved", false => "absent", null => "unchecked" },
                ApiKeys = apiKeys is null ? "absent" : "saved",
                GrainStorage = GrainRestore.Verify(session, place, source.Segments?.Commit),
                MemberKeys = [.. source.MemberKeys.Select(file => Path.GetFileName(file))],
                IsKeyKeptElsewhere = isKeptElsewhere,
                IsRestorable = hasSigningKey == true && hasApiKeys && !source.IsPartial,
            };
            session.Output.Result(report, CliJson.Default.VerifiedBackup, console => console.WriteFields(
                ("shards", Texts.Number(report.Shards)), ("entries", Texts.Number(report.Entries)), ("completed", report.Completed),
                ("signing key", hasSigningKey switch
                {
                    true => "saved",
                    false => $"{(isKeptElsewhere ? "kept elsewhere" : "absent")}: "
                        + $"restore with your copy of the key {string.Join(" and ", audit.Run.NewestKeys)}",
                    null => "not checked: pass --with-key",
                }),
                ("member keys", report.MemberKeys.Count > 0 ? "saved: " + string.Join(", ", report.MemberKeys) : null),
                ("API keys", Describe(apiKeys, isOfReplica)),
                ("grain storage", report.GrainStorage),
                ("result", ResultOf(source.IsPartial, hasSigningKey, hasApiKeys))));
        });
    }

    /// <summary>True if the backup has the keys that sign its ledgers, false if it has none, null if only a passphrase tells.</summary>
    /// <exception cref="CliException">Its key cannot restore it.</exception>
    private static bool? CheckSigningKey(RestoreRun run, string? passphrase)
    {
        var isThere = File.Exists(run.KeyFile);
        var signers = isThere ? EncryptedSigningKey.SignersOf(InputFile.ReadAllTextLossy(run.KeyFile)) : null;
        if (signers is not null && run.NewestKeys.Except(signers).FirstOrDefault() is { } missing)
        {
            throw Unusable($"The backup's {SigningKeyFile.Name} is damaged or lacks the key {missing}. Renew it with --with-key.");
        }

        if (passphrase is null)
        {
            return isThere && signers is null ? null : isThere;
        }

        try
        {
            OriginalKey.Open(run, file: null, passphrase).Dispose();
            return true;
        }
        catch (KeyFileException e)
        {
            throw Unusable(e.Message);
        }
    }

    private static void CheckMemberKeys(RestoreSource source)
    {
        var damaged = source.MemberKeys.Where(file => EncryptedSigningKey.SignersOf(InputFile.ReadAllTextLossy(file)) is null or []);
        if (damaged.FirstOrDefault() is { } first)
        {
            throw Unusable($"The backup's {SavedMemberKeys.Prefix}{Path.GetFileName(first)} is damaged. Renew it with --with-key.");
        }
    }

    private static string Describe(AccessKeys? apiKeys, bool isOfReplica)
    {
        if (apiKeys is null)
        {
            return "absent: the next complete run saves them";
        }

        var revoked = apiKeys.History(0).Count(record => record.Step == KeyStep.Revoked);
        var counts = $"{Texts.Number(apiKeys.Keys.Count)} valid and {Texts.Number(revoked)} revoked";
        return isOfReplica ? $"only the read replica's own, {counts}" : $"saved, {counts}";
    }

    private static string ResultOf(bool isPartial, bool? hasSigningKey, bool hasApiKeys)
    {
        string?[] parts = [hasSigningKey == false ? "the signing key" : null, hasApiKeys ? null : "the API keys"];
        var absent = string.Join(" and ", parts.OfType<string>());
        return isPartial ? "sound, but partial: a restore cuts it"
            : absent.Length > 0 ? $"the ledgers are sound, but the backup lacks {absent}"
            : hasSigningKey is null ? "the ledgers and API keys are sound, but the signing key was not checked"
            : "sound: the backup can be restored";
    }

    private static CliException Unusable(string why) =>
        new(ExitCode.VerificationFailed, "The ledgers are sound, but the keys are not. " + why);
}

/// <summary>The totals of a sound backup, and the start of its last complete run if it has segments.</summary>
internal sealed record VerifiedBackup(int Shards, long Entries, string? Completed)
{
    /// <summary><c>saved</c>, <c>absent</c>, or <c>unchecked</c> for a key of version 1.4 without its passphrase.</summary>
    public required string SigningKey { get; init; }

    /// <summary><c>saved</c> or <c>absent</c>.</summary>
    public required string ApiKeys { get; init; }

    /// <summary>The names of the saved key files of consortium members.</summary>
    public required IReadOnlyList<string> MemberKeys { get; init; }

    /// <summary>True if the operator has declared that a copy of the present signing key is in another place.</summary>
    public required bool IsKeyKeptElsewhere { get; init; }

    /// <summary>Describes the newest copy of the application's grain storage; null if the service has none.</summary>
    public string? GrainStorage { get; init; }

    /// <summary>True if the backup alone brings back the ledgers of a complete run, the signing key and the API keys.</summary>
    public required bool IsRestorable { get; init; }
}
