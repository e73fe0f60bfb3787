using static Synod.Server.Consortium.Tests.Trade;

namespace Synod.Server.Consortium.Tests;

/// <summary>Orders, and what their members may do, on a state without any runtime.</summary>
public sealed partial class OrderTests : IDisposable
{
    private const int Acme = 0;
    private const int Bolt = 1;

    private readonly Keys _keys = new();
    private readonly ShardState _state = new(new ShardKey(Name, 0));

    public OrderTests()
    {
        _state.Commit(MemberBlocks.First(_state, _keys.List));
        Commit(Bolt, Open("bolt:cash"), Open("bolt:till"));
        Commit(
            Acme, Mint, Open("acme:cash"), Open("acme:vault") with { NormalSide = NormalSide.Debit },
            Pay("acme:1", "acme:mint", "bolt:cash", 100),
            Pay("acme:2", "acme:mint", "bolt:cash") with { Pending = new PendingTerms(null) });
    }

    private static Command[] Allowed =>
    [
        Pay("bolt:1", "bolt:cash", "acme:cash", 9) with { Metadata = Pairs(("a", "b")), EffectiveAt = new Timestamp(5) },
        Pay("bolt:2", "bolt:cash", "bolt:till", 9) with { Pending = new PendingTerms(60), Reference = Reference.Parse("ré") },
        new CapturePending(Id("bolt:3"), Id("bolt:2"), [new Amount(2)]), new PostPending(Id("bolt:2"), [new Amount(1)]),
        Pay("bolt:4", "bolt:cash", "bolt:till") with { Pending = new PendingTerms(null) }, new VoidPending(Id("bolt:4")),
        new ReverseTransaction(Id("bolt:5"), Id("bolt:3")) { Amounts = [new Amount(1)], Pending = new PendingTerms(9) },
        Pay("bolt:6", "bolt:cash", "bolt:till", 0) with { Formulas = new([new Formula(0, 1, 2, AccountId.Parse("bolt:cash"), null)]) },
        Open("bolt:new") with { Metadata = Pairs(("a", "b")) },
        new ChangeAccount(AccountId.Parse("bolt:new"), 0) { Status = AccountStatus.Frozen, Overdraft = Overdraft.None },
        new StateBalance(AccountId.Parse("bolt:cash")), new ChangeSetting("bolt:x", "y", null),
    ];

    public void Dispose() => _keys.Dispose();

    [Fact]
    public void An_order_has_the_entries_that_its_commands_have_in_a_ledger_of_one_organisation()
    {
        var (alone, salt) = (new ShardState(_state.Key), default(MetadataSalt));
        var expected = alone.Draft(new Timestamp(_state.HeadTimestamp.Microseconds + 1), 1);
        expected.OpenShard(1, Keys.Origin, _keys.Signers[0].PublicKey);
        Command[] before = [Mint, Open("acme:cash"), Open("bolt:cash"), Open("bolt:till"), Pay("acme:1", "acme:mint", "bolt:cash", 100)];
        Assert.All([.. before, .. Allowed], command => Assert.True(expected.TryExecute(command, History.Empty, salt, out var outcome)
            && outcome is Outcome.Applied));

        var block = Execute(OrderOf(Bolt, Allowed)).Draft.Block;

        Assert.Equal(Describe(expected.Seal().Entries.TakeLast(Allowed.Length)), Describe(block.Entries.Skip(1)));
        Assert.Empty(block.Attachments);
        Assert.NotNull(MemberBlocks.Replay(_state, BlockCodec.Encode(block)));

        // Positions of earlier entries differ between the two chains.
        static IEnumerable<string> Describe(IEnumerable<Entry> entries) => entries.Select(entry => entry switch
        {
            PendingPosted posted => $"{posted.Id} {posted.Transfers[0]}",
            AccountChanged changed => $"{changed.Id} {changed.Status}",
            BalanceStated stated => $"{stated.Id} {stated.Totals.DebitsPosted}",
            _ => Convert.ToHexString(EntryCodec.Encode(entry)),
        });
    }

    [Fact]
    public void A_sale_of_an_account_in_debt_is_refused_as_members_of_version_1_6_refuse_it()
    {
        Commit(Acme, Pay("acme:debt", "acme:cash", "acme:mint", 90) with { PastOverdraft = true });
        var net = Pay("acme:sale", "acme:mint", "acme:cash", 50);
        var sale = net with { Transfers = [.. net.Transfers, .. Pay("fee", "acme:cash", "bolt:cash", 5).Transfers] };

        Assert.Equal(RefusalCode.InsufficientFunds, RefusalOf(OrderOf(Acme, sale)));
        Assert.Null(RefusalOf(OrderOf(Acme, net)));
    }

    [Fact]
    public void A_member_cannot_touch_what_is_anothers_nor_make_money()
    {
        Command[] forbidden =
        [
            Pay("acme:9", "bolt:cash", "acme:cash"), Pay("bolt9", "bolt:cash", "acme:cash"), Pay("bolt:9", "acme:mint", "bolt:cash"),
            Pay("bolt:9", "acme:mint", "bolt:cash") with { Pending = new PendingTerms(null) },
            new SubmitTransaction(
                Id("bolt:9"), Pay("x", "bolt:cash", "bolt:till").Transfers[0], Pay("x", "acme:mint", "bolt:till").Transfers[0]),
            Pay("bolt:9", "bolt:cash", "acme:vault"), Pay("bolt:9", "bolt:till", "bolt:cash") with { PastOverdraft = true },
            new PostPending(Id("acme:2"), null), new VoidPending(Id("acme:2")), new CapturePending(Id("bolt:9"), Id("acme:2"), null),
            Open("acme:x"), Open("bolt-x:y"), Open("bolt:x") with { Overdraft = new Overdraft(new Amount(1)) },
            Open("bolt:x") with { NormalSide = NormalSide.Debit },
            new ChangeAccount(AccountId.Parse("acme:cash"), null) { Status = AccountStatus.Frozen },
            new ChangeAccount(AccountId.Parse("bolt:cash"), null) { Overdraft = Overdraft.Unlimited },
            new StateBalance(AccountId.Parse("acme:cash")), new ChangeSetting("acme:x", "y", null),
            new ChangeSetting("orders/x", "9", null),
        ];

        Assert.All(forbidden, command => Assert.Equal(RefusalCode.NotYours, RefusalOf(OrderOf(Bolt, command))));
        Assert.Equal(RefusalCode.NotYours, RefusalOf(OrderOf(Acme, new OpenAccount(AccountId.Parse("acme:e"), Asset.Parse("EUR/2"))
        {
            Overdraft = Overdraft.Unlimited,
        })));
    }

    [Fact]
    public void Only_the_payee_reverses_a_payment()
    {
        var (pay, reverse) = (OrderOf(Bolt, Pay("bolt:1", "bolt:cash", "acme:cash")), new ReverseTransaction(Id("acme:r"), Id("bolt:1")));

        Assert.Null(RefusalOf(pay, OrderOf(Acme, reverse)));
        Assert.Equal(
            RefusalCode.NotYours, RefusalOf(OrderOf(Bolt, Pay("bolt:1", "bolt:cash", "acme:cash"), reverse with { Id = Id("bolt:r") })));
    }

    [Fact]
    public void An_order_is_taken_once_also_after_a_snapshot()
    {
        var order = OrderOf(Bolt, new StateBalance(AccountId.Parse("bolt:cash")));
        var (draft, outcomes) = Execute(order, order, OrderOf(Bolt));
        _state.Commit(draft);

        var restored = SnapshotCodec.Decode(new MemoryStream(SnapshotCodec.Encode(_state)));

        Assert.Equal((2, 1), (draft.EntryCount, outcomes.Count));
        Assert.Empty(MemberBlocks.Execute(restored, 0, default, [order], History.Empty).Outcomes);
    }

    [Fact]
    public void A_replay_refuses_entries_of_another_member_and_orders_without_a_signature()
    {
        var block = Execute(OrderOf(Bolt, Pay("bolt:1", "bolt:cash", "acme:cash"))).Draft.Block;
        var (taken, ofAcme) = ((OrderTaken)block.Entries[0], Execute(OrderOf(Acme)).Draft.Block.Entries[0]);

        Assert.Contains("not acme's", Refusal(ofAcme));
        Assert.Contains("no member's order", Refusal(new TimePassed(taken.Timestamp)));
        Assert.Contains("not the next order", Refusal(taken with { Order = default }));
        Assert.Contains("not the next order", Refusal(taken with { Number = taken.Number + 1 }));
        Assert.Contains("not the next order", Refusal(taken with { Member = 4 }));

        string Refusal(Entry first) => Assert.Throws<BlockRefusedException>(() => _state.Replay(BlockCodec.Decode(
            BlockCodec.Encode(block with { EntryBytes = [EntryCodec.Encode(first), block.EntryBytes[1]] })))).Reason;
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public void A_signed_order_with_any_bytes_is_refused_or_executed_and_its_block_replays()
    {
        var (random, bytes, executed) = (new Random(1), OrderOf(Bolt, Allowed).Bytes[..^Member.SignatureSize], 0);
        var orders = Effort.Of(1_000, 4_000);
        for (var i = 0; i < orders; i++)
        {
            var changed = bytes.ToArray();
            changed[random.Next(changed.Length)] = (byte)(random.Next(2) == 0 ? random.Next(12) : random.Next(256));
            Order order;
            try
            {
                order = Order.Read(_keys.SignOrder(Bolt, changed), _keys.List);
            }
            catch (FormatException)
            {
                continue;
            }

            Assert.NotNull(MemberBlocks.Replay(_state, BlockCodec.Encode(Execute(order).Draft.Block)));
            executed++;
        }

        Assert.InRange(executed, orders / 8, orders * 7 / 8);
        Assert.Throws<FormatException>(() => Order.Read(_keys.SignOrder(Acme, bytes.Span), _keys.List));
    }

    [Theory]
    [InlineData("bolt:erased-metadata", "account bolt:cash: 3", true)]
    [InlineData("bolt:erased-metadata", "account acme:cash: 3", false)]
    public void A_member_records_erasures_of_its_own_metadata_only(string setting, string text, bool counts) =>
        Assert.Equal(counts, MetadataErased.In(new SettingChanged(default, setting, text)) is not null);

    private static TransactionId Id(string id) => TransactionId.Parse(id);

    private Order OrderOf(int member, params Command[] commands)
    {
        var writer = new OrderWriter(member, MemberBlocks.NextOrder(_state, _keys.List.Members[member]), () => default);
        Assert.All(commands, command => Assert.True(writer.TryAdd(command, AuthorId.None, _state, History.Empty)));
        return Order.Read(_keys.SignOrder(member, writer.Written, _state.Signers.Members), _state.Signers.Members!);
    }

    private ExecutedBatches Execute(params Order[] orders) => MemberBlocks.Execute(_state, 0, default, orders, History.Empty);

    private RefusalCode? RefusalOf(params Order[] orders) =>
        (Execute(orders).Outcomes[orders[^1].Hash][^1].Other as Outcome.Refused)?.Why.Code;

    private void Commit(int member, params Command[] commands)
    {
        var (draft, outcomes) = Execute(OrderOf(member, commands));
        Assert.All(outcomes.Single().Value, outcome => Assert.Null(outcome.Other));
        _state.Commit(draft);
    }
}
