using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>The auditor accepts a settlement only if it replaces its reservation, or follows its expiry.</summary>
public sealed class ForgedSettlementTests
{
    private static readonly Timestamp Now = Make.At(20);
    private static readonly TransactionId Job = Make.Id("job");

    private static readonly TransactionPosted Settlement =
        new(Now, StepIds.ForSettlement(Job), new TransferList([Make.Move("ada", "sales", 15)]), default, null, null);

    [Fact]
    public void It_may_replace_the_reservation_or_follow_its_expiry()
    {
        Assert.Null(FaultOf(timeout: null, new PendingVoided(Now, Job) { ReplacedBy = Settlement.Id }, Settlement));
        Assert.Null(FaultOf(timeout: 5, Settlement));
    }

    [Fact]
    public void It_never_charges_a_reservation_that_is_open_voided_posted_or_replaced_by_another()
    {
        var bill = Settlement with { Id = Make.Id("bill") };

        AssertRefused(Settlement);
        AssertRefused(new PendingVoided(Now, Job), Settlement);
        AssertRefused(new PendingPosted(Now, Job, new TransferList([Make.Move("ada", "sales", 10)])), Settlement);
        AssertRefused(new PendingVoided(Now, Job) { ReplacedBy = bill.Id }, bill, Settlement);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_client_of_version_2_may_have_used_its_id_for_any_payment(bool usesScratch)
    {
        var shard = Open();
        shard.MaxFormat = 12;
        shard.Next(3).Have(TopUp("in", 100), Give("plan", 10, until: 100), Hold("job", 10), Pay("paid", 1));
        shard.Have(Pay("synod:settlement:job", 15), Pay("synod:settlement:paid", 1));

        shard.MaxFormat = StoreFormats.Newest;
        Assert.Equal(StoreFeature.Estimates, shard.Next(4).Have(Give("next", 10, until: 100), Make.PostIt("job")).Draft.Feature);

        shard.Audit(usesScratch ? () => new MemoryStream() : null);
    }

    private static void AssertRefused(params Entry[] forged) =>
        Assert.Contains("It settles 'job'", FaultOf(timeout: null, forged), StringComparison.Ordinal);

    private static string? FaultOf(long? timeout, params Entry[] forged)
    {
        // Bob's grant and reservation start the rules of format 13.
        var shard = Open().Have(Give("plan", 1, until: 100, to: "bob"), Make.Reserve("other", null, Make.Move("bob", "sales", 1)));
        shard.Have(TopUp("in", 100), Hold("job", 10, timeout)).Next(10).Commit();

        var sorted = new SortedTransactions(() => new MemoryStream());
        var fault = shard.AuditFaultOf(forged);
        Assert.Equal(fault, shard.AuditFaultOf(forged, new AuditBooks(sorted)) ?? sorted.FindFault()?.Reason);
        return fault;
    }
}
