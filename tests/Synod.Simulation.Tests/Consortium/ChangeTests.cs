using Synod.Simulation;
using static Synod.Server.Consortium.Tests.Trade;

namespace Synod.Server.Consortium.Tests;

/// <summary>Whole members change their list, with real files.</summary>
[Trait("Tier", "Thorough")]
public sealed class ChangeTests : IDisposable
{
    private readonly Keys _fresh = new(7);

    public void Dispose() => _fresh.Dispose();

    [SimulatedFact]
    [Trait("Tier", "Long")]
    public async Task Four_become_seven_and_then_four_without_a_convicted_one_while_payments_go_on()
    {
        await using var all = await Consortium.FoundAsync();
        var seven = Keys.ListOf([.. Enumerable.Range(0, 7).Select(i => (i < 4 ? all.Keys : _fresh).LineOf(i))]);
        var four = Keys.ListOf([_fresh.LineOf(4), all.Keys.LineOf(2), all.Keys.LineOf(1), all.Keys.LineOf(0)]);
        string[] skips = [BallotText.ForSkip(Keys.Origin, 9, 0, null), BallotText.ForSkip(Keys.Origin, 9, 0, Hash256.Of([]))];
        var lie = string.Concat(skips.Select(text => Evidence.NoteOf(seven.Members[3], text, all.Keys.Sign(3, text))));
        all[1].Inject(0, MemberCodec.Encode(new MemberMessage.Accusation(3, lie)));
        var (before, history) = (await ReceiptAsync(all[0], "acme:fund-bolt"), await all[0].AskAsync(new ReadKeyHistory()));

        await ChangeAsync(all.Nodes, seven);
        await Simulated.UntilAsync(() => all[0].View.Next is { Agreed: [], Missing: ["echo", "fox", "golf"] });
        for (var i = 4; i < 7; i++)
        {
            await JoinAsync(all.Add(i), seven, history);
        }

        await PayUntilAsync(all, all.Nodes, seven);
        Assert.NotNull(all[0].View.Members[3].Evidence);
        await all[3].CrashAsync();
        await ChangeAsync([.. all.Nodes.Except([all[3]])], four);
        await PayUntilAsync(all, [.. all.Nodes[..3], all[4]], four);
        await all[2].CrashAsync();
        await all[1].DoAsync(Pay("bolt:last", "bolt:cash", "delta:cash"));

        var keys = TrustedKeys.Follow([all.Keys.Verifier], string.Concat(await all[4].AskAsync(new ListKeyChanges())));
        Assert.Equal(all.Keys.Verifier, LedgerReceipt.Verify(before, keys).Subject.Proof.Key);
        Assert.Equal(["echo", "bolt", "acme"], LedgerReceipt.Verify(await ReceiptAsync(all[4], "bolt:last"), keys).Subject.Proof.Signers);
        Assert.Equal("delta", Evidence.Verify(lie, keys).Member);
        Assert.Contains(all.Nodes[5..], node => node.View.Self is null);
        await AssertRefusedAsync("have changed", all[0].Ledgers.JoinAsync(new("acme", all.Keys.List), default).AsTask());
        await all.AuditAsync(all[0], all[1], all[4]);
    }

    [SimulatedFact]
    public async Task A_change_that_cannot_work_is_refused_and_a_planned_one_can_be_cancelled()
    {
        await using var all = await Consortium.FoundAsync();
        var next = Keys.ListOf([.. Enumerable.Range(0, 4).Select(all.Keys.LineOf)], issuer: "bolt", version: 3);
        var joining = new Membership("acme", next) { Trust = all.Keys.Verifier.ToString() };
        await Simulated.UntilAsync(() => all[0].View.Spare == 1);

        await AssertRefusedAsync("'ledger' line", AskAsync(next.ToString().Replace(" 2020-", " 2021-", StringComparison.Ordinal)));
        await AssertRefusedAsync("'synod members 2'", AskAsync(all.Keys.Text + "issuer EUR/2 bolt"));
        await AssertRefusedAsync("acme would no longer issue", AskAsync(next.ToString().Replace("s 3", "s 2", StringComparison.Ordinal)));
        await AssertRefusedAsync("none comes back", AskAsync(all.Keys.Text));
        await AssertRefusedAsync("is not the key", AskAsync(_fresh.Text));
        await AssertRefusedAsync("At least 2", AskAsync($"{Keys.ListOf([.. Enumerable.Range(3, 4).Select(_fresh.LineOf)], "fox")}"));
        await AssertRefusedAsync("the ledger still works", ChangeAsync([all[0]], _fresh.List, isAfterStop: true));
        await AssertRefusedAsync("consortium change", all[0].Ledgers.JoinAsync(joining, default).AsTask());

        // delta would leave, and so asks without waiting for anybody.
        await ChangeAsync([all[3]], Keys.ListOf([.. Enumerable.Range(0, 3).Select(all.Keys.LineOf), _fresh.LineOf(4)]));
        await Simulated.UntilAsync(() => all[0].View.Next is { Agreed: ["delta"] });
        await all[3].AskAsync(new ChangeMembers(null));
        await Simulated.UntilAsync(() => all[0].View.Next is null);

        Task AskAsync(string list) => all[0].AskAsync(new ChangeMembers(list));
    }

    [SimulatedFact]
    [Trait("Tier", "Long")]
    public async Task Two_new_journals_stop_the_ledger_until_the_members_do_what_the_warning_says()
    {
        await using var all = await Consortium.FoundAsync();
        await all.AuditAsync(all.Nodes);
        await Task.WhenAll(all[2].CrashAsync(), all[3].CrashAsync());
        Array.ForEach(all.Nodes[2..], node => node.LoseDisk());
        await Task.WhenAll(all[2].StartAsync(), all[3].StartAsync());
        await Task.WhenAll(all.Nodes.Select(node => UntilWarnsAsync(node, "--after-stop")));
        Array.ForEach(all.Nodes, node => _fresh.CopyTo(node.Number, node.Data));
        var next = Keys.ListOf([.. Enumerable.Range(0, 4).Select(_fresh.LineOf)]);
        var careless = Keys.ListOf([.. Enumerable.Range(0, 3).Select(_fresh.LineOf), all.Keys.LineOf(3)]);

        await AssertRefusedAsync("that of delta is not", ChangeAsync([all[0]], careless, isAfterStop: true));
        await ChangeAsync(all.Nodes[..3], next, isAfterStop: true);
        await all[0].CrashAsync();
        await all[0].StartAsync();
        await AssertRefusedAsync("cannot be cancelled", all[0].AskAsync(new ChangeMembers(null)));
        await Simulated.UntilAsync(() => all[0].View.Next is { Missing: ["delta"] });
        await ChangeAsync([all[3]], next, isAfterStop: true);

        await PayUntilAsync(all, all.Nodes, next);
        await ChangeAsync(all.Nodes, next, isAfterStop: true);
        Assert.Equal(VerifierKey.For(Keys.Origin, next.Key).KeyId, all[2].Ledgers.TimelineOf(Name).Value);
        await all.AuditAsync(all.Nodes);
    }

    [SimulatedFact]
    public async Task A_newcomer_without_the_key_history_is_told_so_and_the_others_wait_for_it()
    {
        await using var all = await Consortium.FoundAsync();
        var next = Keys.ListOf([.. Enumerable.Range(0, 3).Select(all.Keys.LineOf), _fresh.LineOf(4)]);
        await ChangeAsync(all.Nodes, next);

        await JoinAsync(all.Add(4), next, history: null);

        await UntilWarnsAsync(all[4], "--trust");
        await Simulated.UntilAsync(() => all[0].View.Next is { Agreed: ["delta"], Missing: ["echo"] });
    }

    [SimulatedFact]
    public async Task A_former_issuer_posts_no_reserved_new_money_and_each_refusal_is_of_one_item()
    {
        await using var all = await Consortium.FoundAsync();
        var next = Keys.ListOf([.. Enumerable.Range(0, 4).Select(all.Keys.LineOf)], issuer: "bolt", version: 3);
        var (made, owned) = (Reserve("acme:made", "acme:mint"), Reserve("acme:owned", "acme:cash"));
        var (post, part) = (new PostPending(made.Id, null), new CapturePending(TransactionId.Parse("acme:part"), made.Id, [new Amount(1)]));
        var dated = Pay("acme:dated", "acme:cash", "bolt:cash") with { Pending = new PendingTerms { PostAt = new Timestamp(1) } };
        await all[0].DoAsync(made, owned, part);
        await ChangeAsync(all.Nodes, next);
        await PayUntilAsync(all, all.Nodes, next);

        Assert.Equal(
            "NotYours done NotYours LedgerConflict done", await AnswersAsync(post, post with { Id = owned.Id }, post, dated, part));
        await all[0].DoAsync(new ChangeAccount(Mint.Id, null) { Overdraft = Overdraft.None });
        Assert.Equal("NotYours NotYours", await AnswersAsync(post, part with { Id = TransactionId.Parse("acme:more") }));
        await all[0].DoAsync(new VoidPending(made.Id));
        await all.AuditAsync(all.Nodes);

        static SubmitTransaction Reserve(string id, string debit) => Pay(id, debit, "bolt:cash", 5) with { Pending = new(null) };

        async Task<string> AnswersAsync(params Command[] commands) => string.Join(
            ' ', (await all[0].SubmitAsync(commands)).Select(result => (result as CommandResult.Refused)?.Why.Code.ToString() ?? "done"));
    }

    private static Task<ConsortiumView?[]> ChangeAsync(Node[] nodes, MemberList next, bool isAfterStop = false) =>
        Task.WhenAll(nodes.Select(node => node.AskAsync(new ChangeMembers(next.ToString(), isAfterStop))));

    private static Task UntilWarnsAsync(Node node, string words) =>
        Simulated.UntilAsync(() => node.Ledgers.Warnings.Any(warning => warning.Contains(words, StringComparison.Ordinal)));

    private static async Task AssertRefusedAsync(string words, Task request) =>
        Assert.Contains(words, (await Assert.ThrowsAsync<RefusedException>(() => request)).Message);

    private static async Task<string> ReceiptAsync(Node node, string id) =>
        (await node.AskAsync(new FindReceipt(TransactionId.Parse(id))))!;

    private static Task PayUntilAsync(Consortium all, Node[] members, MemberList list) => Simulated.RepeatAsync(async () =>
    {
        await all.PayAsync(all.Nodes[..3], each: 2);
        return members.All(node => node.View is { Next: null } view && view.List.Hash == list.Hash && view.Members.All(m => m.TakesPart));
    });

    private async Task JoinAsync(Node node, MemberList list, string? history)
    {
        _fresh.CopyTo(node.Number, node.Data);
        await node.StartAsync(joins: false);
        Assert.IsType<CommandResult.Done>((await node.Ledgers.JoinAsync(new(node.Name, list) { Trust = history }, default)).Result);
    }
}
