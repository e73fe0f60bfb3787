using Microsoft.EntityFrameworkCore;
using Synod.Client;
using Synod.Ledger;

namespace WebShop;

/// <summary>Sends each message until the ledger accepts or refuses it. The requests are idempotent, so instances need no lock.</summary>
public sealed class Outbox(IServiceScopeFactory scopes, ILogger<Outbox> log) : BackgroundService
{
    public async Task SendAllAsync(CancellationToken stop)
    {
        await using var scope = scopes.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
        var ledger = scope.ServiceProvider.GetRequiredService<ISynodClient>();
        foreach (var message in await db.Outbox.AsNoTracking().Include(one => one.Order).OrderBy(one => one.Id).ToListAsync(stop))
        {
            try
            {
                await SendAsync(ledger, message, stop);
            }
            catch (SynodProblemException e) when (message.Step == PaymentStep.Reserve && HasEnded(e.Problem))
            {
                log.LogInformation("Order {Order} was reserved earlier. Its events will record how that ended.", message.OrderId);
            }
            catch (SynodProblemException e) when (e.Problem.ReplacedBy is not null)
            {
                // OrderEvents will record the successor.
                continue;
            }
            catch (SynodProblemException e) when (e.Status == 422 || e.Problem.Code == ProblemCodes.TransactionNotFound)
            {
                await RecordRefusalAsync(db, message, e.Problem.Code, stop);
            }
            catch (SynodException e)
            {
                // A timeout or a wrong API key is no decision about the payment.
                log.LogWarning(e, "{Step} of order {Order} failed, and will be retried.", message.Step, message.OrderId);
                continue;
            }

            await db.Outbox.Where(one => one.Id == message.Id).ExecuteDeleteAsync(stop);
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await SendAllAsync(stoppingToken);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                log.LogError(e, "The outbox failed, and will be retried.");
            }
        }
    }

    private static bool HasEnded(Problem problem) =>
        problem.Code is ProblemCodes.AlreadyExpired or ProblemCodes.AlreadyVoided or ProblemCodes.AlreadyReplaced;

    private static Task SendAsync(ISynodClient ledger, OutboxMessage message, CancellationToken stop)
    {
        var order = message.Order;
        var transfer = new Transfer(Books.WalletOf(order.Customer), Books.Sales, Books.Euro.ToAmount(order.Price));
        var reservation = new SubmitTransaction(order.Payment, transfer)
        {
            Pending = new PendingTerms(TimeoutSeconds: 7 * 24 * 60 * 60),
            Reference = Reference.Parse(order.Id.ToString()),
            Metadata = Metadata.Of(("item", order.Item)),
        };
        return message.Step switch
        {
            PaymentStep.Reserve => ledger.SubmitAsync(Books.Name, reservation, stop),
            PaymentStep.Capture => ledger.PostAsync(Books.Name, order.NewestPayment, cancellationToken: stop),
            PaymentStep.Release => ledger.VoidAsync(Books.Name, order.NewestPayment, stop),
            PaymentStep.Refund => RefundAsync(ledger, reservation.Reference, $"{order.Payment}-refund-{message.Id}", stop),
            _ => throw new ArgumentOutOfRangeException(nameof(message)),
        };
    }

    // Staff may have captured in parts, corrected a charge or undone a refund. Each of those is a transaction of its own.
    private static async Task RefundAsync(ISynodClient ledger, Reference order, string id, CancellationToken stop)
    {
        var all = await ledger.ListTransactionsAsync(Books.Name, new() { OriginalReference = order }, cancellationToken: stop)
            .UnionBy(ledger.ListTransactionsAsync(Books.Name, new() { Reference = order }, cancellationToken: stop), one => one.Id)
            .ToDictionaryAsync(one => one.Id, cancellationToken: stop);
        Command[] refunds =
        [
            .. from charge in all.Values
               let amount = Books.SalesOf(charge.Resolution?.Transfers ?? charge.Transfers)
               where charge is { Status: TransactionStatus.Posted, ReversedBy: null } && amount != 0 && !IsRefund(charge)
               orderby amount descending
               select new ReverseTransaction(TransactionId.Parse($"{id}-{charge.Index}"), reverses: charge.Id),
        ];
        if (refunds.Length > 0)
        {
            await ledger.SubmitBatchAsync(Books.Name, refunds, atomic: true, cancellationToken: stop);
        }

        bool IsRefund(TransactionDetails one) => one.Reverses is { } undone && !(all.TryGetValue(undone, out var other) && IsRefund(other));
    }

    // A capture or a release is refused if nothing is reserved. OrderEvents records how the reservation ended.
    private static async Task RecordRefusalAsync(ShopDb db, OutboxMessage message, string code, CancellationToken stop)
    {
        if (message.Step is PaymentStep.Reserve or PaymentStep.Refund)
        {
            var (waiting, next) = message.Step == PaymentStep.Reserve
                ? (OrderStatus.Placed, OrderStatus.Declined)
                : (OrderStatus.Refunding, message.Order.ChargedStatus);
            await db.Orders.Where(order => order.Id == message.OrderId && order.Status == waiting)
                .Where(order => order.Status == OrderStatus.Placed || order.Charged == message.Order.Charged)
                .ExecuteUpdateAsync(set => set.SetProperty(order => order.Status, next).SetProperty(order => order.Refusal, code), stop);
        }
    }
}
