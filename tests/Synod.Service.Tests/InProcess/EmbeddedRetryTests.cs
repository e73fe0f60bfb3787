using Synod.Client;
using Synod.Client.Tests;
using Synod.Engine.Hosts;
using Synod.Gateway;
using Synod.Gateway.Tests;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Embedded.Tests;

/// <summary>The retries of an embedded ledger's client.</summary>
public class EmbeddedRetryTests
{
    [Fact]
    public async Task A_change_that_may_have_been_applied_before_an_erasure_is_not_sent_with_the_new_revision()
    {
        await using var ledgers = new WatchedLedgers();
        var host = new FailingHost(ledgers);
        var client = EmbeddedClient.Create(host, new SynodClientOptions { Jitter = () => 0 }, new GatewayOptions());
        await client.CreateLedgerAsync(Samples.Bank, shards: 1, default);
        var change = new ChangeAccount(AccountId.Parse("ada"), null) { Metadata = Metadata.Of(("name", "Ada")) };
        host.Faults.Enqueue(new SynodOutcomeUnknownException("The result was lost."));
        ledgers.Answer = new CommandResult.Refused(new Refusal(RefusalCode.AccountChanged, "The metadata was erased."));

        var refused = await Assert.ThrowsAsync<SynodProblemException>(() => client.ChangeAccountAsync(Samples.Bank, change, default));

        Assert.Equal(ProblemCodes.AccountChanged, refused.Problem.Code);
        Assert.Null(Assert.Single(ledgers.Commands.OfType<ChangeAccount>()).Revision);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_change_that_a_repeat_could_undo_is_not_repeated_after_an_unknown_outcome(bool isCorrection)
    {
        await using var ledgers = new WatchedLedgers();
        var host = new FailingHost(ledgers);
        var client = EmbeddedClient.Create(host, new SynodClientOptions { Jitter = () => 0 }, new GatewayOptions());
        var id = TransactionId.Parse("job");
        var correction = new CorrectTransaction(id, [new Transfer(AccountId.Parse("ada"), AccountId.Parse("sales"), new Amount(5))]);
        host.Faults.Enqueue(new SynodOutcomeUnknownException("The result was lost."));

        await Assert.ThrowsAsync<SynodOutcomeUnknownException>(() => isCorrection
            ? client.CorrectAsync(Samples.Bank, correction, preview: false, default)
            : (Task)client.ChangeGrantAsync(Samples.Bank, new ChangeGrant(id, Timestamp.From(DateTimeOffset.UtcNow.AddDays(1))), default));
    }

    private sealed class FailingHost(ILedgerService ledgers) : ILedgerHost
    {
        public ILedgerService Ledgers => ledgers;

        /// <summary>The failures of the next attempts.</summary>
        public Queue<Exception> Faults { get; } = new();

        public ValueTask<ILedgerService> OpenedAsync(CancellationToken cancellationToken) =>
            Faults.TryDequeue(out var fault) ? throw fault : ValueTask.FromResult(ledgers);
    }
}
