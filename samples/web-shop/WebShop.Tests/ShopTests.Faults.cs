using Microsoft.EntityFrameworkCore;
using Synod.Client;
using Xunit;

namespace WebShop.Tests;

public sealed partial class ShopTests
{
    /// <summary>One instance plays a story, once for each of its steps. At that step it stalls, and a second instance acts.</summary>
    /// <param name="meanwhile">The second instance's actions. After "kill", it also plays the rest of the story.</param>
    /// <param name="endings">The order's final statuses, over all runs.</param>
    [Theory, Trait("Tier", "Long")]
    [InlineData("top-up place work ship work", "kill", "Paid")]
    [InlineData("top-up place work ship work refund work", "kill", "Refunded")]
    [InlineData("top-up place work cancel work", "kill", "Cancelled")]
    [InlineData("top-up place work ship work refund work", "work", "Refunded")]
    [InlineData("top-up place work ship work", "cancel work", "Cancelled Paid")]
    [InlineData("top-up place work ship work", "place work", "Paid")]
    public async Task At_whichever_step_an_instance_dies_or_stalls_an_order_is_paid_once_or_not_at_all(
        string story, string meanwhile, string endings)
    {
        await using var other = new Instance(_ledger, Database, _time);
        await _shop.WorkAsync();
        var seen = new SortedSet<string>(StringComparer.Ordinal);
        for (var (step, isReached) = (1, true); isReached; step++)
        {
            var (order, customer) = (Guid.NewGuid(), step);
            (isReached, var paidIn) = await PlayAsync(other, order, customer, story, step, meanwhile);

            var status = await other.ReadAsync($"/orders/{order}", "status");
            var wallet = await _ledger.Client.FindAccountAsync(Books.Name, Books.WalletOf(customer));
            var left = paidIn - (status == "Paid" ? 25.00m : 0);
            Assert.Equal((step, left), (step, Books.Euro.ToDecimal(wallet?.Balance ?? 0)));
            Assert.Equal((step, left), (step, Books.Euro.ToDecimal(wallet?.Available ?? 0)));
            seen.Add(status);
        }

        var orders = await other.QueryAsync(db => db.Orders.ToListAsync());
        var sales = await _ledger.Client.FindAccountAsync(Books.Name, Books.Sales);
        Assert.InRange(orders.Count, 10, 400);
        Assert.Equal(endings, string.Join(' ', seen));
        Assert.Equal(Books.Euro.ToDecimal(sales?.Balance ?? 0), orders.Sum(order => order.Charged));
    }

    private async Task<(bool IsReached, decimal PaidIn)> PlayAsync(
        Instance other, Guid order, int customer, string story, int step, string meanwhile)
    {
        var (steps, paidIn, isDead) = (0, 0m, false);
        _shop.BetweenSteps = async () =>
        {
            foreach (var action in ++steps == step ? meanwhile.Split(' ') : [])
            {
                await ActAsync(other, action);
            }

            if (isDead)
            {
                throw new IOException("The instance was killed.");
            }
        };
        foreach (var action in story.Split(' '))
        {
            var failure = isDead ? null : await Record.ExceptionAsync(() => ActAsync(_shop, action));
            if (isDead)
            {
                await ActAsync(other, action);
            }
            else
            {
                Assert.Null(failure);
            }
        }

        return (steps >= step, paidIn);

        async Task ActAsync(Instance shop, string action)
        {
            switch (action)
            {
                case "kill":
                    isDead = true;
                    break;
                case "work":
                    await shop.WorkAsync();
                    break;
                case "top-up":
                    // Enough for the order to be paid twice.
                    await shop.TopUpAsync(customer, "60.00");
                    paidIn += 60.00m;
                    break;
                default:
                    Assert.InRange((int)(await shop.RequestAsync(action, order, customer)).StatusCode, 200, 499);
                    break;
            }
        }
    }
}
