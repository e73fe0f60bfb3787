using System.Globalization;
using System.Text;
using Synod.Engine.Hosts;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <content>Erasures of metadata.</content>
internal sealed partial class Client
{
    /// <summary>Opens accounts with metadata, and retries its erasure until it succeeds, up to a few times.</summary>
    public void RunErasures(ErasureChecker erasures) => _process.Run(async () =>
    {
        for (var i = 0; i < 6; i++)
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"erased-{_number}-{i}");
            Metadata.TryCreate([KeyValuePair.Create("name", "secret of " + name)], out var metadata, out _);
            var open = new OpenAccount(AccountId.Parse(name), Asset.Parse("USD/2")) { Metadata = metadata! };
            for (var attempt = 0; attempt < 4; attempt++)
            {
                await ThinkAsync();
                if (await OpenAndEraseAsync(open, erasures))
                {
                    break;
                }
            }
        }

        IsDone = true;
    });

    private async Task<bool> OpenAndEraseAsync(OpenAccount open, ErasureChecker erasures)
    {
        var opened = await CallAsync($"open {open.Id}", s => s.SubmitAsync(Topology.Ledger, [open], batch: null, CancellationToken.None));
        if (opened.Value is not [CommandResult.Done { Place: var place }])
        {
            return false;
        }

        var erased = await CallAsync(
            $"erase {open.Id}",
            s => s.RunAsync(new EraseLedgerMetadata(Topology.Ledger, new MetadataOwner(open.Id)), CancellationToken.None));
        if (erased.Value is not { MissingAcceptors: var missing })
        {
            return false;
        }

        _world.Check(() => erasures.Erased(
            new ShardKey(Topology.Ledger, place.Shard), place.Height, Encoding.UTF8.GetBytes(open.Metadata.Pairs[0].Value),
            _deployment.ErasedIn(missing)));
        return missing.Count == 0;
    }
}
