using Orleans.TestingHost;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Orleans.Tests;

/// <summary>The retry of a pending transaction over <c>ILedgerGrain</c>, whose results do not show a status.</summary>
public sealed class ReleasedRetryTests
{
    [Fact]
    public async Task Only_a_retry_whose_money_is_still_reserved_is_done()
    {
        await using var cluster = new InProcessTestClusterBuilder(1).AddSynodLedger().Build();
        await cluster.DeployAsync();
        var ledger = Bank.Of(cluster.Client);
        await Bank.OpenAsync(ledger, shards: 4);
        var open = Bank.Pay("open") with { Pending = new PendingTerms(null) };
        var voided = open with { Id = TransactionId.Parse("voided") };
        await Bank.SubmitAsync(ledger, open, voided);
        await Bank.SubmitAsync(ledger, new VoidPending(voided.Id));

        Check(await ledger.SubmitAsync([open, voided], default));
        Check(await ledger.SubmitBatchAsync([open, voided], atomic: false, preview: false, default));

        static void Check(IReadOnlyList<CommandResult> results)
        {
            Assert.True(Assert.IsType<CommandResult.Done>(results[0]).IsRepeat);
            Assert.Equal(RefusalCode.AlreadyVoided, Assert.IsType<CommandResult.Refused>(results[1]).Why.Code);
        }
    }
}
