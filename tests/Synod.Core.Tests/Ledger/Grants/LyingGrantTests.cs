using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Entries that lie about grants. Replay and the auditor's own books must each find the lie.</summary>
public class LyingGrantTests
{
    private static readonly GrantChange OfA = new(0, GrantChangeKind.Drawn, Make.Id("A"), Make.At(100), Make.Account("promo"), new(10));
    private static readonly GrantChange OfB = OfA with { Transaction = Make.Id("B"), ExpiresAt = Make.At(300) };
    private static readonly GrantChange Lapsed = OfA with { Kind = GrantChangeKind.Lapsed };
    private static readonly GrantChange Given = OfA with { Kind = GrantChangeKind.Given, Transaction = Make.Id("t") };
    private static readonly Transfer Payment = Make.Move("ada", "sales", 10);
    private static readonly Transfer Rest = Make.Move("ada", "promo", 10);

    private static readonly GrantKept Kept =
        new(Make.At(100), Make.Id("A"), new(Make.Account("ada"), Make.At(100), Make.Account("promo")), new(10));

    // Ada has spent 10 of A, and has 20 left, of which a reservation needs 10. She also has B, and no permanent money.
    private readonly TestShard _shard = Open().Have(TopUp("top-up", 5), Pay("cash", 5)).Have(
        Give("A", 30, until: 100), Give("B", 20, until: 300), Pay("order", 10), Hold("job", 10)).Next(3);

    private static readonly Dictionary<string, Entry> Lies = new()
    {
        ["a payment without its draw"] = Posted(50, Payment),
        ["a draw from the later grant"] = Posted(50, Payment, OfB),
        ["a draw at the expiry"] = Posted(100, Payment, OfA),
        ["a debit before the lapse"] = Posted(100, Payment, OfB),
        ["an early lapse"] = Lapse(99, Rest, Lapsed, date: 99),
        ["a lapse of a part"] = Lapse(101, Rest with { Amount = new(9) }, Lapsed with { Amount = new(9) }),
        ["a lapse of reserved credit"] = Lapse(100, Rest with { Amount = new(20) }, Lapsed with { Amount = new(20) }),
        ["an amount that is kept early"] = Kept with { Timestamp = Make.At(99) },
        ["more kept than is needed"] = Kept with { Amount = new(11) },
        ["less kept than is needed"] = Kept with { Amount = new(9) },
        ["a second switch to estimates"] = new SettingChanged(Make.At(50), EstimateSwitch.Name, EstimateSwitch.All),
        ["a reservation with a draw"] =
            new TransactionReserved(Make.At(50), Make.Id("t"), new TransferList([Payment]), default, null, null)
            {
                Additions = new() { GrantChanges = new([OfA]) },
            },
        ["a lapse to another account"] = Lapse(101, Payment, Lapsed),
        ["a lapse with a late date"] = Lapse(150, Rest, Lapsed, date: 150),
        ["an expired grant"] = Posted(100, Make.Move("promo", "bob", 10), Given),
        ["a posting without its draw"] = new PendingPosted(Make.At(50), Make.Id("job"), new TransferList([Payment])),
        ["a top-up refunded from a grant"] = Posted(50, Make.Move("ada", "bank", 5)) with { Reverses = Make.Id("top-up") },
        ["a change of an expired grant"] = Change(100, "A", original: 100, to: 200),
        ["a change to the same expiry"] = Change(50, "A", original: 100, to: 100),
        ["a charge without its flag"] =
            Posted(50, Rest with { Amount = new(30) }, OfA with { Amount = new(30) }) with { Reverses = Make.Id("A") },
    };

    public static TheoryData<string> Names => [.. Lies.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Replay_and_the_auditor_refuse(string lie)
    {
        // Otherwise every lapse would be refused because it comes before the kept amount.
        if (Lies[lie] is { IsLapse: true, Timestamp: var time } && time >= Kept.Timestamp && lie != "a lapse of reserved credit")
        {
            AppendKept();
        }

        Assert.NotNull(ReplayFaultOf(Lies[lie]));
        Assert.NotNull(AuditFaultOf(Lies[lie]));
    }

    [Fact]
    public void The_true_entries_pass_both() => Assert.All(
        new Entry[] { Posted(50, Payment, OfA), Kept, RefundOfOrder(OfA with { Kind = GrantChangeKind.Returned }) },
        entry => Assert.Equal((null, null), (ReplayFaultOf(entry), AuditFaultOf(entry))));

    [Fact]
    public void The_true_lapse_passes_both_once_the_needed_amount_is_kept()
    {
        AppendKept();

        Assert.Equal((null, null), (ReplayFaultOf(Lapse(150, Rest, Lapsed)), AuditFaultOf(Lapse(150, Rest, Lapsed))));
    }

    [Fact]
    public void Only_the_auditor_sees_that_a_refund_returns_to_the_wrong_grant_or_to_none() => Assert.All(
        [RefundOfOrder(), RefundOfOrder(OfB with { Kind = GrantChangeKind.Returned })],
        lie => Assert.Equal((null, "Its grant changes do not undo those of 'order'."), (ReplayFaultOf(lie), AuditFaultOf(lie))));

    [Fact]
    public void Only_the_auditor_sees_that_a_changed_grant_was_never_given()
    {
        var lie = Change(50, "A", original: 101, to: 200);

        Assert.Equal((null, "It changes a grant that 'A' did not give."), (ReplayFaultOf(lie), AuditFaultOf(lie)));
        Assert.Null(AuditFaultOf(Change(50, "A", original: 100, to: 200)));
    }

    private static GrantExpiryChanged Change(long second, string id, long original, long to) =>
        new(Make.At(second), Make.Id(id), Make.At(to), new([new(Make.Account("ada"), Make.At(original), Make.Account("promo"))]));

    private static TransactionPosted Posted(long second, Transfer transfer, params GrantChange[] changes) =>
        new(Make.At(second), Make.Id("t"), new TransferList([transfer]), default, null, null)
        {
            Additions = changes.Length == 0 ? null : new() { GrantChanges = new(changes) },
        };

    private static TransactionPosted Lapse(long second, Transfer transfer, GrantChange change, long date = 100) =>
        Posted(second, transfer) with
        {
            Reference = Reference.Parse("lapse of A"),
            Additions = new() { EffectiveAt = Make.At(date), GrantChanges = new([change]) },
        };

    private static TransactionPosted RefundOfOrder(params GrantChange[] changes) =>
        Posted(50, Make.Move("sales", "ada", 10), changes) with { Reverses = Make.Id("order") };

    private void AppendKept()
    {
        var draft = _shard.Next(100, expire: false).Draft;
        Assert.Null(draft.Overlay.Stage(Kept));
        Assert.True(draft.TryAppend(Kept, EntryCodec.Encode(Kept), Metadata.None, default, out _));
        _shard.Commit();
    }

    private string? ReplayFaultOf(Entry entry)
    {
        var head = _shard.State.Head!;
        var header = head with { Height = head.Height + 1, Previous = head.Hash(), Timestamp = entry.Timestamp };
        var block = BlockCodec.Decode(BlockCodec.Encode(new Block(header, [EntryCodec.Encode(entry)], [entry], [])));
        var fault = Record.Exception(() => BlockReplay.HeaderOf(_shard.State, block));
        return fault is null ? null : Assert.IsType<BlockRefusedException>(fault).Reason;
    }

    private string? AuditFaultOf(Entry last) => Assert.Single(
        new ITransactionHistory[] { new RememberedTransactions(), new SortedTransactions(() => new MemoryStream()) }.Select(history =>
        {
            var books = new AuditBooks(history);
            return _shard.Blocks.SelectMany(block => BlockCodec.Decode(block).Entries).Append(last)
                .Select(entry => books.Add(entry, default, EntryCodec.Encode(entry))).FirstOrDefault(fault => fault is not null)
                ?? history.FindFault()?.Reason;
        }).Distinct());
}
