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
        await client.OpenAccountAsync(Samples.Bank, new OpenAccount(change.Id, Asset.Parse("EUR/2")), default);

        // The change without a revision is refused, and the revision is read. Then the result of the change with it is lost.
        host.Faults.Enqueue(null);
        host.Faults.Enqueue(null);
        host.Faults.Enqueue(new SynodOutcomeUnknownException("The result was lost."));
        ledgers.Answer = new CommandResult.Refused(new Refusal(RefusalCode.AccountChanged, "The metadata was erased."));

        var refused = await Assert.ThrowsAsync<SynodProblemException>(() => client.ChangeAccountAsync(Samples.Bank, change, default));

        Assert.Equal(ProblemCodes.AccountChanged, refused.Problem.Code);
        Assert.Single(ledgers.Commands.OfType<ChangeAccount>(), sent => sent.Revision is not null);
    }

    [Theory]
    [InlineData("correction")]
    [InlineData("grant")]
    [InlineData("account")]
    [InlineData("metadata")]
    public async Task A_change_that_a_repeat_could_undo_is_not_repeated_after_an_unknown_outcome(string kind)
    {
        await using var ledgers = new WatchedLedgers();
        var host = new FailingHost(ledgers);
        var client = EmbeddedClient.Create(host, new SynodClientOptions { Jitter = () => 0 }, new GatewayOptions());
        var id = TransactionId.Parse("job");
        var correction = new CorrectTransaction(id, [new Transfer(AccountId.Parse("ada"), AccountId.Parse("sales"), new Amount(5))]);
        var extension = new ChangeGrant(id, Timestamp.From(DateTimeOffset.UtcNow.AddDays(1)));
        var unfreezing = new ChangeAccount(AccountId.Parse("ada")) { Status = AccountStatus.Open };
        host.Faults.Enqueue(new SynodOutcomeUnknownException("The result was lost."));

        await Assert.ThrowsAsync<SynodOutcomeUnknownException>(ChangeAsync);

        Task ChangeAsync() => kind switch
        {
            "correction" => client.CorrectAsync(Samples.Bank, correction, preview: false, default),
            "grant" => client.ChangeGrantAsync(Samples.Bank, extension, default),
            "account" => client.ChangeAccountAsync(Samples.Bank, unfreezing, default),
            _ => (Task)client.ChangeMetadataAsync(Samples.Bank, new ChangeMetadata(id, Metadata.Of(("state", "sent"))), default),
        };
    }

    private sealed class FailingHost(ILedgerService ledgers) : ILedgerHost
    {
        public ILedgerService Ledgers => ledgers;

        /// <summary>The failures of the next attempts; null for one that reaches the ledgers.</summary>
        public Queue<Exception?> Faults { get; } = new();

        public ValueTask<ILedgerService> OpenedAsync(CancellationToken cancellationToken) =>
            Faults.TryDequeue(out var fault) && fault is not null ? throw fault : ValueTask.FromResult(ledgers);
    }
}
