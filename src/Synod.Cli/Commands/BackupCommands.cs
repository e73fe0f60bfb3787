using System.CommandLine;
using Synod.Hosting;
using Synod.Proofs;
using Synod.Runtime;
using Synod.Silo;
using Synod.Storage.AzureTables;
using Synod.Storage.Machines;
using Synod.Storage.Sqlite;

namespace Synod.Cli;

/// <summary><c>synod backup</c> and <c>synod restore</c>: a store as files, from one kind of store to the other.</summary>
internal static class BackupCommands
{
    private const string RoomNeeded = "A restore audits the backup, which takes about as much room there as the ledger's blocks.";

    private const string PromoteInstead = "Its copy loses less: stop it, and type there 'synod promote --data DIR --after-loss', with "
        + "--key and the newest signing key, or with --lost.";

    public static Command BuildBackup(CommonOptions options)
    {
        var data = Parsed.Option("--data", "DIR", "The data directory to back up. Its server may be running.", Parsed.Path);
        var folder = Parsed.Required(
            "-o", "FOLDER", "The backup folder. Blocks that it already contains are not copied again.", Parsed.Path);
        var withKey = Parsed.Option(
            "--with-key", "FILE", "Copy the signing key too, encrypted with the passphrase in this file.", Parsed.Path);
        var key = Parsed.Option("--key", "FILE", "With --with-key: the signing key file, if it is not in the data directory.", Parsed.Path);
        var tables = new TablesOption();
        var command = new Command(
            "backup", "Back up all ledgers of a store to a folder, and audit the new blocks. Servers may keep running.")
        {
            data, tables.Stores, tables.ServiceId, folder, withKey, key,
        };
        return command.Does(options, async session =>
        {
            if (tables.IsGiven(session) == session.Get(data) is not null)
            {
                throw CliException.Usage("Give a directory (--data) or tables (--store).");
            }

            if (session.Get(withKey) is null ? session.Get(key) is not null : tables.IsGiven(session) && session.Get(key) is null)
            {
                throw CliException.Usage("--key names the signing key for --with-key, which needs it with tables (--store).");
            }

            await using var directory = session.Get(data) is { } path ? await DataDirectory.OpenAsync(path, session.Cancel) : null;
            var inTables = directory is null ? await tables.OpenAsync(session) : null;
            var store = inTables is null ? directory!.Store : AuditedStores.Of(inTables);
            var began = Timestamp.From(session.Host.Clock.GetUtcNow());
            var run = await session.Output.WithProgressAsync("backup", 0, async progress =>
            {
                var running = new BackupRun(store, new BackupFolder(session.Get(folder)), session.Cancel) { Progress = progress };
                await running.RunAsync();
                return running;
            });
            foreach (var lost in store.Acceptors.Select(acceptor => acceptor.Lost).OfType<string>())
            {
                session.Output.Note(lost);
            }

            if (session.Get(withKey) is { } passphrase)
            {
                // The key file is saved after the blocks, so that it has every key that they name.
                var keyFile = session.Get(key) ?? DataDirectory.KeyOf(session.Get(data)!);
                DurableFile.WriteAllText(
                    Path.Combine(session.Get(folder), SigningKeyFile.Name),
                    EncryptedSigningKey.Encrypt(keyFile, OriginalKey.ReadPassphrase(passphrase)), secret: true);
            }

            Print(session, run.Faults, run.Report);
            await NoteAsync(session, inTables?.BackupNote ?? new BackupNoteFile(directory!.Store.Location), began);
        });
    }

    /// <summary>
    /// <c>synod restore</c>. A store that replaces the original gets its origin and its key. Any other store is a copy: it gets an origin
    /// and a key of its own, which its first start names in the chains, and can serve beside the original.
    /// </summary>
    public static Command BuildRestore(CommonOptions options)
    {
        var folder = Parsed.Argument("FOLDER", "The backup folder.", Parsed.Path);
        var data = Parsed.Option("--data", "DIR", "The new data directory to restore to.", Parsed.Path);
        var tables = new TablesOption();
        var acceptors = Parsed.Count(
            "--acceptors", "The number of acceptors: 1, 3, 5 or 7.", StoreOptions.DefaultAcceptors, StoreOptions.MaxAcceptors);
        var key = Parsed.Option(
            "--key", "FILE", "The signing key file: the original service's with --replace, the new store's with --store.", Parsed.Path);
        var withKey = Parsed.Option(
            "--with-key", "FILE",
            "With --replace: use the signing key in the backup, decrypted with the passphrase in this file.", Parsed.Path);
        var replace = new Option<bool>("--replace")
        {
            Description = "Take over the origin and signing key of the original service, which must never serve again. "
                + "Also pass --after-loss or --nothing-lost. Omit --replace for a restore drill.",
        };
        var cut = new Option<bool>("--cut")
        {
            Description = "If a shard depends on entries that another shard lacks, drop its blocks from that point on.",
        };
        var command = new Command("restore", "Restore a backup to a new store: a directory, a cluster of nodes or Azure tables.")
        {
            folder, data, tables.Stores, tables.ServiceId, acceptors, key, withKey, replace, cut,
        };
        SiloSettings.OfMachine.ToList().ForEach(command.Add);
        var setback = new SetbackOptions();
        setback.AddTo(command);
        return command.Does(options, async session =>
        {
            var (path, keyFile, passphrase) = (session.Get(data), session.Get(key), session.Get(withKey));
            if (tables.IsGiven(session) == path is not null)
            {
                throw CliException.Usage("Give a new directory (--data) or tables (--store).");
            }

            if (setback.Given(session) is { } given && !session.Get(replace))
            {
                throw CliException.Usage($"{given} is for --replace: a copy beside the original has an origin of its own.");
            }

            var machine = MachineOf(session, session.Get(replace), path, keyFile, session.Has(acceptors));
            if (machine is null
                && FaultOf(session.Get(replace), path is not null, keyFile is not null, passphrase is not null) is { } fault)
            {
                throw CliException.Usage(fault);
            }

            using var scratch = new ScratchFiles(Path.GetTempPath(), RoomNeeded, session.Cancel);
            var (run, audit) = await AuditAsync(session, new BackupFolder(session.Get(folder)), session.Get(cut), scratch);
            var (faults, written) = (FaultsOf(audit), 0L);
            if (faults.Count == 0)
            {
                using var original = session.Get(replace) ? OriginalKey.Open(run, keyFile, passphrase) : null;
                var begun = original is null ? null : await DecideAsync(session, setback, run, original);
                written = machine is not null ? await ToMachineAsync(run, machine, begun, session)
                    : path is not null ? await ToDirectoryAsync(run, path, session.Get(acceptors), original, begun, session)
                    : await ToTablesAsync(run, tables, session.Get(acceptors), keyFile!, original, begun, session);
                SetbackOptions.Announce(session, begun);
                audit.Damage.ToList().ForEach(damage => session.Output.Note("Warning: " + damage));
            }

            var entries = audit.Verdicts.Sum(verdict => (long?)verdict.Report?.Entries ?? 0);
            Print(session, faults, new BackupReport(audit.Verdicts.Count, entries, written, run.InDoubt));
        });
    }

    /// <summary>Asks the followers, and returns the timeline that a replacement begins; null if it stays in the backup's.</summary>
    private static async Task<Timeline?> DecideAsync(CommandSession session, SetbackOptions setback, RestoreRun run, OriginalKey original)
    {
        if (run.Followers.Count > 0)
        {
            using var keys = PemCheckpointSigner.Load(original.Path, KeyVaultKeys.Connect);
            var signer = keys.Keys.Find(run.Signers[ShardKey.Directory].Newest!.Key)!.Value.Signer!;
            foreach (var (text, isProved) in await new NewerFollowers(run, signer, session.Host.Clock).FindAsync(session.Cancel))
            {
                if (isProved)
                {
                    setback.RefuseUnlessForced(session, text, PromoteInstead);
                }
                else
                {
                    session.Output.Note("Warning: " + text);
                }
            }
        }

        return setback.Decide(session);
    }

    // Writing the note may fail: a backup needs only read access to the store, and is complete without the note.
    private static async Task NoteAsync(CommandSession session, IBackupNote note, Timestamp began)
    {
        try
        {
            await note.WriteAsync(began, session.Cancel);
        }
        catch (StoreException e)
        {
            session.Output.Note("The backup is complete, but synod status will not show it: " + e.Message);
        }
    }

    private static MachineLocation? MachineOf(CommandSession session, bool isReplacement, string? path, string? key, bool hasAcceptors)
    {
        if (!SiloSettings.HasMachines(session.Line))
        {
            session.Line.RefuseWithoutMachines(SiloSettings.OfMachine);
            return null;
        }

        return isReplacement && path is not null && key is not null && !hasAcceptors
            ? SynodSilo.LocationOf(SiloSettings.ReadMachine(session.Line, new SiloOptions([], key, "") { Data = path }))
            : throw CliException.Usage(
                "--machines needs --replace, --data and --key, the original's signing key. It takes no --acceptors: each machine has one.");
    }

    private static async Task<(RestoreRun Run, AuditSession Audit)> AuditAsync(
        CommandSession session, BackupFolder folder, bool mayCut, ScratchFiles scratch)
    {
        var (run, audit) = await AuditAsync(session, folder, scratch);
        if (!mayCut || !audit.IsValid || !audit.Ledgers.Any(NeedsCut))
        {
            return (run, audit);
        }

        Cut(session, folder, audit);
        return await AuditAsync(session, folder, scratch);
    }

    private static Task<(RestoreRun Run, AuditSession Audit)> AuditAsync(
        CommandSession session, BackupFolder folder, ScratchFiles scratch) => session.Output.WithProgressAsync("audit", 0, progress =>
    {
        var (run, audit) = (new RestoreRun(folder), new AuditSession([], scratch) { Progress = progress });
        run.Audit(audit);
        return Task.FromResult((run, audit));
    });

    // A ledger that went on without a closing is restored as it is: a cut would lose all that it has done since.
    private static bool NeedsCut(LedgerVerdict verdict) => verdict.Report!.Missing.Any(missing => !missing.IsSkippedClosing);

    private static void Cut(CommandSession session, BackupFolder folder, AuditSession audit)
    {
        foreach (var ledger in audit.Ledgers.Where(NeedsCut))
        {
            var shards = folder.Shards.Where(shard => shard.Ledger == ledger.Ledger).ToArray();
            var skipped = ledger.Report!.Missing.Where(missing => missing.IsSkippedClosing).Max(missing => missing.ClosedBefore);
            foreach (var (shard, height) in ConsistentCut.Find(folder.Read, shards, skipped ?? default))
            {
                folder.End(shard, height);
                session.Output.Note($"Shard {shard} ends with block {height}.");
            }
        }
    }

    private static string? FaultOf(bool isReplacement, bool isDirectory, bool hasKey, bool hasPassphrase) =>
        !isReplacement && (hasPassphrase || (hasKey && isDirectory))
            ? "The original's key is for --replace: a copy beside the original signs with a key of its own."
        : isReplacement && isDirectory && hasKey == hasPassphrase
            ? "--replace needs the original's signing key: --key FILE, or --with-key if the backup has it."
        : !isDirectory && !hasKey ? "--store needs --key FILE, the signing key that the servers will read."
        : null;

    private static async Task<long> ToDirectoryAsync(
        RestoreRun run, string path, int acceptors, OriginalKey? original, Timeline? begun, CommandSession session)
    {
        var written = 0L;
        await SqliteStoreDirectory.RestoreAsync(
            path, acceptors, run.Format, original is null ? null : (run.Origin.Prefix, begun ?? run.Origin.Timeline, original.Path),
            session.Host.Clock,
            async votes =>
            {
                var key = Path.Combine(path, SigningKeyFile.Name);
                new SigningKeyEditor(key).Know(run.Keys);
                session.CheckOwner(key);
                written = await WriteAsync(session, run, votes, requests: 1, session.Cancel);
            });
        return written;
    }

    private static Task<long> WriteAsync(
        CommandSession session, RestoreRun run, IReadOnlyList<ISlotStore> votes, int requests, CancellationToken cancellationToken) =>
        session.Output.WithProgressAsync(
            "restore", run.Heights.Values.Sum(height => (double)height),
            progress => run.WriteAsync(votes, requests, progress, cancellationToken));

    private static async Task<long> ToMachineAsync(RestoreRun run, MachineLocation machine, Timeline? begun, CommandSession session)
    {
        new SigningKeyEditor(machine.Key).Know(run.Keys);
        var (written, said) = (0L, default(MachineWait));
        var backup = new RestoredVotes(
            run.Hash(), run.Heights, async (votes, token) => written = await WriteAsync(session, run, [votes], requests: 1, token));

        // Each machine runs this command by itself, so they take the timeline's id from that of the store that they agree on.
        var timeline = begun is null ? run.Origin.Timeline.Id : MachineDescription.NewTimeline;
        await MachinesStore.RestoreAsync(
            machine with { Origin = run.Origin.Prefix, Timeline = timeline, Format = run.Format }, backup, Report, session.Cancel);
        return written;

        void Report(MachineWait wait)
        {
            if (wait != said)
            {
                session.Output.Note((said = wait).ToString());
            }
        }
    }

    private static async Task<long> ToTablesAsync(
        RestoreRun run, TablesOption tables, int acceptors, string key, OriginalKey? original, Timeline? begun, CommandSession session)
    {
        if (original is null && File.Exists(key))
        {
            throw CliException.Usage($"'{key}' is there. A copy beside the original signs with a key of its own, which is made there.");
        }

        PemCheckpointSigner? signer = null;
        try
        {
            var store = await AzureTablesStore.OpenOrCreateAsync(
                session.Get(tables.Stores), acceptors, original is null ? null : run.Origin.Prefix, session.Get(tables.ServiceId),
                isNew => signer = isNew
                    ? SigningKeyFile.Open(key, storeIsNew: true, KeyVaultKeys.Connect)
                    : throw CliException.Usage("These tables have a store already. Restore to new ones."),
                session.Host.Clock, session.Cancel, isRestore: true);
            await store.Format.RaiseAsync(run.Format, session.Cancel);
            await (original is null ? default : store.EnterAsync(begun ?? run.Origin.Timeline, session.Cancel));
            new SigningKeyEditor(key).Know(run.Keys);

            // Each slot is a partition of its own, so tables have no transaction for several.
            var written = await WriteAsync(session, run, [.. store.Acceptors.Select(one => one.Store!)], requests: 64, session.Cancel);
            await store.EndRestoreAsync(session.Cancel);
            return written;
        }
        finally
        {
            signer?.Dispose();
        }
    }

    private static IReadOnlyList<string> FaultsOf(AuditSession audit) =>
    [
        .. audit.Verdicts.Where(verdict => verdict.Fault is not null)
            .Select(verdict => $"{verdict.Shard}, block {verdict.Fault!.Height}: {verdict.Fault.Reason}"),
        .. audit.Ledgers.Where(verdict => verdict.Report is null || NeedsCut(verdict)).Select(
            verdict => $"{verdict.Ledger}: {verdict.Fault?.Reason ?? "blocks are missing that others name. --cut leaves these out too."}"),
        .. audit.Findings,
    ];

    private static void Print(CommandSession session, IReadOnlyList<string> faults, BackupReport report)
    {
        if (faults.Count > 0)
        {
            throw new CliException(ExitCode.VerificationFailed, string.Join('\n', faults));
        }

        session.Output.Result(report, CliJson.Default.BackupReport, console => console.WriteFields(
            ("shards", Texts.Number(report.Shards)), ("entries", Texts.Number(report.Entries)),
            ("blocks copied", Texts.Number(report.Copied)),
            ("blocks in doubt", report.InDoubt > 0 ? Texts.Number(report.InDoubt) : null)));
    }
}
