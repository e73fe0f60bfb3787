using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Extensions.AI.Tests;

/// <summary>The code of docs/guides/chat-budget.md.</summary>
public class ExampleTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_chat_is_billed_as_the_guide_says(int shards)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddSingleton<TimeProvider>(new FakeTimeProvider()).AddSynodTestLedger();
        using var model = new FakeModel();

        var acme = LedgerName.Parse("acme");
        var usd = Asset.Parse("USD/6");
        var books = new LedgerDeclaration(acme)
        {
            Chart =
            [
                new("bank") { Asset = usd, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
                new("credits") { Asset = usd },
                new("users:*") { Asset = usd, Overdraft = Overdraft.Unlimited, DebitLimits = [new(LimitPeriod.Day, usd.ToAmount(2.00m))] },
                new("usage") { Asset = usd },
            ],
        };
        books = books with { Shards = shards };

        builder.Services.DeclareSynodLedger(books);
        var prices = new ChatPriceList(usd) { ["small"] = new(InputPerMillion: 0.50m, OutputPerMillion: 2.00m) };
        builder.Services.AddChatClient(model).UseFunctionInvocation().UseSynodBudget(new ChatBudget(prices));
        builder.Services.AddHealthChecks().AddSynodBudget();

        using var host = builder.Build();
        await host.StartAsync();
        var chat = host.Services.GetRequiredService<IChatClient>();
        var ledger = host.Services.GetRequiredService<ISynodClient>();

        var credits = AccountId.Parse("credits");
        var pack = new Transfer(AccountId.Parse("bank"), credits, usd.ToAmount(10.00m));
        await ledger.SubmitAsync(acme, new SubmitTransaction(TransactionId.Parse("pack-1"), pack));

        var payer = new ChatPayer(acme, credits, AccountId.Parse("users:7"), AccountId.Parse("usage"));
        var charges = new List<ChatCharge>();
        var response = await chat.PaidBy(payer, charges.Add).GetResponseAsync("Hello");

        if (charges[0].Id is { } id)
        {
            var transaction = await ledger.ReadTransactionAsync(acme, id);
            Console.WriteLine($"{charges[0].Price} USD for {transaction.Reference}");
        }

        var recorded = await ledger.ReadTransactionAsync(acme, Assert.NotNull(charges[0].Id));
        Assert.Equal(("Hi there", 0.000045m, "small in=10 cached=0 out=20"), (response.Text, charges[0].Price, recorded.Reference));
        await host.StopAsync();
    }
}
