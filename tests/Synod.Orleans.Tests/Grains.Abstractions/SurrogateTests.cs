using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>The ledger's types come out of Orleans' serializer as they went in.</summary>
public class SurrogateTests
{
    private static readonly Serializer Serializer =
        new ServiceCollection().AddSerializer().BuildServiceProvider().GetRequiredService<Serializer>();

    private static readonly Metadata Pairs =
        Metadata.TryCreate([new("z", "ü"), new("a", "")], out var words, out _) ? words : Metadata.None;

    private static readonly Hash256 Hash = new(Enumerable.Range(0, 32).Select(i => (byte)(i * 7)).ToArray());
    private static readonly byte[] Spki = Convert.FromHexString(
        "3059301306072A8648CE3D020106082A8648CE3D030107034200046B17D1F2E12C4247F8BCE6E563A440F277037D812DEB33A0F4A13945D898C296"
        + "4FE342E2FE1A7F9B8EE7EB4A7C0F9E162BCE33576B315ECECBB6406837BF51F5");

    private static readonly Timestamp Noon = new(1_769_860_800_123_456);
    private static readonly Seen Seen = new(3, ulong.MaxValue, Hash);
    private static readonly EntryPlace Place = new(2, 7, 1 << 20, Noon);
    private static readonly Totals Totals = new(new(UInt128.MaxValue), new(1), Amount.Zero, new((UInt128)ulong.MaxValue + 1));
    private static readonly TransactionId Id = TransactionId.Parse("order/7:a");
    private static readonly Transfer Transfer = new(AccountId.Parse("a"), AccountId.Parse("b.c"), new(UInt128.MaxValue));

    private static readonly Account Account = new(
        AccountId.Parse("x"), Asset.Parse("JPY/0"), NormalSide.Debit, new Overdraft(new(5)), 9, Totals);

    private static readonly AccountDebitLimit UsedLimit =
        new(Account.Id, Account.Asset, LimitPeriod.Week, new(7), new(9), Noon) { StartDay = 3, WarnAtPercent = 80, Extra = new(4) };

    private static readonly TransactionPosted Posted =
        new(Noon, Id, new TransferList([Transfer]), Reference.Parse("r"), MetadataCommitment: null, TransactionId.Parse("before"));

    private static readonly PendingPosted Resolved = new(Noon, Id, new TransferList([Transfer]));
    private static readonly EntryReference Prepared = new(ulong.MaxValue, Hash);
    private static readonly Agreement Agreement = new(2, new ValueList<Asset>([Account.Asset]), new ValueList<LegVote>([new(3, Prepared)]));
    private static readonly Hold Hold = new(Id, 9, 1, 2, IsPending: true, Noon, new TransferList([Transfer]));

    private static readonly LegSummary Legs = new(new Held(1, 2, 3, UInt128.MaxValue))
    {
        Marked = new Held(4, 5, 6, 7),
        MarkedCount = 8,
        Newest = 9,
        HasMore = true,
        Cursors = new([new HomeCursor(1, 2)]),
        Unposted = new Held(10, 11, 12, 13),
    };

    private static readonly ListedGrant Listed = new(Account.Id, Account.Asset, new Grant(Id, Noon, Account.Id, new(4), new(5)));

    public static TheoryData<object> Samples =>
    [
        LedgerName.Parse("bank-1"), AccountId.Parse("a:b/c"), Id, Asset.Parse("USD/2"), Reference.Parse(""), Reference.Parse("ö"),
        Pairs, Metadata.None, Totals.DebitsPosted, Overdraft.None, Overdraft.Unlimited, Noon, Hash, Hash256.Zero, Totals, Transfer,
        new PendingTerms(null), new PendingTerms(60), new ChartView(Chart.None, IsComplete: true), new ChartRule("*"),
        new ChartRule("a:*") { Asset = Account.Asset, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited, With = ["b"] },
        new OpenAccount(Account.Id, Account.Asset, NormalSide.Debit, Overdraft.Unlimited, Pairs),
        new OpenAccount(Account.Id, Account.Asset) { DebitLimits = [new(LimitPeriod.Day, new Amount(5))] },
        new VoidPending(Id), new PostPending(Id, null), new PostPending(Id, null) { EffectiveAt = Noon },
        new ReverseTransaction(Id, TransactionId.Parse("t"), Pairs, default),
        new ReverseTransaction(Id, TransactionId.Parse("t"), Pairs, default) { EffectiveAt = Noon },
        new CreateLedger(LedgerName.Parse("l"), 256), Legs, Legs.Marked, new HomeCursor(1, 2), new NewestLeg(Account.Id, 3),
        new ListedAccount(3, Account, []) { Legs = Legs }, new AccountView(Account, Noon, null, null, Seen) { Legs = Legs },
        new CapturedPart(Id, IsLast: false) { Previous = 4 }, new HoldDecision(HoldOutcome.Reserved, default, null) { AsOf = 5 },
        new ShardOpened(Noon, new ShardKey(LedgerName.Parse("l"), 1), 2, "o/l/1", new byte[] { 1, 2 }),
        new AccountOpened(Noon, Account.Id, Account.Asset, Account.NormalSide, Account.Overdraft, Hash),
        Posted, new TransactionReserved(Noon, Id, new TransferList([Transfer]), default, Hash, new Timestamp(5)),
        Resolved, new PendingVoided(Noon, Id), new PendingExpired(Noon, Id), new LedgerCreated(Noon, LedgerName.Parse("l"), 3),
        Place, new Refusal(RefusalCode.CrossShard, "Because."), new Refusal(RefusalCode.Overflow, "x") { Held = Account.Id },
        new CommandResult.Done(Place, false) { Leaf = Hash },
        new CommandResult.Done(Place, true), new CommandResult.Refused(new Refusal(RefusalCode.Overflow, "Too much.")),
        Seen, new LedgerInfo(LedgerName.Parse("l"), 2, Noon), new AsOf(7, null), new AsOf(null, Noon),
        new ShardHead(Seen, 5, Hash, Hash256.Zero, Noon, 9) { Closing = new(Noon, new Timestamp(5), 4) }, Account,
        new AccountView(Account, Noon, null, null, Seen), new AccountFilter("a:", Account.Asset) { Heights = new([3]), Search = "B" },
        new SumFilter("a:", 2, null, Noon) { MostSums = 7, EffectiveFrom = new(5), Under = new(["a:b"]) },
        new ListedAccount(3, Account, []),
        new ListedAccount(3, Account, []) { Metadata = Pairs }, new AccountFilter("", null) { Text = "Ada", Metadata = Pairs },
        new EventFilter("", EventKinds.All).WithBalances(true, null), new EventFilter("", EventKinds.All).WithBalances(false, -200),
        new BalanceChange(Account.Id, Account.Asset, UInt128.MaxValue, 0, -1), new TransactionFilter { Reversed = false },
        new LedgerEvent(Place, Posted, Posted, null) { Balances = new([new BalanceChange(Account.Id, Account.Asset, 3, 2, 1)]) },
        new EventFilter("a:", EventKinds.Posted | EventKinds.PendingExpired), new LedgerEvent(Place, Resolved, Posted, Pairs),
        new LedgerEvent(Place, Resolved, Posted, Pairs) { Assets = Agreement.Assets, Rest = Posted.Transfers },
        new TransactionFilter(), new ChainPlace(Noon, 255, ulong.MaxValue),
        new TransactionFilter
        {
            Reference = Posted.Reference, Metadata = Pairs, Status = TransactionStatus.Expired, Account = Account.Id,
            Asset = Account.Asset, MinAmount = new Amount(1), MaxAmount = new Amount(UInt128.MaxValue), Sum = new Amount(7),
            Dates = new DateRange(null, Noon), Heights = new([1, ulong.MaxValue]),
            Authors = new([new AuthorId(UInt128.MaxValue), new AuthorId(5)]), Ids = new([Id]), Search = "ö",
        },
        new AccountSum("a:b", Account.Asset, 3, -1, UInt128.MaxValue) { Opening = -7 },
        new JournalEntry(new ChainPlace(Noon, 1, 2), Id, Hold.Transfers, Agreement.Assets, Posted.Reference, Pairs),
        new PostedLeg(9, 1, 8, Hold.Transfers, Agreement.Assets, Noon),
        new StatementEntry(Place, Posted, default, Totals),
        new BalanceStep("2026-11", new StatementPeriod(default, Totals)),
        new TransactionView(Posted, Place, Resolved, Place, Id, Pairs, null, Seen),
        new TransactionView(Posted, Place, null, null, null, null, null, Seen),
        new LedgerCreation(new LedgerInfo(LedgerName.Parse("l"), 2, Noon), new CommandResult.Done(Place, false)),
        .. OfSeveralShards, .. OfWebhooks,
    ];

    private static object[] OfSeveralShards =>
    [
        Prepared, new LegVote(255, Prepared), Agreement, Hold,
        new PrepareTransaction(Id, 1, 2, IsPending: true, Hold.Transfers, Agreement.Assets),
        new DecideTransaction(new ReverseTransaction(Id, TransactionId.Parse("t"), Pairs, default), Agreement),
        new AbortTransaction(Id, int.MaxValue), new CommitHold(Id, 9, Prepared, Hold.Transfers), new ReleaseHold(Id, 9, Prepared),
        new CommitHold(Id, 9, Prepared, Hold.Transfers) { EffectiveAt = Noon },
        new HoldDecision(HoldOutcome.Committed, Prepared, Hold.Transfers) { EffectiveAt = Noon },
        new HoldDecision(HoldOutcome.Undecided, default, null),
        new AccountVersion(new AccountView(Account, Noon, null, null, Seen), 8), new AccountVersion(null, 0),
        Posted with { Agreement = Agreement }, Posted with { Additions = new Additions { EffectiveAt = Noon } },
        new TransactionReserved(Noon, Id, Hold.Transfers, default, null, null) { Agreement = Agreement },
        new TransactionPrepared(Noon, Id, 1, 2, IsPending: false, Hold.Transfers, Agreement.Assets),
        new HoldCommitted(Noon, Id, 9, Prepared, Hold.Transfers), new HoldReleased(Noon, Id, 9, Prepared),
        new TransactionAborted(Noon, Id, 2), new CloseBooks(Noon, IsSettled: true),
        new ChangeAccount(Account.Id, 3) { Overdraft = Overdraft.Unlimited, Status = AccountStatus.Closed, Metadata = Pairs },
        new Refund(Hold.Transfers, new([new(5)]), new([new(7)]), 9),
        new TransactionView(Posted, Place, null, null, null, null, null, Seen)
        {
            Refunded = new(Hold.Transfers, new([new(5)]), new([]), null),
        },
        new PrepareTransaction(Id, 1, 2, IsPending: true, Hold.Transfers, Agreement.Assets) { PastOverdraft = true },
        new ReverseTransaction(Id, TransactionId.Parse("t"), Pairs, default) { PastOverdraft = true },
        new ReverseTransaction(Id, TransactionId.Parse("t"), Pairs, default) { Pending = new PendingTerms(5), IsRest = true },
        new ChangeMetadata(Id, Pairs) { Remove = new(["b", "c"]), Revision = 3 }, new MetadataChanged(Noon, Id, 4, 2, 9, Hash),
        new MetadataVersion(2, Place, Pairs, null, new AuthorId(7)), new TransactionFilter { Without = new(["b"]) },
        new Formula(3, 1, ulong.MaxValue, Account.Id, new(7)), new Formula(0, 4, 1, Account.Id, null),
        new DecideTransaction(new VoidPending(Id), Agreement) { Estimates = new([new(7)]) },
        new CapturePending(Id, TransactionId.Parse("r"), null) { EffectiveAt = Noon }, new CapturedPart(Id, IsLast: true),
        Hold with { LastCapture = 9 }, new CommitHold(Id, 9, Prepared, Hold.Transfers) { Part = new(Id, IsLast: false) },
        new HoldDecision(HoldOutcome.Committed, Prepared, Hold.Transfers) { Part = new(Id, IsLast: false) },
        new ChangeAccount(Account.Id, null), new AccountChange(2, 9, 7),
        Account with { Status = AccountStatus.Frozen, Change = new AccountChange(2, 9, 7) },
        new AccountChanged(Noon, Account.Id, 2, 7, Overdraft.None, AccountStatus.Frozen, new NewMetadata(Hash)),
        new AccountChanged(Noon, Account.Id, 1, 7, Overdraft.None, AccountStatus.Open, null),
        new BooksClosed(Noon, new Timestamp(5), IsSettled: true), new TimePassed(Noon),
        new OrderTaken(Noon, 2, 7, default, new byte[64]),
        new ShardCut(1, 17, 19) { Timeline = new(7) }, new Timeline(7), new Setback(new(7), Noon, new([40UL])),
        new StateBalance(Account.Id), new BalanceProof("file", null), new BalanceProof(null, "No."),
        new BalanceStated(Noon, Account.Id, Account.Asset, Account.NormalSide, Account.Totals),
        new StateClosedBalance(Account.Id, Noon, new Amount(1), new Amount(2)),
        new ClosedBalanceStated(Noon, Account.Id, Account.Asset, Account.NormalSide, Noon, new Amount(1), new Amount(2)),
        Chart.Create(2, [new("a:*") { Asset = Account.Asset, With = ["b"] }])!, new ChartSet(Noon, Chart.None),
        new SetChart(Chart.None) { Declaration = "d" }, new ChartDeclaration(2, "f") { AllowsEdits = true, Replaces = ["e"] },
        new ChangeLedgerState(LedgerName.Parse("a"), LedgerState.Sealed, 3) { By = new AuthorId(5), Grace = TimeSpan.FromDays(2) },
        new LedgerStateChanged(Noon, LedgerName.Parse("a"), LedgerState.Open, 2), new ChangeShardState(LedgerState.Ending, 2),
        new ShardStateChanged(Noon, LedgerState.Sealed, 1),
        new Bound(Account.Id, new Amount(1), new Amount(2)), new PendingTerms { PostAt = Noon },
        new TransferExpiry(3, Noon), new Grant(Posted.Id, Noon, Account.Id, new Amount(4), new Amount(5)),
        new Grant(Id, Noon, Account.Id, new Amount(4), new Amount(5)) { OriginalExpiresAt = new(5) }, ChangeGrant.End(Id),
        new PostPending(Id, null) { IfRemaining = new([new Amount(5)]) }, new VoidPending(Id) { IfRemaining = new([new Amount(6)]) },
        new GrantChange(3, GrantChangeKind.Lapsed, Id, Noon, Account.Id, new(4)), new ChangeGrant(Id, Noon) { Account = Account.Id },
        new GrantExpiryChanged(Noon, Id, Noon, new([new(Account.Id, new(5), Account.Id)])), new GrantPlace(Noon, Account.Id, Id, 7),
        new GrantKept(Noon, Id, new(Account.Id, new(5), Account.Id), new(4)),
        new DebitLimit(LimitPeriod.Month, new(7)), new DebitLimitUsage(LimitPeriod.Month, new(7), new(9), Noon),
        new DayBegun(new(5), Noon, Noon), new DebitLimit(LimitPeriod.Week, new(7)) { StartDay = 3, WarnAtPercent = 80 },
        new DebitLimitUsage(LimitPeriod.Week, new(7), new(9), Noon) { StartDay = 3, WarnAtPercent = 80, Extra = new(4) },
        new DebitLimit(LimitPeriod.Day, new(7)) { WarnAtPercents = [50, 80] }, new DebitLimit(LimitPeriod.Day, Amount.Zero),
        new DebitLimit(LimitPeriod.Week, new(7)) { WarnAtPercents = [50, 80] },
        new PeriodChange(LimitPeriod.Week, Noon) { Extra = new(4), Reset = true }, UsedLimit, new LimitWarned(Noon, UsedLimit),
        new LimitPeriodSet(new(5), Account.Id, LimitPeriod.Week, Noon, new(4), IsReset: true), new LimitsPassed(Noon, Id),
        new Refusal(RefusalCode.DebitLimitExceeded, "No.") { DebitLimit = UsedLimit },
        new ChartRule("a:*") { Asset = Account.Asset, DebitLimits = [new(LimitPeriod.Week, new(7))] },
        new GrantFilter("a:", Account.Asset, new Timestamp(5), Noon), Listed,
        new TransactionView(Posted, Place, null, null, null, null, null, Seen) { Remaining = new([new(5)]) },
        new Refusal(RefusalCode.BatchApart, "No.") { Item = 3 },
        new Refusal(RefusalCode.InsufficientFunds, "No.") { Explanation = "It has 1.00 EUR.", Lacking = Account.Id },
    ];

    private static object[] OfWebhooks =>
    [
        new AuthorsNamed(Noon, new ValueList<AuthorRun>([new AuthorRun(1, new AuthorId(5))])),
        new AcceptorsChanged(Noon, new AcceptorSetId(7, 1), new ValueList<int>([1, 3, 4])),
        new SignerChanged(Noon, "o/l/1", Spki, new byte[] { 7 }), new MetadataOwner(Account.Id), new MetadataOwner(Id),
        new SettingChanged(Noon, "a/b", "c"), new ChangeSetting("a", "", 7), new Setting("a", "b", 8), Hook.Webhook, Hook,
        Hook.Failed[0],
        new DateRange(Noon, null),
        new WebhookCreation(Hook, "s", null), new WebhookCreation(null, null, "No."),
    ];

    private static WebhookState Hook => new(
        new Webhook("w", "https://a.example", new EventFilter("a:", EventKinds.Posted), true), 1, 2,
        new WebhookProgress(new([3, 4]), Noon, "It is gone.", IsDead: true))
    {
        MediaType = "application/cloudevents+json",
        Moves = 2,
        SecretTimes = new([Noon, default]),
        Failed = new([new FailedEvent(1, 2, EventKinds.Posted, "t", new([3, 4]), Noon, "No.", IsGivenUp: true) { Noted = 5 }]),
    };

    [Theory]
    [MemberData(nameof(Samples))]
    public void A_value_comes_out_as_it_went_in(object value) => Assert.Equal(value, Travelled(value));

    [Fact]
    public void A_preview_comes_out_as_it_went_in()
    {
        var preview = Travelled(new CommandResult.Previewed([Transfer], [new ListedAccount(2, Account, [])], IsRepeat: true));
        Assert.Equal((Transfer, Account, true), (preview.Transfers[0], preview.Accounts[0].Account, preview.IsRepeat));

        var draw = new GrantChange(0, GrantChangeKind.Drawn, Id, Noon, Account.Id, new(4));
        preview = Travelled(preview with { GrantChanges = [draw], Reserves = true, Lapses = [Listed] });
        Assert.Equal(Listed, Assert.Single(preview.Lapses!));
        Assert.Equal((draw, true), (Assert.Single(preview.GrantChanges!), preview.Reserves));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_grant_keeps_its_transfers_whether_or_not_it_settles_debt(bool settlesDebt, bool pastLimits)
    {
        var expiry = new TransferExpiry(0, Noon);

        var grant = Travelled(
            new SubmitTransaction(Id, Transfer) { Expiries = [expiry], SettlesDebt = settlesDebt, PastLimits = pastLimits });

        Assert.Equal((Transfer, expiry), (Assert.Single(grant.Transfers), Assert.Single(grant.Expiries!)));
        Assert.Equal((settlesDebt, pastLimits), (grant.SettlesDebt, grant.PastLimits));
    }

    [Fact]
    public void A_settlement_and_a_correction_come_out_as_they_went_in()
    {
        var settlement = new SettlePending(Id, new Amount(1))
        {
            Amounts = [new Amount(2)],
            WorkIsDone = true,
            EffectiveAt = Noon,
            Reference = Reference.Parse("7 pages"),
            Metadata = Pairs,
        };
        var correction = new CorrectTransaction(Id, [Transfer])
        {
            Revision = 4,
            Metadata = Pairs,
            EffectiveAt = Noon,
            PastOverdraft = true,
            PastFreeze = true,
            PastLimits = true,
        };

        // A record compares its lists by reference.
        Assert.Equal(settlement.Amounts, Travelled(settlement).Amounts);
        Assert.Equal(settlement, Travelled(settlement) with { Amounts = settlement.Amounts });
        Assert.Equal(correction.Transfers, Travelled(correction).Transfers);
        Assert.Equal(correction, Travelled(correction) with { Transfers = correction.Transfers });
    }

    [Fact]
    public void A_page_of_grants_comes_out_as_it_went_in()
    {
        var page = Travelled(new GrantList([Listed], new GrantPlace(Noon)));
        Assert.Equal((Listed, new GrantPlace(Noon)), (Assert.Single(page.Grants), page.Next));
    }

    [Fact]
    public void Lists_inside_come_out_as_they_went_in()
    {
        Assert.Equal(Noon, Travelled(new SubmitTransaction(Id, [Transfer], null, Pairs, default) { EffectiveAt = Noon }).EffectiveAt);
        var submit = Travelled(new SubmitTransaction(Id, [Transfer, Transfer], new PendingTerms(3), Pairs, Reference.Parse("r")));
        Assert.Equal([Transfer, Transfer], submit.Transfers);
        Assert.Equal((Id, new PendingTerms(3), Pairs, "r"), (submit.Id, submit.Pending, submit.Metadata, submit.Reference.Value));
        Assert.Equal([new Amount(3)], Travelled(new PostPending(Id, [new Amount(3)])).Amounts);
        var reverse = new ReverseTransaction(Id, TransactionId.Parse("t"), Pairs, default) { Amounts = [new Amount(3)] };
        Assert.Equal([new Amount(3)], Travelled(reverse).Amounts);
        Assert.True(Travelled(submit with { PastOverdraft = true }).PastOverdraft);
        var formulas = new ValueList<Formula>([new Formula(0, 4, 1, Account.Id, null)]);
        var computed = Travelled(submit with { Formulas = formulas, CheckedLegs = new([new(Account.Id, 9)]) });
        Assert.Equal((formulas, 9UL), (computed.Formulas, computed.CheckedLegs![0].Position));
        var view = new TransactionView(Posted, Place, null, null, null, null, null, Seen) { Reversals = [Id] };
        Assert.Equal([Id], Travelled(view).Reversals);
        var history = new BalanceHistory(Account, [new BalanceStep("2026-11", new StatementPeriod(default, Totals))], 7, 9);
        Assert.Equal(history.Steps, Travelled(history).Steps);
        Assert.Equal(history, Travelled(history) with { Steps = history.Steps });
        var order = Reference.Parse("ORD-1");
        Assert.Null(Travelled(view).OriginalReference);
        Assert.Equal(order, Travelled(view with { OriginalReference = order }).OriginalReference);
        Assert.Equal(order, Travelled(new TransactionFilter { OriginalReference = order }).OriginalReference);
        Assert.Equal(order, Travelled(new LedgerEvent(Place, Posted, Posted, null) { OriginalReference = order }).OriginalReference);

        var line = new StatementEntry(Place, Posted, default, Totals);
        var page = Travelled(new StatementPage(Account, [line, line], 4, Seen));
        Assert.Equal([line, line], page.Lines);
        Assert.Equal((Account, 4ul, Seen), (page.Account, page.Next, page.Seen));
        Assert.Equal([new ShardCut(1, 17, 19)], Travelled(new Past(Noon, [new ShardCut(1, 17, 19)])).Known);
        var past = Travelled(new PastAccounts([null], [new ShardCut(1, 17, 19)]));
        Assert.Equal((null, 17UL), (Assert.Single(past.Accounts), Assert.Single(past.Known).Size));
        Assert.Empty(page.Holds);
        Assert.Null(page.Period);
        Assert.Equal(new(default, Totals), Travelled(page with { Period = new(default, Totals) }).Period);
        Assert.Equal([Hold, Hold], Travelled(new StatementPage(Account, [], null, Seen) { Holds = [Hold, Hold] }).Holds);
        Assert.Equal([Hold], Travelled(new AccountView(Account, Noon, null, null, Seen) { Holds = [Hold] }).Holds);
        Assert.Equal([Hold], Travelled(new AccountView(Account, Noon, null, null, Seen) { Reserved = [Hold] }).Reserved);
        Assert.Equal(Legs, Travelled(new StatementPage(Account, [], null, Seen) { Legs = Legs }).Legs);

        var heights = new ValueList<ulong>([7, ulong.MaxValue]);
        var list = Travelled(new AccountList([new ListedAccount(3, Account, [])], Account.Id) { Heights = heights });
        Assert.Equal((Account, Account.Id, heights), (Assert.Single(list.Accounts).Account, list.Next, list.Heights));

        var found = new TransactionView(Posted, Place, Resolved, Place, Id, Pairs, null, Seen);
        var transactions = Travelled(new TransactionList([found], new ChainPlace(Noon, 1, 2)) { Heights = heights });
        Assert.Equal(
            (found, new ChainPlace(Noon, 1, 2), heights),
            (Assert.Single(transactions.Transactions), transactions.Next, transactions.Heights));

        var happened = new LedgerEvent(Place, Resolved, null, null);
        var events = Travelled(new EventPage([1, 2], [happened], [3, ulong.MaxValue]));
        Assert.Equal((happened, 2ul, ulong.MaxValue), (Assert.Single(events.Events), events.From[1], events.Next[1]));
        var ofShard = Travelled(new ShardEvents([happened], 7, new ChainPlace(Noon, 1, 6)));
        Assert.Equal((happened, 7ul, 6ul), (Assert.Single(ofShard.Events), ofShard.Next, ofShard.Last!.Value.Index));

        var sums = Travelled(new ShardSums(7, [new AccountSum("", Account.Asset, 1, 2, 3)]));
        Assert.Equal((7ul, 3), (sums.Size, Assert.Single(sums.Sums).Credits));
        Assert.Equal(new ShardSize(7, 2), Travelled(new ShardSize(7, 2)));

        var erasure = Travelled(new MetadataErasure(7, [1, 3]));
        Assert.Equal((7, 1, 3), (erasure.Entries, erasure.MissingAcceptors[0], erasure.MissingAcceptors[1]));

        var head = new ShardHead(Seen, 5, Hash, Hash256.Zero, Noon, 9);
        Assert.Equal([head], Travelled(new LedgerView(new LedgerInfo(LedgerName.Parse("l"), 1, Noon), [head])).Heads);

        IReadOnlyList<CommandResult> results =
            [new CommandResult.Done(Place, true), new CommandResult.Refused(new(RefusalCode.Overflow, "x"))];
        Assert.Equal(results, Travelled(results));
    }

    [Fact]
    public void The_limits_of_an_account_come_out_as_they_went_in()
    {
        DebitLimitUsage[] usages = [new(LimitPeriod.Day, new(7), new(3), Noon)];
        Assert.Equal(usages, Travelled(new AccountView(Account, Noon, null, null, Seen) { DebitLimits = usages }).DebitLimits);
        Assert.Equal(usages, Travelled(new ListedAccount(0, Account, []) { DebitLimits = usages }).DebitLimits);
    }

    [Fact]
    public void A_page_of_the_journal_comes_out_as_it_went_in()
    {
        var entry = new JournalEntry(new ChainPlace(Noon, 1, 2), Id, Hold.Transfers, Agreement.Assets, default, Metadata: null);
        var page = Travelled(new JournalPage([entry], entry.Place, [7]));
        Assert.Equal((entry, entry.Place, 7UL), (Assert.Single(page.Entries), page.Next, Assert.Single(page.Heights)));
    }

    [Fact]
    public void Columns_travel_as_columns()
    {
        var plain = new SubmitTransaction(Id, [Transfer, Transfer], null, Metadata.None, Reference.Parse("ö"));
        SubmitTransaction[][] batches =
        [
            [plain, plain], [plain, plain with { EffectiveAt = Noon }], [plain, new(Id, [Transfer], new PendingTerms(3), Pairs, default)],
        ];
        foreach (var transactions in batches)
        {
            IReadOnlyList<Command> sent = BulkTransactions.ToBatch(transactions);
            var arrived = Assert.IsType<TransactionBatch>(Travelled(sent));
            Assert.Equal(BulkTransactions.Encode(transactions), BulkTransactions.Encode(arrived));
        }
    }

    [Fact]
    public void Steps_and_their_facts_travel_as_columns()
    {
        var (gold, euro) = (Asset.Parse("XAU/0"), Asset.Parse("EUR/2"));
        var dated = new SubmitTransaction(Id, [Transfer], null, Metadata.None, default) { EffectiveAt = new Timestamp(5) };
        IReadOnlyList<Command> steps = StepBatch.Commit(
            BulkTransactions.ToBatch([dated]), [new(2, 3, gold)], [new(7, Hash)], [new(new(8, Hash), Noon)]);
        Assert.Equal(steps, Assert.IsType<StepBatch>(Travelled(steps)));

        var facts = Travelled(new StepFacts([gold, default, euro, gold], [0, 4]));
        Assert.Equal([gold, default, euro, gold], facts.Assets);
        Assert.Equal([0, 4], facts.LastAborts);
    }

    [Fact]
    public void Results_travel_as_runs_of_entries()
    {
        var leaves = Hash.ToArray().Concat(Hash256.Zero.ToArray()).ToArray();
        IReadOnlyList<CommandResult> sent = CommandResults.Of(
        [
            new ResultRun(Place, leaves, null), new ResultRun(default, default, new CommandResult.Done(Place, true)),
            new ResultRun(Place with { Height = 8, Index = 3 }, leaves, null),
        ]);
        var arrived = Assert.IsType<CommandResults>(Travelled(sent));
        Assert.Equal(3, arrived.ToRuns().Count);
        Assert.Equal(
            [
                new CommandResult.Done(Place, false) { Leaf = Hash },
                new CommandResult.Done(Place with { Index = Place.Index + 1 }, false),
                new CommandResult.Done(Place, true),
                new CommandResult.Done(Place with { Height = 8, Index = 3 }, false) { Leaf = Hash },
                new CommandResult.Done(Place with { Height = 8, Index = 4 }, false),
            ],
            arrived);
    }

    [Fact]
    public void Salts_come_out_as_they_went_in()
    {
        byte[] salt = [.. Enumerable.Range(0, 32).Select(i => (byte)i)];
        Assert.Equal(salt, Travelled(new AccountView(Account, Noon, Pairs, salt, Seen)).MetadataSalt!.Value.ToArray());
        Assert.Equal(
            salt, Travelled(new TransactionView(Posted, Place, null, null, null, Pairs, salt, Seen)).MetadataSalt!.Value.ToArray());
    }

    [Fact]
    public void The_services_exceptions_keep_their_types_and_what_they_say()
    {
        var unavailable = Travelled<Exception>(new UnavailableException(UnavailableReason.NoQuorum, "None.", new IOException()));
        Assert.Equal(UnavailableReason.NoQuorum, Assert.IsType<UnavailableException>(unavailable).Reason);
        Assert.Equal("None.", unavailable.Message);
        Assert.Equal("So.", Assert.IsType<OutcomeUnknownException>(Travelled<Exception>(new OutcomeUnknownException("So."))).Message);
        Assert.Equal("l", Assert.IsType<LedgerNotFoundException>(Travelled<Exception>(new LedgerNotFoundException("l"))).Name);

        Assert.Equal("Wait.", Assert.IsType<NotYetException>(Travelled<Exception>(new NotYetException("Wait."))).Message);
        var lost = Travelled<Exception>(new HistoryLostException("Gone.") { After = [4] });
        Assert.Equal([4UL], Assert.IsType<HistoryLostException>(lost).After);

        var older = new UpgradeIncompleteException(6, ["silo 1"], maxFormat: 5);
        Assert.Equal(older.Message, Assert.IsType<UpgradeIncompleteException>(Travelled<Exception>(older)).Message);

        var failed = Travelled<CommandResult>(new CommandResult.Failed(new OutcomeUnknownException("So.")));
        Assert.IsType<OutcomeUnknownException>(Assert.IsType<CommandResult.Failed>(failed).Why);
    }

    [Fact]
    public void The_answers_about_legs_arrive_whole()
    {
        var legs = Travelled(new OpenLegs([Hold], [new HomeCursor(1, 2)], HasMore: true, Newest: 3));
        var changes = Travelled(new ReservationChanges([Id], Through: 4, HasMore: true, AffectsRead: false));
        var part = new HoldDecision(HoldOutcome.Committed, Prepared, Hold.Transfers);

        Assert.Equal(
            (Hold, new HomeCursor(1, 2), true, (ulong?)3),
            (legs.Holds.Single(), legs.Cursors.Single(), legs.HasMore, legs.Newest));
        Assert.Equal((Id, 4UL, true, false), (changes.Ids.Single(), changes.Through, changes.HasMore, changes.AffectsRead));
        Assert.Equal([part], Travelled(part with { LaterParts = [part] }).LaterParts);
    }

    [Fact]
    public void Every_type_that_travels_is_among_the_samples()
    {
        var travelling = typeof(ILedgerGrain).Assembly.GetTypes()
            .Where(t => t.IsDefined(typeof(RegisterConverterAttribute), inherit: false))
            .SelectMany(t => t.GetInterfaces().Where(i => i.Name == typeof(IConverter<,>).Name))
            .Select(converter => converter.GetGenericArguments()[0])
            .Select(t => t.IsGenericType ? t.GetGenericTypeDefinition() : t);
        Type[] elsewhere =
        [
            typeof(SubmitTransaction), typeof(TransactionBatch), typeof(CommandResults), typeof(ResultRun),
            typeof(StepBatch), typeof(ShardSize), typeof(CommandResult.Previewed),
            typeof(StatementPage), typeof(LedgerView), typeof(CommandResult.Failed), typeof(AccountList),
            typeof(Past), typeof(PastAccounts), typeof(ShardSums), typeof(TransactionList), typeof(EventPage), typeof(ShardEvents),
            typeof(UnavailableException), typeof(OutcomeUnknownException), typeof(LedgerNotFoundException), typeof(RefusedException),
            typeof(NotYetException), typeof(HistoryLostException), typeof(MetadataErasure), typeof(JournalPage), typeof(BalanceHistory),
            typeof(Client.Written<>), typeof(UpgradeIncompleteException), typeof(GrantList), typeof(OpenLegs),
            typeof(ReservationChanges), typeof(SettlePending), typeof(CorrectTransaction),
        ];

        var sampled = ((IEnumerable<object[]>)Samples).Select(s => s[0].GetType()).ToHashSet();
        Assert.Empty(travelling.Where(t => !sampled.Contains(t)).Except(elsewhere));
    }

    private static T Travelled<T>(T value)
        where T : notnull => Serializer.Deserialize<T>(Serializer.SerializeToArray(value))!;
}
