using Microsoft.EntityFrameworkCore;
using Synod.Ledger;
using Xunit;

namespace WebShop.Tests;

public sealed partial class ShopTests
{
    private static readonly string[] Requests = ["place", "ship", "cancel", "refund"];

    private static readonly Dictionary<OrderStatus, string> Stories = new()
    {
        [OrderStatus.Reserved] = "place work",
        [OrderStatus.Cancelled] = "place work cancel",
        [OrderStatus.Shipping] = "place work capture-and-keep ship",
        [OrderStatus.PartlyPaid] = "place work capture-part work",
        [OrderStatus.Paid] = "place work ship work",
        [OrderStatus.Refunding] = "place work capture-and-keep ship work refund",
        [OrderStatus.Refunded] = "place work ship work refund work",
    };

    [Theory]
    [InlineData("ship", "Paid 25.00")]
    [InlineData("cancel", "PartlyPaid 5.00")]
    public async Task A_deposit_does_not_pay_an_order_and_is_refunded_with_it(string request, string outcome)
    {
        await _shop.TopUpAsync(1, "30.00");
        await DoAsync("place");
        await _ledger.Client.CaptureAsync(Books.Name, new(TransactionId.Parse("deposit"), Payment, [Books.Euro.ToAmount(5)]));

        Assert.Equal("Reserved 5.00", await DoAsync());
        Assert.Equal(outcome, await DoAsync(request));
        Assert.Equal("Refunded 0.00", await DoAsync("refund"));
    }

    [Theory]
    [InlineData(true, "ship", "Paid 28.00")]
    [InlineData(true, "cancel", "Cancelled 0.00")]
    [InlineData(false, "ship", "Paid 28.00")]
    public async Task A_replaced_reservation_cancels_no_order(bool isPending, string request, string outcome)
    {
        await _shop.TopUpAsync(1, "30.00");
        await DoAsync("place");
        var first = await _ledger.Client.ReadTransactionAsync(Books.Name, Payment);
        var raised = first.Transfers[0] with { Amount = Books.Euro.ToAmount(28) };
        await _ledger.Client.SubmitAsync(Books.Name, new(TransactionId.Parse("raised"), raised)
        {
            Replaces = Payment,
            IfRemaining = first.Remaining,
            Pending = isPending ? new PendingTerms(null) : null,
            Reference = Reference.Parse(first.Reference),
        });

        await DoAsync(request);

        Assert.Equal(outcome, await DoAsync());
        Assert.True((await _ledger.Client.ReadAccountAsync(Books.Name, raised.Debit)).DebitsPending.IsZero);
    }

    [Fact]
    public async Task A_restart_keeps_the_books_and_a_year_end_entry_stops_no_refund()
    {
        await _shop.TopUpAsync(1, "30.00");
        await DoAsync("place", "ship");

        await using var restarted = new Instance(_ledger, Database, _time);
        Assert.Equal("5.00", await restarted.ReadAsync("/wallets/1", "balance"));
        var profit = new Transfer(Books.Sales, AccountId.Parse("equity"), Books.Euro.ToAmount(25));
        await _ledger.Client.SubmitAsync(Books.Name, new(TransactionId.Parse("year-end"), profit));

        Assert.Equal("Refunded 0.00", await DoAsync("refund"));
    }

    /// <summary>Staff do each action to an order in each status. Random actions and requests follow.</summary>
    [Theory, Trait("Tier", "Long")]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Whatever_staff_do_a_paid_order_has_its_money_and_a_charged_one_can_be_refunded(int seed)
    {
        var (random, customer, accepted) = (new Random(seed), 0, new HashSet<string>());
        string[] all = [.. Staff.Actions, .. Requests, "work", "work", "work"];
        foreach (var status in Enum.GetValues<OrderStatus>())
        {
            foreach (var action in Staff.Actions)
            {
                await PlayStaffAsync(++customer, status, string.Join(' ', random.GetItems(all, 5).Prepend(action)), random, accepted);
            }
        }

        Assert.Empty(Staff.Actions.Except(accepted));
    }

    private async Task PlayStaffAsync(int customer, OrderStatus start, string story, Random random, HashSet<string> accepted)
    {
        var (id, wallet) = (Guid.NewGuid(), Books.WalletOf(customer));
        var staff = new Staff(_ledger.Client, id, wallet, random);
        await _shop.TopUpAsync(customer, "100.00");
        Assert.Equal(start, (await ActAsync(Stories[start])).Status);

        var last = await ActAsync($"{story} work unfreeze cancel work refund work");
        Assert.True(last is { Charged: <= 0, Reserved: 0 }, $"{start}, {story}: {last.Status} with {last.Charged} {last.Refusal}");
        Assert.True(last.Charged == 0 || story.Contains("refund-by-hand", StringComparison.Ordinal), $"{start}, {story}: refunded twice");

        Task<Order> ReadAsync() => _shop.QueryAsync(db => db.Orders.SingleAsync(order => order.Id == id));

        async Task<Order> ActAsync(string actions)
        {
            foreach (var action in actions.Split(' '))
            {
                if (action is "work" or "unfreeze")
                {
                    await (action == "work" ? WorkAndCheckAsync() : SetStatusAsync(wallet, AccountStatus.Open));
                }
                else if (Requests.Contains(action))
                {
                    Assert.InRange((int)(await _shop.RequestAsync(action, id, customer)).StatusCode, 200, 499);
                }
                else if (await staff.TryAsync(action))
                {
                    accepted.Add(action);
                }
            }

            return await ReadAsync();
        }

        async Task WorkAndCheckAsync()
        {
            await _shop.WorkAsync();
            var (order, account) = (await ReadAsync(), await _ledger.Client.ReadAccountAsync(Books.Name, wallet));
            var paid = 100 + staff.Given - Books.Euro.ToDecimal(account.Balance);
            var reserved = Books.Euro.ToDecimal(account.Balance - account.Available);
            var isRight = order.Status switch
            {
                OrderStatus.Reserved => reserved > 0,
                OrderStatus.Paid => paid >= 25,
                OrderStatus.PartlyPaid => paid is > 0 and < 25,
                OrderStatus.Cancelled or OrderStatus.Refunded => paid <= 0,
                _ => false,
            };
            Assert.True(isRight, $"{start}, {story}: {order.Status} with {paid} paid and {reserved} reserved");
            Assert.Equal((start, story, paid, reserved), (start, story, order.Charged, order.Reserved));
        }
    }
}
