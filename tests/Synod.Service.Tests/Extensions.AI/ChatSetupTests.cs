using Microsoft.Extensions.AI;
using Synod.Ledger;
using static Synod.Extensions.AI.Tests.ChatBooks;

namespace Synod.Extensions.AI.Tests;

/// <summary>A mistake of the application is refused before the model is called, with a message that names the way on.</summary>
public class ChatSetupTests
{
    [Fact]
    public async Task A_pipeline_that_would_bill_wrongly_is_refused()
    {
        await using var books = await OpenAsync();
        var budget = new ChatBudget(NewPrices());

        AssertRefused(
            () => books.Model.AsBuilder().UseSynodBudget(budget, books.Books).UseFunctionInvocation().Build(),
            "Write UseFunctionInvocation().UseSynodBudget(budget)");
        AssertRefused(
            () => books.Model.AsBuilder().UseSynodBudget(budget, books.Books).UseSynodBudget(budget, books.Books).Build(), "only once");
        AssertRefused(() => books.Model.AsBuilder().UseSynodBudget(budget).Build(), "no ISynodClient");
        AssertRefused(() => books.Model.PaidBy(Payer), "has no budget");
        AssertRefused(() => books.Chat.PaidBy(Payer), "already has a payer");
    }

    [Fact]
    public async Task A_call_that_cannot_be_billed_does_not_reach_the_model()
    {
        await using var books = await OpenAsync();
#pragma warning disable MEAI001
        var inBackground = new ChatOptions { AllowBackgroundResponses = true };
#pragma warning restore MEAI001
        var unknown = new ChatOptions { ModelId = "huge" };
        var unbounded = new ChatOptions { MaxOutputTokens = -1 };

        var unpaid = await Assert.ThrowsAsync<InvalidOperationException>(() => books.Unpaid.GetResponseAsync("Hello"));
        await Assert.ThrowsAsync<InvalidOperationException>(() => books.Unpaid.GetStreamingResponseAsync("Hello").ToChatResponseAsync());
        await Assert.ThrowsAsync<KeyNotFoundException>(() => books.Chat.GetResponseAsync("Hello", unknown));
        await Assert.ThrowsAsync<ArgumentException>(() => books.Chat.GetResponseAsync("Hello", unbounded));
        await Assert.ThrowsAsync<NotSupportedException>(() => books.Chat.GetResponseAsync("Hello", inBackground));

        Assert.Contains("PaidBy", unpaid.Message, StringComparison.Ordinal);
        Assert.Empty(books.Model.Calls);
        Assert.Equal((0, 0), await books.ReadAsync());
    }

    [Fact]
    public async Task Prices_in_another_asset_than_the_accounts_are_refused_and_reserve_nothing()
    {
        await using var books = await OpenAsync();
        var payer = new ChatPayer(Name, Credits, Sales) { Prices = new ChatPriceList(Asset.Parse("USD/2")) { ["small"] = new(1, 2) } };

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => books.Unpaid.PaidBy(payer).GetResponseAsync("Hello"));

        Assert.Contains("prices in USD/6", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(books.Model.Calls);
        Assert.Equal((0, 0), await books.ReadAsync());
    }

    [Fact]
    public void Bad_payers_prices_and_options_are_refused()
    {
        var prices = NewPrices();

        Assert.Throws<ArgumentException>(() => new ChatPayer(Name, Credits));
        Assert.Throws<ArgumentException>(() => new ChatPayer(Name, Credits, Team, Credits));
        Assert.Throws<ArgumentException>(() => new ChatPriceList(default));
        Assert.Throws<ArgumentException>(() => prices["small"] = new(1, 2) { CachedInputPerMillion = -1 });
        Assert.Throws<ArgumentException>(() => prices["two\nlines"] = new(1, 2));
        Assert.Throws<ArgumentException>(() => prices[new string('m', 161)] = new(1, 2));
        Assert.Throws<ArgumentOutOfRangeException>(() => new ChatBudget(prices) { DefaultMaxOutputTokens = 0 });
        Assert.Throws<ArgumentOutOfRangeException>(() => new ChatBudget(prices) { ReservationTimeout = TimeSpan.Zero });
    }

    private static void AssertRefused(Func<object> setUp, string advice) =>
        Assert.Contains(advice, Assert.Throws<InvalidOperationException>(setUp).Message, StringComparison.Ordinal);
}
