using static Synod.Server.Consortium.Tests.Trade;

namespace Synod.Server.Consortium.Tests;

/// <content>The change of the list, and the rules of its versions.</content>
public sealed partial class OrderTests
{
    private static readonly Timestamp Past = new(5);

    [Fact]
    public void Only_the_agreed_change_follows_the_block_in_which_a_quorum_agrees()
    {
        var next = Second();
        Ask(next, 0, 1);
        Ask(Second("bolt"), 2);
        Assert.Null(Change(next));
        Assert.Throws<BlockRefusedException>(() => _state.Replay(Forge(next)));

        Ask(next, 3);

        Assert.Throws<BlockRefusedException>(() => _state.Replay(Execute(OrderOf(Bolt)).Draft.Block));
        Assert.Throws<BlockRefusedException>(() => _state.Replay(Forge(next, isAlone: false)));
        Assert.All([Change(Second("bolt")), Change(next, round: 1), Change(next, round: 2)], Assert.Null);
        Assert.Null(MemberBlocks.Change(_state, 0, default, next, default));
        _state.Commit(Change(next)!);
        Assert.Empty(NextMembers.RequestsIn(_state));
        Assert.Contains("none comes back", _state.Signers.ProblemOf(next, isAfterStop: false));
    }

    [Fact]
    public void A_quorum_for_a_text_that_cannot_follow_ends_nothing()
    {
        Ask(_keys.List, 0, 1, 2);

        Assert.NotNull(_state.Replay(Execute(OrderOf(Bolt)).Draft.Block));
    }

    [Fact]
    public void A_change_after_a_stop_begins_a_timeline_and_no_earlier_key_comes_back()
    {
        using var fresh = new Keys();
        Assert.Null(Change(Second(), round: 1));

        _state.Commit(_state.Replay(Change(fresh.List, round: 1)!.Block));

        Assert.Equal((fresh.Verifier.KeyId, Keys.Origin), (_state.Signers.Setbacks().Single().Timeline.Value, _state.Origin));
        Assert.Contains("every key must be new", _state.Signers.ProblemOf(Second(), isAfterStop: false));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Version_2_keeps_dates_out_of_foreign_accounts_and_lets_members_pay_back_and_decline(int version)
    {
        Commit(Acme, Pay("acme:3", "acme:vault", "bolt:cash", 9));
        Commit(Bolt, Pay("bolt:held", "bolt:cash", "acme:cash", 9) with { Pending = new PendingTerms(null) });
        var dated = Pay("bolt:1", "bolt:cash", "acme:cash") with { EffectiveAt = Past };
        Command[] ofFirst =
        [
            dated, dated with { Metadata = Pairs(("a", "b")) }, new PostPending(Id("bolt:held"), null) { EffectiveAt = Past },
            new CapturePending(Id("bolt:1"), Id("bolt:held"), [new Amount(1)]) { EffectiveAt = Past },
        ];
        Command[] ofSecond = [Pay("bolt:1", "bolt:cash", "acme:vault"), new VoidPending(Id("acme:2"))];
        if (version == 2)
        {
            ChangeTo(Second());
        }

        Assert.All(version == 1 ? ofFirst : ofSecond, command => Assert.Null(RefusalOf(OrderOf(Bolt, command))));
        Assert.All(version == 1 ? ofSecond : ofFirst, command => Assert.Equal(RefusalCode.NotYours, RefusalOf(OrderOf(Bolt, command))));
        Assert.Null(RefusalOf(OrderOf(Bolt, Pay("bolt:1", "bolt:cash", "bolt:till") with { EffectiveAt = Past })));
        Assert.Equal(RefusalCode.NotYours, RefusalOf(OrderOf(2, new VoidPending(Id("acme:2")))));
        Assert.Equal(RefusalCode.NotYours, RefusalOf(OrderOf(Bolt, new PostPending(Id("acme:2"), null))));
        Commit(Acme, new ChangeAccount(AccountId.Parse("acme:vault"), null) { Status = AccountStatus.Frozen });
        Assert.NotNull(RefusalOf(OrderOf(Bolt, ofSecond[0])));
    }

    [Fact]
    public void A_former_issuer_spends_its_money_and_makes_no_more()
    {
        ChangeTo(Second(issuer: "bolt"));
        Commit(Bolt, Open("bolt:mint") with { Overdraft = Overdraft.Unlimited }, Pay("bolt:1", "bolt:mint", "acme:cash"));

        Assert.Null(RefusalOf(OrderOf(Acme, Pay("acme:3", "acme:cash", "bolt:cash"))));
        Assert.Equal(RefusalCode.NotYours, RefusalOf(OrderOf(Acme, Pay("acme:3", "acme:mint", "bolt:cash"))));
        Assert.Equal(RefusalCode.NotYours, RefusalOf(OrderOf(Acme, Pay("acme:3", "acme:vault", "bolt:cash"))));
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(2, true)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public void Under_version_3_all_members_refuse_the_new_money_that_a_former_issuer_had_reserved(int version, bool hasOverdraft)
    {
        Commit(Bolt, Pay("bolt:1", "bolt:cash", "acme:cash", 9));
        Commit(Acme, Reserve("acme:vaulted", "acme:vault"), Reserve("acme:owned", "acme:cash"));
        ChangeTo(Second(issuer: "bolt", version));
        if (!hasOverdraft)
        {
            Commit(Acme, new ChangeAccount(Mint.Id, null) { Overdraft = Overdraft.None });
        }

        Command[] posts = [new PostPending(Id("acme:2"), null), new PostPending(Id("acme:vaulted"), [new Amount(1)])];
        var capture = new CapturePending(Id("acme:part"), Id("acme:2"), [new Amount(1)]);

        // An honest member signs none of them. Under version 2, the others take what a dishonest one signs.
        Assert.All([.. posts, capture], command => Assert.NotNull(FormerIssuers.RefusalOf(_state, "acme", command, History.Empty)));
        RefusalCode? expected = version == 3 ? RefusalCode.NotYours : null;
        Assert.All(posts, post => Assert.Equal(expected, RefusalOf(OrderOf(Acme, post))));
        Assert.Equal(hasOverdraft ? RefusalCode.NotYours : expected, RefusalOf(OrderOf(Acme, capture)));
        Assert.NotNull(_state.Replay(Execute(OrderOf(Acme, posts)).Draft.Block));
        Commit(Acme, new PostPending(Id("acme:owned"), null), new VoidPending(Id("acme:2")));

        static SubmitTransaction Reserve(string id, string debit) => Pay(id, debit, "bolt:cash", 5) with { Pending = new(null) };
    }

    [Fact]
    public void A_block_in_which_a_former_issuer_posts_new_money_is_refused_under_version_3()
    {
        ChangeTo(Second(issuer: "bolt", version: 3));
        var honest = Execute(OrderOf(Acme, new VoidPending(Id("acme:2")))).Draft.Block;
        Assert.True(_state.TryGetPending(Id("acme:2"), out var reservation));
        var posted = new PendingPosted(honest.Header.Timestamp, Id("acme:2"), reservation.Transfers);
        var forged = honest with { Entries = [honest.Entries[0], posted], EntryBytes = [honest.EntryBytes[0], EntryCodec.Encode(posted)] };

        Assert.Contains("no longer issues", Assert.Throws<BlockRefusedException>(() => _state.Replay(forged)).Message);
    }

    [Fact]
    public void No_older_version_follows_a_list_of_version_3()
    {
        var third = Second(version: 3);
        Ask(third, 0, 1, 2);
        _state.Commit(Change(third)!);

        Assert.Contains("'synod members 3'", _state.Signers.ProblemOf(Second(), isAfterStop: false));
        Assert.Null(_state.Signers.ProblemOf(Second("bolt", version: 3), isAfterStop: false));
    }

    private MemberList Second(string issuer = "acme", int version = 2) =>
        Keys.ListOf([.. Enumerable.Range(0, 4).Select(_keys.LineOf)], issuer, version);

    private void Ask(MemberList next, params int[] members) =>
        Array.ForEach(members, member => Commit(member, NextMembers.Request(_state, Keys.Names[member], next)!));

    private byte[] SignatureFor(MemberList next, int round) =>
        _keys.Finals(_state.Signers.ChangeTo(next.Key, _state.TreeSize).ToText(), _keys.List, round);

    private BlockDraft? Change(MemberList next, int round = 0) => MemberBlocks.Change(_state, 0, default, next, SignatureFor(next, round));

    private void ChangeTo(MemberList next)
    {
        Ask(next, 0, 1, 2);
        _state.Commit(Change(next)!);
    }

    // The block of a planned change, made without the checks of a member.
    private Block Forge(MemberList next, bool isAlone = true)
    {
        var draft = _state.Draft(default, 1);
        draft.ChangeSigner(Keys.Origin, next.Key, SignatureFor(next, round: 0));
        if (!isAlone)
        {
            draft.PassTime();
        }

        draft.Seal();
        return draft.Block;
    }
}
