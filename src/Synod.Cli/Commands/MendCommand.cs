using System.CommandLine;
using Synod.Client;
using Synod.Engine.Access;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Cli;

/// <summary><c>synod mend</c>: a store's damaged blocks, from a backup or a read replica, and a data directory's damaged alarms.</summary>
internal sealed class MendCommand
{
    private readonly TablesOption _tables = new();
    private readonly ObjectStoreOptions _places = new();

    private readonly Option<string> _data = Parsed.Option(
        "--data", "DIR", "The data directory to repair. Its server or read replica may be running.", Parsed.Path);

    private readonly Option<string> _key = Parsed.Option("--key", "FILE", "With --data: the server's --key, if it has one.", Parsed.Path);

    private readonly Option<string> _from = Parsed.Option(
        "--from", "PLACE|URL", "For damaged blocks: a backup's folder or bucket, or the URL of a read replica or of its source.",
        ObjectStoreOptions.Parse);

    private readonly Option<LedgerName?> _ledger = Parsed.Option<LedgerName?>(
        "--ledger", "NAME", "Skip the blocks of all other ledgers.", text => LedgerName.Parse(text));

    private readonly Option<bool> _nothingLost = new("--nothing-lost")
    {
        Description = "With --ledger: declare that it has had no write since it fell asleep, so a damaged record above its head is empty.",
    };

    public Command Build(CommonOptions options) => new Command(
        "mend", "Repair a store's blocks from a backup or a read replica, and a data directory's alarms. Servers may keep running.")
    {
        _data, _key, _tables.Stores, _tables.ServiceId, _ledger, _nothingLost, _from, _places.S3Endpoint, _places.Addressing,
        _places.Blobs, options.ApiKey, options.Timeout,
    }.Does(options, RunAsync);

    private async Task RunAsync(CommandSession session)
    {
        if (session.Get(_nothingLost) && session.Get(_ledger) is null)
        {
            throw CliException.Usage("--nothing-lost is a statement about one ledger. Name it with --ledger.");
        }

        var location = _tables.Locate(session, session.Get(_data))
            ?? throw CliException.Usage("Give the store to repair: either --data for a directory, or --store for a database.");
        string? from = session.Get(_from);
        var isServed = Uri.TryCreate(from, UriKind.Absolute, out var url) && url.Scheme is "http" or "https";
        using var place = from is null || isServed ? null : _places.Open(session, from);
        using var backup = place is null ? null : new BackupBlocks(place);
        var source = new Source(place, backup, isServed ? session.ClientOf([url!]) : null, session.Cancel);
        var report = location switch
        {
            StoreOnNodes => throw CliException.Usage(
                "This is a cluster node, which repairs its votes from the other nodes. If a majority lacks a block, restore a backup."),
            StoreOnTables tables => await MendTablesAsync(session, tables, source),
            _ => await MendDirectoryAsync(session, session.Get(_data), source),
        };
        session.Output.Result(report, CliJson.Default.RepairReport, console => console.WriteFields(
            ("blocks", Texts.Number(report.Blocks)), ("votes mended", Texts.Number(report.Mended)),
            ("tables recreated", Texts.Number(report.RecreatedTables))));
    }

    private async Task<RepairReport> MendTablesAsync(CommandSession session, StoreOnTables location, Source source)
    {
        var store = await location.OpenToWriteAsync(session);
        FormatOptions.NoteRaise(session, store.Format.FormatAtOpening);
        return await MendVotesAsync(session, source, store.Sets, store.Access, index: null, (store.Checkpoints, store.Origin));
    }

    private async Task<RepairReport> MendDirectoryAsync(CommandSession session, string path, Source source)
    {
        // The reader refuses a directory without a store. It also supplies the index: a writer's index would fence a running server.
        await using var reader = SqliteStoreReader.Open(path);
        var key = session.Has(_key) ? session.Get(_key) : new StoreInDirectory(path).SigningKeyPath;
        if (!session.Has(_key) && !File.Exists(key))
        {
            throw CliException.Usage($"'{path}' has no signing key. Name the server's with --key.");
        }

        await using var store = SqliteStoreDirectory.OpenAnyOrCreate(path, null, null, session.Host.Clock, key);
        FormatOptions.NoteRaise(session, reader.Format);
        var tables = SqliteSlotStore.MendAlarms([.. store.Acceptors.Select(acceptor => acceptor.Store).OfType<SqliteSlotStore>()]);
        var report = await MendVotesAsync(session, source, store.Sets, reader.Keys, reader.Index, checkpoints: null);
        return report with { RecreatedTables = tables };
    }

    private async Task<RepairReport> MendVotesAsync(
        CommandSession session, Source source, StoreAcceptors store, IAccessStore keys, IShardIndex? index,
        (ICheckpointLog Log, string Origin)? checkpoints)
    {
        // While a change of the acceptors waits for a damaged ledger, the other chains go on in the next set.
        var plan = store.Plan;
        var holders = plan.Stage == ChangeStage.Binding ? plan.All : plan.Acceptors;
        foreach (var lost in holders.Select(place => store.LossProblem(place.Number)).OfType<string>())
        {
            session.Output.Note($"Warning: {lost} This command does not bring it back.");
        }

        var entropy = new CryptographicEntropy();
        var run = new RepairFromCopy(VotesOf(holders), index, source.FindBlockAsync, entropy, session.Cancel)
        {
            Checkpoints = checkpoints,
            IsNothingLost = session.Get(_nothingLost),
            FindHeadAsync = ledger => HeadEvidence.FindAsync(store, ledger, session.Host.Clock, session.Cancel),
        };
        try
        {
            await run.RunAsync(session.Get(_ledger));
        }
        catch (LedgerNotFoundException e)
        {
            throw CliException.Usage(e.Message);
        }

        var keyLog = new KeyLogRepair(VotesOf(plan.Acceptors), entropy, session.Cancel);
        await keyLog.RunAsync(keys, source.ReadKeys);
        if (run.Faults.Append(keyLog.Problem).OfType<string>().ToArray() is { Length: > 0 } faults)
        {
            throw new CliException(ExitCode.VerificationFailed, string.Join('\n', faults));
        }

        return run.Report with { Mended = run.Report.Mended + keyLog.Mended };

        ISlotStore?[] VotesOf(IEnumerable<AcceptorPlace> places) => [.. places.Select(place => store.VotesOf(place.Number))];
    }

    /// <summary>The backup or the service that <c>--from</c> names, if any.</summary>
    private sealed class Source(IObjectStore? place, BackupBlocks? backup, SynodClient? service, CancellationToken cancellationToken)
    {
        public AccessKeys? ReadKeys() => place is not null && SegmentWriter.IsSegmented(place) ? SavedKeys.Read(place) : null;

        public async Task<ReadOnlyMemory<byte>?> FindBlockAsync(ShardKey shard, ulong height)
        {
            if (backup is not null)
            {
                return backup.Find(shard, height);
            }

            if (service is null)
            {
                throw CliException.Usage($"No acceptor has block {height} of {shard}. Name a backup or a read replica with --from.");
            }

            return await service.FindBlockAsync(shard.Ledger, shard.Number, height, cancellationToken) is { } block
                ? block
                : default(ReadOnlyMemory<byte>?);
        }
    }

    /// <summary>Reads each shard of a backup once, from its first block on.</summary>
    private sealed class BackupBlocks : IDisposable
    {
        private readonly Func<ShardKey, IEnumerable<FoundBlock>> _read;
        private (ShardKey Shard, IEnumerator<FoundBlock> Blocks)? _open;
        private ulong _height;

        public BackupBlocks(IObjectStore place)
        {
            var folder = new BackupFolder(place.Location);
            _read = SegmentWriter.IsSegmented(place) ? new SegmentReader(place).Read
                : folder.Shards.Count > 0 ? shard => folder.Shards.Contains(shard) ? folder.Read(shard) : []
                : throw CliException.Usage($"'{folder.Root}' has no backup.");
        }

        public ReadOnlyMemory<byte>? Find(ShardKey shard, ulong height)
        {
            if (_open?.Shard != shard)
            {
                Dispose();
                _open = (shard, _read(shard).GetEnumerator());
                _height = 0;
            }

            var blocks = _open!.Value.Blocks;
            while (_height < height && blocks.MoveNext())
            {
                _height++;
            }

            return _height == height ? blocks.Current.Bytes : default(ReadOnlyMemory<byte>?);
        }

        public void Dispose() => _open?.Blocks.Dispose();
    }
}
