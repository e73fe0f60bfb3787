using System.Collections.Concurrent;
using System.Text;
using Synod.Simulation;
using static Synod.Server.Consortium.Tests.Trade;

namespace Synod.Server.Consortium.Tests;

/// <summary>What the clients of honest members see.</summary>
public class LedgerTests
{
    [SimulatedTheory]
    [InlineData(4)]
    [InlineData(7)]
    [InlineData(10)]
    public async Task A_payment_has_a_receipt_that_a_quorum_has_signed_at_every_member(int members)
    {
        await using var all = await Consortium.FoundAsync(members);
        await all[1].DoAsync(Pay("bolt:1", "bolt:cash", "cargo:cash", 25));

        foreach (var node in all.Nodes)
        {
            Assert.Equal(Consortium.Funds + 25, await node.BalanceAsync("cargo:cash"));
            var receipt = LedgerReceipt.Verify((await node.AskAsync(new FindReceipt(TransactionId.Parse("bolt:1"))))!, [all.Keys.Verifier]);
            Assert.Contains(receipt.Subject.Proof.Signers.Count, new[] { all.Keys.List.Quorum, members });
        }

        await all.AuditAsync(all.Nodes);
    }

    [SimulatedFact]
    public async Task A_member_whose_memory_is_full_refuses_its_own_new_state_and_executes_that_of_the_others()
    {
        await using var all = await Consortium.FoundAsync();
        new CountedState(all[1].Ledgers.StateMemory, ShardKey.Directory) { IsLoading = false }.Count(new StateSize(1L << 50, 0, 0, 0));
        var reserve = Pay("bolt:2", "bolt:cash", "cargo:cash") with { Pending = new PendingTerms(null) };

        var results = await all[1].SubmitAsync([Open("bolt:new"), reserve, Open("bolt:cash"), Pay("bolt:1", "bolt:cash", "cargo:cash")]);

        Assert.All(results.Take(2), result => Assert.Equal(RefusalCode.ShardFull, Assert.IsType<CommandResult.Refused>(result).Why.Code));
        Assert.Equal([true, false], results.Skip(2).Select(result => Assert.IsType<CommandResult.Done>(result).IsRepeat));
        await all[2].DoAsync(Open("cargo:new"));
        Assert.Equal(0, await all[1].BalanceAsync("cargo:new"));
    }

    [SimulatedFact]
    public async Task A_repeat_is_answered_as_before_and_other_content_is_a_conflict()
    {
        await using var all = await Consortium.FoundAsync();
        var pay = Pay("bolt:1", "bolt:cash", "cargo:cash") with { Metadata = Pairs(("a", "b")) };
        var first = (CommandResult.Done)(await all[1].SubmitAsync([pay]))[0];

        var again = await all[1].SubmitAsync([pay, Pay("bolt:1", "bolt:cash", "cargo:cash", 2), pay with { Metadata = Metadata.None }]);

        Assert.Equal((first.Place, true), (((CommandResult.Done)again[0]).Place, ((CommandResult.Done)again[0]).IsRepeat));
        Assert.All(again.Skip(1), result => Assert.Equal(RefusalCode.TransactionConflict, ((CommandResult.Refused)result).Why.Code));
        await all.AuditAsync(all.Nodes);
    }

    [SimulatedFact]
    [Trait("Tier", "Long")]
    public async Task Batches_of_all_members_at_once_that_overflow_a_block_are_done_whole_and_in_order()
    {
        await using var all = await Consortium.FoundAsync();
        var filler = new string('x', 100);

        var answers = await Task.WhenAll(all.Nodes.Select(
            node => node.SubmitAsync(Batch(9_000, i => ($"{node.Name}:{filler}{i}", node.Name + ":cash", "acme:mint")))));

        Assert.All(answers.Select(results => results.Select(result => ((CommandResult.Done)result).Place.Index).ToArray()),
            places => Assert.Equal(places.Order(), places));
        Assert.Equal(36_000 - (4 * Consortium.Funds), await all[2].BalanceAsync("acme:mint"));
    }

    [SimulatedFact]
    public async Task Metadata_never_leaves_its_member_and_is_erased_there()
    {
        await using var all = await Consortium.FoundAsync();
        var (leaks, id, secret) = (new ConcurrentQueue<byte[]>(), TransactionId.Parse("bolt:1"), Pairs(("payer", "a secret")));
        all.Wire = leaks.Enqueue;
        await all[3].CrashAsync();
        await all[1].DoAsync(Pay("bolt:1", "bolt:cash", "cargo:cash") with { Metadata = secret });
        await all[3].StartAsync();

        Assert.Equal(secret, await all[1].MetadataAsync("bolt:1"));
        Assert.Null(await all[2].MetadataAsync("bolt:1"));
        Assert.Null(await all[3].MetadataAsync("bolt:1"));
        Assert.DoesNotContain(leaks, message => message.AsSpan().IndexOf("a secret"u8) >= 0);
        await Assert.ThrowsAsync<RefusedException>(async () => await all[2].Ledgers.EraseMetadataAsync(Name, new(id), default));

        await all[1].Ledgers.EraseMetadataAsync(Name, new(id), default);

        Assert.Null(await all[1].MetadataAsync("bolt:1"));
        Assert.False(File.Exists(Path.Combine(all[1].Journal, "order")));
        await all.AuditAsync(all.Nodes);
    }

    [SimulatedFact]
    public async Task A_member_s_erasure_keeps_the_mark_of_a_year_end_entry()
    {
        await using var all = await Consortium.FoundAsync();
        await all[1].DoAsync(Pay("bolt:1", "bolt:cash", "cargo:cash") with { Metadata = Pairs(("by", "a secret"), ("year-end", "true")) });

        await all[1].Ledgers.EraseMetadataAsync(Name, new(TransactionId.Parse("bolt:1")), default);

        Assert.Equal(YearEndMark.Alone, await all[1].MetadataAsync("bolt:1"));
        await all.AuditAsync(all.Nodes);
    }

    [SimulatedFact]
    public async Task A_restarted_member_hides_the_metadata_of_an_acceptor_that_missed_its_erasure()
    {
        await using var all = await Consortium.FoundAsync();
        var (member, votes) = (all[1], all[1].Store.Acceptors);
        await member.DoAsync(Pay("bolt:1", "bolt:cash", "cargo:cash") with { Metadata = Pairs(("payer", "a secret")) });
        await RestartAsync([null, votes[1], votes[2]]);
        Assert.Equal([1], (await member.Ledgers.EraseMetadataAsync(Name, new(TransactionId.Parse("bolt:1")), default))!.MissingAcceptors);

        await RestartAsync(votes);

        Assert.Null(await member.MetadataAsync("bolt:1"));

        async Task RestartAsync(IReadOnlyList<ISlotStore?> reachable)
        {
            await member.CrashAsync();
            member.Acceptors = StoreAcceptors.Fixed(reachable);
            await member.StartAsync();
            await member.UntilItTakesPartAsync();
        }
    }

    [SimulatedFact]
    public async Task A_member_orders_no_change_of_its_erased_metadata_without_a_revision()
    {
        await using var all = await Consortium.FoundAsync();
        var mark = new ChangeMetadata(TransactionId.Parse("bolt:1"), Pairs(("payer", "a secret")));
        await all[1].DoAsync(Pay("bolt:1", "bolt:cash", "cargo:cash"), mark);
        await all[1].Ledgers.EraseMetadataAsync(Name, new(mark.Id), default);

        var result = Assert.Single(await all[1].Ledgers.SubmitAsync(Name, [mark], default));

        Assert.Equal(RefusalCode.MetadataChanged, Assert.IsType<CommandResult.Refused>(result).Why.Code);
        await all[1].DoAsync(mark with { Revision = 1 });
        await all.AuditAsync(all.Nodes);
    }

    [SimulatedFact]
    public async Task Changes_of_metadata_are_merged_and_compared_by_the_member_that_has_it()
    {
        await using var all = await Consortium.FoundAsync();
        var (id, account) = (TransactionId.Parse("bolt:1"), AccountId.Parse("bolt:cash"));
        var change = new ChangeAccount(account, null) { Metadata = Pairs(("k", "v")) };

        await all[1].DoAsync(
            Pay("bolt:1", "bolt:cash", "cargo:cash") with { Metadata = Pairs(("a", "1")) },
            new ChangeMetadata(id, Pairs(("b", "2"))), new ChangeMetadata(id, Pairs(("c", "3"))), new ChangeMetadata(id, Pairs(("c", "3"))),
            change, change);

        var versions = (await all[1].AskAsync(new ReadMetadataVersions(id)))!;
        Assert.Equal(3, versions.Count);
        Assert.Equal(Pairs(("a", "1"), ("b", "2"), ("c", "3")), versions[^1].Metadata);
        var seen = (await all[1].AskAsync(new FindAccount(account)))!;
        Assert.Equal((1, change.Metadata), (seen.Account.Revision, seen.Metadata));
        await all.AuditAsync(all.Nodes);
    }

    [SimulatedFact]
    public async Task A_reservation_expires_although_nobody_orders_anything()
    {
        await using var all = await Consortium.FoundAsync();
        await all[1].DoAsync(Pay("bolt:1", "bolt:cash", "cargo:cash") with { Pending = new PendingTerms(1) });

        await Simulated.RepeatAsync(
            async () => (await all[2].AskAsync(new FindTransaction(TransactionId.Parse("bolt:1"))))!.Resolution is PendingExpired);
    }

    [SimulatedFact]
    public async Task A_read_of_a_time_after_the_newest_block_makes_a_block()
    {
        await using var all = await Consortium.FoundAsync();
        var now = Timestamp.From(Simulated.Time.GetUtcNow());

        await all[2].AskAsync(new FindAccount(AccountId.Parse("bolt:cash"), new AsOf(null, now)));

        Assert.True(all[2].Shard.Status.Timestamp >= now);
    }

    [SimulatedFact]
    public async Task Closings_webhooks_and_statements_of_other_members_are_refused()
    {
        await using var all = await Consortium.FoundAsync();
        var ledgers = all[1].Ledgers;

        var closing = await ledgers.CloseBooksAsync(Name, new Timestamp(1), default);
        var webhook = await ledgers.Webhooks.CreateAsync(
            Name, new Webhook("w", "https://w.example/", new EventFilter("", EventKinds.All), false), default);
        var statement = await Assert.ThrowsAsync<RefusedException>(
            () => all[1].AskAsync(new ProveBalance(AccountId.Parse("acme:cash"), 0)));

        Assert.Equal(RefusalCode.LedgerConflict, ((CommandResult.Refused)closing).Why.Code);
        Assert.Null(webhook.State);
        Assert.Equal(RefusalCode.NotYours, statement.Why.Code);
        var own = await all[1].AskAsync(new ProveBalance(AccountId.Parse("bolt:cash"), 0));
        Assert.Single(LedgerStatement.Verify(Encoding.UTF8.GetBytes(own!.File!), [all.Keys.Verifier]).Postings);
    }

    [SimulatedFact]
    public async Task A_ledger_is_joined_with_one_list_and_as_one_member()
    {
        await using var all = await Consortium.FoundAsync();
        var (ledgers, other) = (all[0].Ledgers, MemberList.Parse(all.Keys.Text + "issuer EUR/2 bolt\n"));
        await ledgers.CreateLedgerAsync(LedgerName.Parse("own"), 1, default);

        Assert.True((await ledgers.JoinAsync(new("acme", all.Keys.List), default)).Result is CommandResult.Done { IsRepeat: true });
        Assert.IsType<CommandResult.Refused>((await ledgers.JoinAsync(new("acme", other), default)).Result);
        Assert.IsType<CommandResult.Refused>((await ledgers.CreateLedgerAsync(Name, 1, default)).Result);
        Assert.IsType<CommandResult.Refused>((await JoinAsync("/trade/0", "/own/0", "acme")).Result);
        Assert.Contains("no bolt.key", (await Assert.ThrowsAsync<RefusedException>(() => JoinAsync("/trade/0", "/new/0", "bolt"))).Message);
        Assert.Contains("future", (await Assert.ThrowsAsync<RefusedException>(() => JoinAsync(" 2020-", " 2220-", "acme"))).Message);

        await ledgers.DrainAsync();
        await all[0].CrashAsync();
        await all[0].StartAsync();
        await all.PayAsync(all.Nodes, each: 1);

        Task<LedgerCreation> JoinAsync(string old, string text, string member) =>
            ledgers.JoinAsync(new(member, MemberList.Parse(all.Keys.Text.Replace(old, text, StringComparison.Ordinal))), default).AsTask();
    }

    [SimulatedFact]
    public async Task A_process_that_is_no_member_reads_the_ledger_and_writes_nothing()
    {
        await using var all = await Consortium.FoundAsync();
        await all[0].CrashAsync();
        await all[0].StartAsync(isMember: false);

        var result = (await all[0].Ledgers.SubmitAsync(Name, [Open("acme:new")], default))[0];

        Assert.Contains("can only read", ((CommandResult.Failed)result).Why.Message);
        Assert.Equal(Consortium.Funds, await all[0].BalanceAsync("bolt:cash"));
        Assert.Null(all[0].View.Self);
    }
}
