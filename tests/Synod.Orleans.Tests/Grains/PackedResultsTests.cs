using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Grains.Tests.LedgerCluster;

namespace Synod.Grains.Tests;

[Collection(nameof(SharedClusters))]
public class PackedResultsTests(SharedClusters clusters)
{
    private static readonly LeaderTime Time = new(Guid.NewGuid(), new Timestamp(1_234), TimeSpan.FromTicks(5_678));

    [Theory]
    [OnEachStore]
    public async Task Packed_payments_arrive_as_they_would_through_their_surrogates(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store);
        var serializer = cluster.Client.ServiceProvider.GetRequiredService<Serializer>();
        var wide = new Transfer(AccountId.Parse("world"), AccountId.Parse("c"), new Amount(UInt128.MaxValue / 3));
        CommandResult.Done[] results =
        [
            await PayAtLeaderAsync(cluster, Pay("plain", "world", "a", 300)),
            await PayAtLeaderAsync(cluster, Pay("pending", "a", "b", 7, new PendingTerms(60))),
            await PayAtLeaderAsync(cluster, Pay("noted", "world", "a", 1) with { Metadata = Metadata.Of(("größe", "½"), ("no", "")) }),
            await PayAtLeaderAsync(cluster, Pay("wide", "world", "a", 1) with { Transfers = [wide, Move("a", "d", 2)] }),
        ];
        var changed = WithAccount(results[0], listed => listed with
        {
            Account = listed.Account with { Status = AccountStatus.Frozen, Change = new(1, 2, 3), NormalSide = NormalSide.Debit },
        });

        foreach (var result in results.Append(changed))
        {
            var response = new Submitted(new[] { result, results[0] }, Time);
            var expected = serializer.Deserialize<Submitted>(serializer.SerializeToArray(response));
            var unpacked = Assert.IsType<PackedResults>(PackedResults.TryPack(response)).Unpack();

            Assert.Equal(Time, unpacked.Time);
            Assert.Equal(Samples.Describe(expected!.Results), Samples.Describe(unpacked.Results));
        }
    }

    [Theory]
    [OnEachStore]
    public async Task A_response_with_anything_more_is_not_packed(StoreKind store)
    {
        var done = await PayAtLeaderAsync(await clusters.OpenBankAsync(store), Pay("plain", "world", "a", 1));
        CommandResult[] others =
        [
            done with { Transaction = null },
            done with { Place = done.Place with { Index = done.Place.Index + 1 } },
            done with { Transaction = done.Transaction! with { Revision = 1 } },
            done with { Transaction = done.Transaction! with { Metadata = null } },
            WithAccount(done, listed => listed with { Metadata = Metadata.None }),
            new CommandResult.Failed(new OutcomeUnknownException("A test.")),
        ];

        Assert.All(others, other => Assert.Null(PackedResults.TryPack(new Submitted([done, other], Time))));
    }

    [Fact]
    public void A_count_beyond_the_size_of_the_message_is_refused()
    {
        byte[] leaderTime = new byte[32];
        byte[] twoBillion = [0xFF, 0xFF, 0xFF, 0xFF, 0x07];

        Assert.Throws<FormatException>(new PackedResults([.. leaderTime, .. twoBillion]).Unpack);
    }

    private static CommandResult.Done WithAccount(CommandResult.Done done, Func<ListedAccount, ListedAccount> change) =>
        done with { Transaction = done.Transaction! with { Accounts = done.Transaction.Accounts!.Select(change).ToArray() } };

    private static async Task<CommandResult.Done> PayAtLeaderAsync(LedgerCluster cluster, SubmitTransaction payment)
    {
        var ledgers = cluster.LeaderOfBank()!.ServiceProvider.GetRequiredService<ILedgerService>();
        return Assert.IsType<CommandResult.Done>(Assert.Single(await ledgers.SubmitAsync(cluster.Name, [payment], default)));
    }
}
