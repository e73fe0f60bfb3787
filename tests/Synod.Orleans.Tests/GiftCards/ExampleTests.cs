using GiftCards;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans.Tests.Cards;

public interface IWelcome : ISynodSubscriber;

public sealed class WelcomeGrain(LedgerClient books) : Grain, IWelcome
{
    public async Task OnEventAsync(LedgerEvent happened)
    {
        var card = AccountId.Parse(this.GetPrimaryKeyString());
        var gift = new Transfer(Books.Gifts, card, Books.Euro.ToAmount(1.00m));
        try
        {
            await books.SubmitAsync(new(TransactionId.Parse($"welcome-{card}"), gift));
        }
        catch (SynodProblemException e) when (e.Problem.Code is ProblemCodes.AccountFrozen or ProblemCodes.AccountClosed)
        {
            // Such a card gets no gift. An exception would hold up the events of all cards.
        }
    }
}

/// <summary>What docs/guides/orleans.md adds to samples/gift-cards: the subscriber above, and this test.</summary>
[Trait("Tier", "Thorough")]
public class CardTests
{
    [Fact]
    public async Task A_repeated_load_counts_once_and_a_card_cannot_be_overdrawn()
    {
        await using var cluster = new TestClusterBuilder(initialSilosCount: 2)
            .AddSynodLedger().AddSiloBuilderConfigurator<CardSilo>().Build();
        await cluster.DeployAsync();
        var card = cluster.GrainFactory.GetGrain<ICard>(1);

        await card.LoadAsync(payment: 1, 25.00m);
        await card.LoadAsync(payment: 1, 25.00m);
        await cluster.WaitForSynodEventsAsync();
        await card.SpendAsync(order: 1, 10.00m);
        var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => card.SpendAsync(order: 2, 99.00m));

        Assert.Equal(ProblemCodes.InsufficientFunds, refusal.Problem.Code);
        Assert.Equal(16.00m, await card.ReadBalanceAsync());
    }

    private sealed class CardSilo : ISiloConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder)
        {
            siloBuilder.Services.DeclareSynodLedger(Books.Declaration);
            siloBuilder.AddMemoryGrainStorageAsDefault();
            siloBuilder.AddSynodSubscription<IWelcome>(
                Books.Name, new() { Query = new() { Prefix = "cards:", Types = [EventType.AccountOpened] } });
        }
    }
}
