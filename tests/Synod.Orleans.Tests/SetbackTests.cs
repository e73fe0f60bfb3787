using Microsoft.Extensions.DependencyInjection;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Runtime;
using Synod.Server;

namespace Synod.Orleans.Tests;

/// <summary>Timelines and fencing in a team's own silo.</summary>
[Trait("Tier", "Thorough")]
public sealed class SetbackTests : IDisposable
{
    private static readonly EventFilter Posted = new("", EventKinds.Posted);

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_old_silo_is_fenced_and_a_client_app_learns_that_its_position_is_lost()
    {
        EventPage read;
        await using (var old = await TheirSilo.WithLedgerAsync(_scratch.Data))
        {
            await Bank.OpenAsync(old.Grains, shards: 2);
            await CliRun.Of($"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
            await CliRun.Of(
                $"restore {_scratch["backup"]} --replace --after-loss --data {_scratch["again"]} --key {_scratch["data/signing.key"]}");
            await Bank.SubmitAsync(old.Grains, Bank.Pay("lost"));
            read = await Bank.Of(old.Grains).ReadEventsAsync(Posted, [], 9, default, default);
            await using var successor = await SynodServer.StartAsync(
                new(_scratch["again"], "http://127.0.0.1:0"), TextWriter.Null, default);

            await old.Ledgers.RunAsync(Bank.Name, new NoteReplica(successor.Addresses.Single()), default);

            await Eventually.TrueAsync(() => old.Ledgers.Health.Unavailable?.Reason == UnavailableReason.Fenced);
            var refused = await Assert.ThrowsAsync<UnavailableException>(() => Bank.SubmitAsync(old.Grains, Bank.Pay("late")));
            Assert.Equal(UnavailableReason.Fenced, refused.Reason);
        }

        await using var silo = await TheirSilo.WithLedgerAsync(_scratch["again"]);
        using var app = await silo.ConnectAsync();
        var ledger = Bank.Of(app.Services.GetRequiredService<IGrainFactory>());
        await Bank.SubmitAsync(silo.Grains, Bank.Pay("new"));

        var lost = await Assert.ThrowsAsync<HistoryLostException>(() => ledger.ReadEventsAsync(Posted, read.Next, 9, default, default));
        var page = await ledger.ReadEventsAsync(Posted, lost.After, 9, default, default);
        Assert.Equal(silo.Ledgers.Facts.TimelineOf(Bank.Name), Assert.Single(page.Events).Timeline);
        Assert.Empty((await ledger.ReadEventsAsync(Posted, page.Next, 9, default, default)).Events);
        await app.StopAsync();
    }
}
