using Synod.Consensus;
using Synod.Simulation;
using static Synod.Server.Consortium.Tests.Trade;

namespace Synod.Server.Consortium.Tests;

/// <summary>Honest members that fail, while the others pay.</summary>
[Trait("Tier", "Thorough")]
public class FailureTests
{
    [SimulatedFact]
    [Trait("Tier", "Long")]
    public async Task Payments_go_on_while_one_member_after_the_other_crashes_and_comes_back()
    {
        await using var all = await Consortium.FoundAsync();
        foreach (var node in all.Nodes)
        {
            var height = node.Shard.Status.Height;
            var paying = all.PayAsync([.. all.Nodes.Except([node])], each: 12);
            await Simulated.UntilAsync(() => node.Shard.Status.Height > height + 1);
            await node.CrashAsync();
            await paying;
            await node.StartAsync();
        }

        await all.PayAsync(all.Nodes);
        await all.AuditAsync(all.Nodes);
    }

    [SimulatedFact]
    [Trait("Tier", "Long")]
    public async Task A_member_that_is_cut_off_answers_nothing_and_catches_up()
    {
        await using var all = await Consortium.FoundAsync();
        await all[3].CrashAsync();
        (all[3].Options, all[3].Reaches) = (new() { SubmitTimeout = TimeSpan.FromSeconds(1) }, _ => false);
        await all[3].StartAsync(joins: false);
        var pay = Pay("delta:1", "delta:cash", "bolt:cash");

        await all.PayAsync(all.Nodes[..3], each: 20);
        var result = (await all[3].Ledgers.SubmitAsync(Name, [pay], default))[0];

        Assert.IsType<CommandResult.Failed>(result);
        await Assert.ThrowsAsync<UnavailableException>(async () => await all[3].Shard.RunAsync(ConfirmLeadership.Instance, default));
        all[3].Reaches = _ => true;
        await all[3].DoAsync(pay);
        Assert.Equal(Consortium.Funds - 1, await all[0].BalanceAsync("delta:cash"));
        await all.AuditAsync(all.Nodes);
    }

    [SimulatedFact]
    public async Task After_all_crash_in_a_slot_they_keep_their_votes_and_the_metadata_of_its_order()
    {
        await using var all = await Consortium.FoundAsync();
        await all.AuditAsync(all.Nodes);
        var (voters, secret) = (0, Pairs(("a", "b")));
        foreach (var node in all.Nodes)
        {
            node.Tamper = (_, message) =>
            {
                Interlocked.Or(ref voters, message is MemberMessage.Cast { Ballot.Kind: VoteKind.Vote } ? 1 << node.Number : 0);
                return message is MemberMessage.Cast { Ballot.Kind: VoteKind.Vote } || (voters != 0 && message is MemberMessage.Cast)
                    ? []
                    : [MemberCodec.Encode(message)];
            };
        }

        var paying = all[1].Ledgers.SubmitAsync(Name, [Pay("bolt:1", "bolt:cash", "cargo:cash") with { Metadata = secret }], default);
        await Simulated.UntilAsync(() => voters != 0);
        await Task.WhenAll(all.Nodes.Select(node => node.CrashAsync()));
        Array.ForEach(all.Nodes, node => node.Tamper = null);
        await Task.WhenAll(all.Nodes.Select(node => node.StartAsync()));

        Assert.IsType<OutcomeUnknownException>(((CommandResult.Failed)(await paying)[0]).Why);
        await Simulated.RepeatAsync(async () => await all[1].BalanceAsync("bolt:cash") < Consortium.Funds);
        Assert.Equal(secret, await all[1].MetadataAsync("bolt:1"));
        await all.AuditAsync(all.Nodes);
    }

    [SimulatedTheory]
    [Trait("Tier", "Long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_that_lost_its_disk_or_its_journal_abstains_and_then_counts_again(bool isAllLost)
    {
        await using var all = await Consortium.FoundAsync();
        await all.PayAsync(all.Nodes, each: 20);
        await all[3].CrashAsync();
        var (height, first) = (all[3].Shard.Status.Height, ulong.MaxValue);
        all[3].Tamper = (_, message) =>
        {
            first = message is MemberMessage.Cast cast ? Math.Min(first, cast.Ballot.Slot) : first;
            return [MemberCodec.Encode(message)];
        };
        File.Delete(Path.Combine(all[3].Journal, "ballots"));
        if (isAllLost)
        {
            all[3].LoseDisk();
        }

        await all[3].StartAsync();
        await all[3].UntilItTakesPartAsync();
        await all[0].CrashAsync();
        await all.PayAsync(all.Nodes[1..]);

        Assert.InRange(first, height + 3, ulong.MaxValue - 1);
        await all.AuditAsync(all.Nodes[1..]);
    }

    [SimulatedFact]
    public async Task Three_of_four_can_begin_and_the_fourth_joins_later()
    {
        await using var all = new Consortium(4);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(all.Add).ToArray().Select(node => node.StartAsync()));
        await all.FundAsync(all.Nodes);

        await all.Add(3).StartAsync();

        await all[3].DoAsync(Open("delta:cash"));
        await all.AuditAsync(all.Nodes);
    }

    [SimulatedTheory]
    [InlineData(1)]
    [InlineData(-1)]
    public async Task A_clock_that_is_an_hour_wrong_is_named_stops_no_payment_and_dates_no_block(int hours)
    {
        await using var all = await Consortium.FoundAsync();
        var start = Simulated.Time.GetUtcNow();
        all[2].ClockError = TimeSpan.FromHours(hours);

        await Simulated.RepeatAsync(async () =>
        {
            await all.PayAsync(all.Nodes);
            return all[0].Ledgers.Warnings.Any(warning => warning.StartsWith("The clock of the member cargo", StringComparison.Ordinal))
                && all[2].Ledgers.Warnings.Any(warning => warning.StartsWith("This server's clock", StringComparison.Ordinal));
        });

        Assert.Equal(hours, all[0].View.Members[2].ClockAhead!.Value.TotalHours, precision: 1);
        Assert.InRange(all[0].Shard.Status.Timestamp.ToDateTimeOffset(), start, Simulated.Time.GetUtcNow().AddMinutes(1));
        await all.AuditAsync(all.Nodes);
    }
}
