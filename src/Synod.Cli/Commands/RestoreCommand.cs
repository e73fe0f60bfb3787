using System.CommandLine;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Proofs;
using Synod.Silo;
using Synod.Storage.AzureTables;
using Synod.Storage.Postgres;
using Synod.Storage.Sqlite;

namespace Synod.Cli;

/// <summary><c>synod restore</c>: makes a store of any kind from a backup.</summary>
internal static class RestoreCommand
{
    private const string PromoteInstead = "Promoting the replica loses less data: "
        + "stop it, and run 'synod promote --data DIR --after-loss' there, with --key and the newest signing key, or with --lost.";

    private const string PromoteOrDeclare = "Restore a newer backup, promote that replica, or pass --after-loss.";

    /// <summary>
    /// <c>synod restore</c>. A store that replaces the original gets its origin and its key. Any other store is a copy: it gets an origin
    /// and a key of its own, which its first start names in the chains, and can serve beside the original.
    /// </summary>
    public static Command Build(CommonOptions options)
    {
        var data = Parsed.Option("--data", "DIR", "The new data directory to restore to.", Parsed.Path);
        var tables = new TablesOption();
        var acceptors = Parsed.Count(
            "--acceptors", "The number of acceptors: 1, 3, 5 or 7.", StoreOptions.DefaultAcceptors, StoreOptions.MaxAcceptors);
        var keys = new RestoreKeyOptions();
        var replace = new Option<bool>("--replace")
        {
            Description = "Take over the origin and signing key of the original service, which must never serve again. "
                + "Also pass --after-loss or --nothing-lost. Omit --replace for a restore drill.",
        };
        var maxFormat = FormatOptions.MaxFormat(
            "Give the new store at most this format, and refuse a backup that needs more: 12 for version 2.0. Default: the newest.");
        var grainStorage = GrainStorageOptions.OfRestore();
        var command = new Command("restore", "Restore a backup to a new store: a directory, a cluster of nodes, or a database.")
        {
            data, tables.Stores, tables.ServiceId, acceptors, keys.File, keys.Passphrase, keys.Lost, replace, maxFormat,
            grainStorage.Place, grainStorage.Without,
        };
        var scope = new RestoreScope();
        scope.AddTo(command);
        var silo = new SiloSettings();
        silo.OfNode.ToList().ForEach(command.Add);
        var setback = new DataLossOptions();
        setback.AddTo(command);
        return command.Does(options, async session =>
        {
            var path = session.Get(data);
            var keyFile = session.Get(keys.File);
            var count = session.Get(acceptors);
            var max = session.Get(maxFormat);
            RequireOneTarget(session, tables, path);
            if (setback.Given(session) is { } given && !session.Get(replace))
            {
                throw CliException.Usage(
                    $"{given} needs --replace. Without --replace, the restore makes an independent copy with its own origin.");
            }

            var machine = NodeOf(session, silo, session.Get(replace), path, keyFile, session.Has(acceptors));
            keys.Check(session, session.Get(replace), isDirectory: path is not null, isOnNodes: machine is not null);
            using var source = scope.Open(session, session.Get(replace), setback);
            await using var grains = await grainStorage.PrepareAsync(
                session, scope, source, tables, session.Get(replace), setback.IsAfterLoss(session));
            using var scratch = new ScratchFiles(Path.GetTempPath(), BackupAudit.RoomNeeded, session.Cancel);
            var (audit, ends) = await scope.AuditAsync(session, source, scratch, session.Get(replace), setback);
            var run = audit.Run;
            RequireFormat(run, max);
            run.FindUnrecordedErasures(audit.Session, session.Output.Note);
            using var original = session.Get(replace) ? keys.Open(session, run) : null;
            var begun = original is null ? null : await DecideAsync(session, setback, audit, original);
            var written = machine is not null ? await ToNodeAsync(run, source.Lock, machine with { MaxFormat = max }, begun, session)
                : path is not null
                    ? await ToDirectoryAsync(run, source.Lock, StoreFormats.OfNewStore(max), path, count, original, begun, session)
                : await ToTablesAsync(run, source, max, tables.Require(session), count, keyFile!, original, begun, grains, session);
            keys.Finish(session, source, session.Get(replace), machine is null ? path : null);
            var store = session.Has(data) ? "--data DIR" : "--store CONNECTION";
            WriteNotes(session, begun, source.Lock.Describe(store, isOnNodes: machine is not null), audit.Session.Damage);
            new BackupReport(audit.Session.Verdicts.Count, audit.Entries, written, run.InDoubt) { Ends = ends }.Print(session);
        });
    }

    private static void RequireOneTarget(CommandSession session, TablesOption tables, string? path)
    {
        if (tables.Find(session) is null == path is null)
        {
            throw CliException.Usage("Give the store to restore to: either --data for a new directory, or --store for a database.");
        }
    }

    private static void WriteNotes(CommandSession session, Timeline? begun, string access, IEnumerable<string> damage)
    {
        DataLossOptions.Announce(session, begun);
        session.Output.Note(access);
        damage.ToList().ForEach(found => session.Output.Note("Warning: " + found));
    }

    /// <summary>Refuses a backup whose blocks exceed the limit.</summary>
    private static void RequireFormat(RestoreRun run, int? maxFormat)
    {
        if (run.Format > maxFormat)
        {
            throw new CliException(
                ExitCode.Refused,
                $"The backup needs store format {run.Format}, and --max-format {maxFormat} forbids that. "
                + "Restore an earlier backup, or use --until with a time before the format rose.");
        }
    }

    /// <summary>Asks the read replicas, and returns the timeline that a replacement begins; null if it stays in the backup's.</summary>
    private static async Task<Timeline?> DecideAsync(
        CommandSession session, DataLossOptions setback, BackupAudit audit, OriginalKey original)
    {
        var replicas = (await AskReplicasAsync(session, audit.Run, original)).ToLookup(one => one.Blocks, one => one.Text);
        foreach (var text in replicas[LaterBlocks.Unknown].Concat(replicas[LaterBlocks.Reported]))
        {
            session.Output.Note("Warning: " + text);
        }

        var begun = setback.Decide(session);
        var dangers = replicas[LaterBlocks.Proved].Select(text => (text, PromoteInstead)).ToList();
        if (begun is null && replicas.Contains(LaterBlocks.Reported))
        {
            dangers.Add(("A read replica reports later blocks, which contradicts --nothing-lost.", PromoteOrDeclare));
        }

        // Unlike with --until, there may be no better backup to choose, so this can be forced.
        if (audit.DroppedChange is { } change)
        {
            dangers.Add((
                $"The cut drops the change of signing key or timeline in {change.Shard} at {change.Timestamp}, so the key before it would "
                    + "sign a second successor.",
                "Use a complete backup, or omit --replace to restore a copy."));
        }

        setback.RefuseUnlessForced(session, dangers);
        return begun;
    }

    private static async Task<NewerReplica[]> AskReplicasAsync(CommandSession session, RestoreRun run, OriginalKey original)
    {
        if (run.Replicas.Count == 0)
        {
            return [];
        }

        using var keys = PemCheckpointSigner.Load(original.Path, KeyVaultKeys.Connect);
        var signer = keys.Keys.Find(run.Signers[ShardKey.Directory].Newest!.Key)?.Signer;
        return await new NewerReplicas(run, signer, session.Host.Clock).FindAsync(session.Cancel);
    }

    private static NodeLocation? NodeOf(
        CommandSession session, SiloSettings silo, bool isReplacement, string? path, string? key, bool hasAcceptors)
    {
        if (!silo.HasMachines(session.Line))
        {
            session.Line.RefuseWithoutMachines(silo.OfNode);
            return null;
        }

        return isReplacement && path is not null && key is not null && !hasAcceptors
            ? SynodSilo.LocationOf(silo.ReadNode(session.Line, new SiloOptions([], key, "") { Data = path }))
            : throw CliException.Usage(
                "--machines needs --replace, --data, and --key with the original signing key. Omit --acceptors: each node has one.");
    }

    private static async Task<long> ToDirectoryAsync(
        RestoreRun run, RestoredLock access, int format, string path, int acceptors, OriginalKey? original, Timeline? begun,
        CommandSession session)
    {
        var written = 0L;
        var leavesKey = original?.StaysInItsFile(format) == true;
        var key = leavesKey ? original!.Path : Path.Combine(path, SigningKeyFile.Name);
        await SqliteStoreDirectory.RestoreAsync(
            path, acceptors, format, original is null ? null : (run.Origin.Prefix, begun ?? run.Origin.Timeline, original.Path),
            session.Host.Clock,
            async votes =>
            {
                new SigningKeyEditor(key).Know(run.Keys);
                session.CheckOwner(key);
                await access.WriteAsync(new AccessFile(path), session.Cancel);
                written = await WriteAsync(session, run, votes, requests: 1, session.Cancel);
            },
            votes => RestoredHeads.WriteAsync(session, StoreAcceptors.Fixed(votes), run.Heads),
            leavesKey);
        if (original is not null)
        {
            session.Output.Note(RestoredKey.Find(path) is null
                ? $"The signing key is in '{key}'. If the server has --key, move the file to that path."
                : $"The signing key stays in '{key}'. Start the server with --key {key}. "
                    + "A first start without --key copies that file into the data directory.");
        }

        return written;
    }

    private static Task<long> WriteAsync(
        CommandSession session, RestoreRun run, IReadOnlyList<ISlotStore> votes, int requests, CancellationToken cancellationToken) =>
        session.Output.WithProgressAsync(
            "restore", run.Heights.Values.Sum(height => (double)height),
            progress => run.WriteAsync(votes, requests, progress, cancellationToken), items: "blocks");

    private static async Task<long> ToNodeAsync(
        RestoreRun run, RestoredLock access, NodeLocation machine, Timeline? begun, CommandSession session)
    {
        new SigningKeyEditor(machine.Key).Know(run.Keys);
        var written = 0L;
        var said = default(NodeWait);
        var backup = new RestoredVotes(access.AddTo(run.Hash()), run.Heights, async (votes, token) =>
        {
            await access.WriteAsync(votes, token);
            written = await WriteAsync(session, run, [votes], requests: 1, token);
        });

        // Each node runs this command by itself, so they take the timeline's id from that of the store that they agree on.
        var timeline = begun is null ? run.Origin.Timeline.Id : NodeDescription.NewTimeline;
        await NodeStore.RestoreAsync(machine with { Origin = run.Origin.Prefix, Timeline = timeline }, backup, Report, session.Cancel);
        return written;

        void Report(NodeWait wait)
        {
            if (wait != said)
            {
                session.Output.Note((said = wait).ToString());
            }
        }
    }

    private static async Task<long> ToTablesAsync(
        RestoreRun run, RestoreSource source, int? maxFormat, StoreOnTables tables, int acceptors, string key, OriginalKey? original,
        Timeline? begun, GrainRestore? grains, CommandSession session)
    {
        if (original is null && File.Exists(key))
        {
            throw CliException.Usage(
                $"'{key}' already exists. Without --replace, the restore creates a new signing key: give --key a new file name.");
        }

        if (grains is not null)
        {
            await grains.RequireNoOtherOwnerAsync(original is null ? null : run.Origin.Prefix, session.Cancel);
        }

        PemCheckpointSigner? signer = null;
        try
        {
            var store = await tables.BeginRestoreAsync(
                session, acceptors, maxFormat, original is null ? null : run.Origin.Prefix,
                isNew => signer = isNew
                    ? SigningKeyFile.Open(key, storeIsNew: true, KeyVaultKeys.Connect)
                    : throw CliException.Usage("These tables already have a store. Restore to new ones."));
            if (original is not null)
            {
                await store.EnterAsync(begun ?? run.Origin.Timeline, session.Cancel);
            }

            new SigningKeyEditor(key).Know(run.Keys);

            // On Azure each slot is a partition of its own, so there is no transaction for several.
            var requests = tables.Backend is PostgresBackend ? 1 : 32;
            var written = await WriteAsync(session, run, [.. store.Acceptors.Select(one => one.Store!)], requests, session.Cancel);
            await RestoredHeads.WriteAsync(session, store.Sets, run.Heads);
            await source.Lock.WriteAsync(store.Access, session.Cancel);
            if (grains is not null)
            {
                await grains.WriteAsync(session);
                await grains.GiveToAsync(store.Origin, session.Cancel);
                await store.BackupNote.WriteGrainStorageAsync(grains.Address, session.Cancel);
            }
            else if (original is not null && source.Segments?.Commit.GrainStorage is { } address)
            {
                await store.BackupNote.WriteGrainStorageAsync(address, session.Cancel);
                session.Output.Note(
                    "Silos start only on a grain storage with this service's state. If that is lost, run 'synod grain-storage restore'. "
                    + "To go on without it, run 'synod grain-storage forget'.");
            }

            await RestoreNotes.WriteAsync(session, store.BackupNote, source.Segments?.Commit, isReplacement: original is not null);
            await store.EndRestoreAsync(session.Cancel);
            return written;
        }
        finally
        {
            signer?.Dispose();
        }
    }
}
