using Microsoft.Extensions.AI;
using Synod.Extensions.AI;

namespace Assistant;

public sealed record Prompt(string Text);

public static class Chats
{
    // A chat with the fake model costs 0.50, so that a few of them reach the caps.
    private static readonly ChatPriceList Prices = new(Books.Usd) { ["fake"] = new(InputPerMillion: 0m, OutputPerMillion: 1_000m) };

    public static readonly ChatBudget Budget = new(Prices) { DefaultMaxOutputTokens = 500 };

    /// <summary>A refusal for funds or a cap comes before the first text, so it becomes problem details.</summary>
    public static async Task StreamAsync(
        Prompt prompt, Caller caller, IChatClient chat, TopUps topUps, HttpResponse response, CancellationToken stop)
    {
        await topUps.BuyIfLowAsync(caller, stop);
        response.ContentType = "text/plain; charset=utf-8";
        var payer = new ChatPayer(caller.Ledger.Name, Books.Credits, Books.Team, Books.UserOf(caller.User), Books.Usage);
        await foreach (var update in chat.PaidBy(payer).GetStreamingResponseAsync(prompt.Text, cancellationToken: stop))
        {
            await response.WriteAsync(update.Text, stop);
        }
    }
}
