using System.CommandLine;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Runtime;
using Synod.Storage.Sqlite;
using Synod.Storage.Tables;

namespace Synod.Cli;

/// <summary><c>synod index rebuild</c>: writes a ledger's index in blobs anew from the votes.</summary>
internal sealed class IndexCommands
{
    private readonly TablesOption _tables = new();

    private readonly Argument<LedgerName> _ledger =
        Parsed.Argument("LEDGER", "The ledger, or 'synod' for the list of ledgers.", LedgerName.Parse);

    private readonly Option<string> _key = Parsed.Required("--key", "FILE", "The service's signing key.", Parsed.FileName);

    private readonly Option<string> _blobs = Parsed.Required(
        "--index-blobs", "CONNECTION", "The service's --index-blobs, or its only --store on PostgreSQL.", text => text);

    private readonly Option<bool> _force = new("--force")
    {
        Description = "Replace the index even if it has blocks that the votes lack.",
    };

    public Command Build(CommonOptions options)
    {
        var rebuild = new Command("rebuild", "Rebuild a ledger's index in blobs from the votes, while the service runs.")
        {
            _ledger, _tables.Stores, _tables.ServiceId, _key, _blobs, _force,
        };
        return new Command("index", "Maintain an index in Azure Blob Storage or PostgreSQL.") { rebuild.Does(options, RebuildAsync) };
    }

    private async Task RebuildAsync(CommandSession session)
    {
        var tables = _tables.Require(session);
        var name = session.Get(_ledger);
        var index = new BlobIndexOpening(tables.Backend, session.Get(_blobs));
        var store = await tables.OpenToWriteAsync(session);
        FormatOptions.NoteRaise(session, store.Format.FormatAtOpening);
        using var signer = SigningKeyFile.Open(session.Get(_key), storeIsNew: false, tables.Backend.ConnectVault);
        var readers = new DecoratedAcceptors(
            store.Sets, (number, shard) => store.Sets.VotesOf(number) is { } votes ? new VoteReader(shard, votes) : null);
        var ledger = name == ShardKey.Directory.Ledger ? null : await FindAsync(name, store, index, PortsOf, session);
        var heights = new List<ulong>();
        foreach (var shard in Enumerable.Range(0, ledger?.Shards ?? 1).Select(number => new ShardKey(name, number)))
        {
            heights.Add(await index.RebuildAsync(
                store, IndexDirectory.Scratch(store.StoreId, "-rebuild"), shard,
                (draft, known) => ChainReplay.RunAsync(
                    shard, PortsOf(draft) with { FirstSet = ledger?.FirstSet ?? default }, known, NullLogger.Instance, session.Cancel),
                session.Get(_force)));
        }

        var report = new RebuiltIndex(name.Value, heights.Count, heights.Aggregate((sum, height) => sum + height));
        session.Output.Result(report, CliJson.Default.RebuiltIndex, console => console.WriteFields(
            ("ledger", report.Ledger), ("shards", Texts.Number(report.Shards)), ("blocks", Texts.Number(report.Blocks))));

        ShardPorts PortsOf(IShardIndex draft) => new(readers, draft, signer, new CryptographicEntropy(), TimeProvider.System);
    }

    private static async Task<LedgerInfo> FindAsync(
        LedgerName name, SharedTables store, BlobIndexOpening blobs, Func<IShardIndex, ShardPorts> portsOf, CommandSession session)
    {
        var scratch = Directory.CreateTempSubdirectory("synod-directory-");
        LedgerInfo? ledger;
        try
        {
            // As a starting silo does, from the directory's snapshot.
            await using var shared = await blobs.OpenAsync(store, Path.Combine(scratch.FullName, "shared"), session.Cancel);
            ledger = await FindListedAsync(name, portsOf(shared), session.Cancel);
        }
        catch (StoreException)
        {
            // The directory's index may be damaged too, so its chain is replayed into a throwaway index.
            await using var own = IndexDirectory.Open(Path.Combine(scratch.FullName, "own"), store.StoreId);
            ledger = await FindListedAsync(name, portsOf(own), session.Cancel);
        }
        finally
        {
            scratch.Delete(recursive: true);
        }

        return ledger is { IsDeleted: false } ? ledger : throw CliException.Usage($"The store in '{store.Place}' has no ledger '{name}'.");
    }

    private static async Task<LedgerInfo?> FindListedAsync(LedgerName name, ShardPorts ports, CancellationToken cancellationToken)
    {
        var directory = new ShardStandby(ShardKey.Directory, ports, new ShardOptions(), NullLogger.Instance);
        try
        {
            while (await directory.CatchUpAsync(cancellationToken))
            {
            }
        }
        finally
        {
            await directory.EndAsync();
        }

        cancellationToken.ThrowIfCancellationRequested();
        return directory.FindListed(name);
    }
}
