using static Synod.Ledger.LedgerState;

namespace Synod.Ledger.Tests;

/// <summary>The steps of a deletion in the directory and in a shard: their bytes, their rules, and the auditor's own rules.</summary>
public class DeletionTests
{
    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly Transfer One = Make.Move("world", "a", 1);

    [Fact]
    public void The_entries_are_the_golden_bytes_and_have_no_others()
    {
        Check("seal", new LedgerStateChanged(Make.At(2), Bank, Sealed, 1) { By = new AuthorId(9), PurgeAfter = Make.At(60) });
        Check("shardEnds", new ShardStateChanged(Make.At(2), Ending, 2));
        Check("tombstone", new LedgerStateChanged(Make.At(2), Bank, Deleted, 3) { Ends = EndsOf(Bank, 2) });

        static void Check(string name, Entry entry)
        {
            var bytes = Golden.Json("deletion.json").Hex(name);
            Assert.Equal(bytes, EntryCodec.Encode(entry));
            Assert.Equal(entry, EntryCodec.Decode(bytes));
            foreach (var changed in bytes.Select((_, at) => bytes.Select((one, i) => i == at ? (byte)(one ^ 3) : one).ToArray()))
            {
                var failure = Record.Exception(() => Assert.Equal(changed, EntryCodec.Encode(EntryCodec.Decode(changed))));
                Assert.True(failure is null or FormatException, failure?.Message);
            }
        }
    }

    [Fact]
    public void The_largest_tombstone_fits_a_bundle()
    {
        var name = LedgerName.Parse(new string('n', 63));
        var ends = EndsOf(name, ShardKey.MaxShards, number => $"{number % 32}".PadLeft(255 - 63 - 5, 'p'));
        var tombstone = new LedgerStateChanged(Make.At(2), name, Deleted, 3) { Ends = ends };

        Assert.InRange(EntryCodec.Encode(tombstone).Length, 0, ushort.MaxValue);
        Assert.Equal(tombstone, EntryCodec.Decode(EntryCodec.Encode(tombstone)));
    }

    [Fact]
    public void The_directory_orders_undo_and_purge_and_keeps_the_grace_period()
    {
        var list = new TestShard(ShardKey.Directory).Have(new CreateLedger(Bank, 2));
        Assert.Equal(RefusalCode.LedgerConflict, list.Refusal(Step(Ending, 1)));
        Assert.Equal(RefusalCode.LedgerConflict, list.Refusal(Step(Sealed, 1) with { Name = LedgerName.Directory }));
        list.Have(Step(Sealed, 1), Step(Open, 2)).Next(10).Have(Step(Sealed, 3) with { Grace = TimeSpan.FromSeconds(5) });

        Assert.Equal(RefusalCode.Undecided, list.Refusal(Step(Ending, 2)));
        Assert.IsType<Outcome.Repeated>(list.Do(Step(Sealed, 3)));
        Assert.Equal(RefusalCode.GracePeriod, list.Next(14).Refusal(Step(Ending, 4)));
        list.Next(15).Have(Step(Ending, 4));
        Assert.Equal(RefusalCode.LedgerConflict, list.Refusal(Step(Open, 5)));
        Assert.Equal(RefusalCode.LedgerConflict, list.Refusal(Step(Deleted, 5) with { Ends = EndsOf(Bank, 1) }));
        list.Have(Step(Deleted, 5) with { Ends = EndsOf(Bank, 2) }, Step(Purged, 6)).Commit();

        Assert.Equal(RefusalCode.LedgerConflict, list.Refusal(new CreateLedger(Bank, 2)));
        var deletion = SnapshotCodec.Decode(SnapshotCodec.Encode(list.State)).DeletionOf(Bank);
        Assert.Equal(new(Bank, Purged, 6) { Position = 7, At = Make.At(10), PurgeAfter = Make.At(15), Ends = EndsOf(Bank, 2) }, deletion);
        Assert.Equal(deletion, LedgerDeletion.Decode(deletion.Encode()));
        Audit(list);
    }

    [Fact]
    public void A_sealed_ledger_is_not_created_again_until_it_is_undeleted()
    {
        var list = new TestShard(ShardKey.Directory).Have(new CreateLedger(Bank, 2), Step(Sealed, 1));

        Assert.Equal(RefusalCode.LedgerSealed, list.Refusal(new CreateLedger(Bank, 2)));
        Assert.IsType<Outcome.Repeated>(list.Have(Step(Open, 2)).Do(new CreateLedger(Bank, 2)));
    }

    [Fact]
    public void A_consortium_ledger_is_not_sealed() => Assert.Equal(
        RefusalCode.LedgerConflict,
        new TestShard(ShardKey.Directory).Have(new CreateLedger(Bank, 1) { Members = Proofs.Hash256.Of("x"u8) }).Refusal(Step(Sealed, 1)));

    [Fact]
    public void A_sealed_shard_completes_its_work_and_takes_no_new_one()
    {
        var scheduled = Make.Reserve("later", null, One) with { Pending = new PendingTerms(null) { PostAt = Make.At(20) } };
        var shard = Opened().Have(scheduled, new ChangeShardState(Sealed, 1)).Next(2);
        Command[] refused =
        [
            Make.Post("new", One), Make.Reserve("new", 5, One), Make.Open("b"), Make.Change("a", status: AccountStatus.Frozen),
            Make.Reverse("back", "paid"), Make.PostIt("held"), Make.VoidIt("held"), Make.PostIt("later"),
        ];

        Assert.All(refused, command => Assert.Equal(RefusalCode.LedgerSealed, shard.Refusal(command)));
        Assert.IsType<Outcome.Repeated>(shard.Do(Make.Post("paid", One)));
        shard.Have(new ChangeSetting("note", "text", null), new StateBalance(Make.Account("a"))).Next(30).Commit();
        Assert.Equal((0, new Amount(2)), (shard.State.PendingIds.Count, shard.Totals("a").CreditsPosted));
        Assert.Equal(new ShardStage(Sealed, 1), SnapshotCodec.Decode(SnapshotCodec.Encode(shard.State)).Stage);
        Audit(shard);
    }

    [Fact]
    public void Neither_a_late_seal_nor_a_setting_overrides_an_undo()
    {
        var shard = Opened().Have(new ChangeShardState(Open, 2));

        Assert.IsType<Outcome.Repeated>(shard.Do(new ChangeShardState(Sealed, 1)));
        Assert.Throws<ArgumentException>(() => shard.Do(new ChangeSetting("stage", "1 3", null)));
        shard.Have(Make.Post("new", One));
    }

    [Fact]
    public void Nothing_follows_the_end_of_a_shard()
    {
        var shard = Opened().Have(new ChangeShardState(Ending, 2)).Next(30);

        Assert.Equal(RefusalCode.LedgerSealed, shard.Refusal(new ChangeShardState(Open, 3)));
        Assert.Equal(RefusalCode.LedgerSealed, shard.Refusal(Make.VoidIt("held")));
        Assert.True(shard.Draft.IsEmpty);
        Assert.Null(shard.State.NextExpiry);
        shard.Draft.PassTime();
        Assert.Throws<InvalidOperationException>(shard.Draft.Seal);
    }

    [Theory]
    [InlineData(Sealed, "is sealed")]
    [InlineData(Ending, "has ended")]
    public void A_replica_refuses_the_payment_of_a_leader_that_ignores_the_step(LedgerState state, string reason)
    {
        var shard = Opened().Have(new ChangeShardState(state, 1)).Next(2);
        shard.State.Stage = default;
        shard.Drop(3);

        var refusal = Assert.Throws<BlockRefusedException>(shard.Have(Make.Post("new", One)).Commit);

        Assert.Contains(reason, refusal.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_auditor_has_rules_of_its_own()
    {
        var (time, seal) = (Make.At(1), new LedgerStateChanged(Make.At(1), Bank, Sealed, 1) { PurgeAfter = Make.At(2) });

        AssertFault(new ShardStateChanged(time, Sealed, 1), new AccountOpened(time, Make.Account("a"), Make.Usd, default, default, null));
        AssertFault(new ShardStateChanged(time, Ending, 1), new TimePassed(time));
        AssertFault(new ShardStateChanged(time, Open, 2), new ShardStateChanged(time, Sealed, 1));
        AssertFault(seal, new LedgerStateChanged(time, Bank, Ending, 2));
        AssertFault(seal, new LedgerStateChanged(time, Bank, Purged, 2));

        static void AssertFault(Entry valid, Entry wrong)
        {
            var books = new AuditBooks(new RememberedTransactions());
            Assert.Null(books.Add(valid, default, default));
            Assert.NotNull(books.Add(wrong, default, default));
        }
    }

    private static ChangeLedgerState Step(LedgerState state, int step) => new(Bank, state, step);

    private static TestShard Opened() => new TestShard().Have(
        Make.Open("world") with { Overdraft = Overdraft.Unlimited }, Make.Open("a"), Make.Post("paid", One), Make.Reserve("held", 10, One));

    private static void Audit(TestShard shard)
    {
        var auditor = new ChainAuditor(shard.State.Key, null);
        shard.Blocks.ForEach(block => auditor.Add(block));
        Assert.Equal(shard.State.HeadHash, auditor.Finish().HeadHash);
    }

    private static ValueList<ShardEnd> EndsOf(LedgerName name, int shards, Func<int, string>? prefixOf = null) =>
        new([.. Enumerable.Range(0, shards).Select(number => new ShardEnd(
            $"{prefixOf?.Invoke(number) ?? "p"}/{name}/{number}",
            new(new(name, number), 3, default, 5, default, default, Make.At(1), 7)))]);
}
