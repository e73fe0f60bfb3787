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

    private static void AssertRefused(params Entry[] forged) =>
        Assert.Contains("It settles 'job'", FaultOf(timeout: null, forged), StringComparison.Ordinal);

    private static string? FaultOf(long? timeout, params Entry[] forged)
    {
        var shard = Open().Have(TopUp("in", 100), Hold("job", 10, timeout)).Next(10);
        shard.Commit();
        return shard.AuditFaultOf(forged);
    }
}
