using Synod.Client;
using Synod.Ledger;

namespace WebShop;

public static class Refunds
{
    /// <summary>Reverses all charges of an order. Staff may have captured in parts, corrected a charge or undone a refund.</summary>
    public static async Task<Command[]> PlanAsync(LedgerClient books, Order order)
    {
        var all = await books.ListTransactionsAsync(new() { OriginalReference = order.Reference })
            .UnionBy(books.ListTransactionsAsync(new() { Reference = order.Reference }), one => one.Id)
            .ToDictionaryAsync(one => one.Id);
        return
        [
            .. from charge in all.Values
               let amount = Books.SalesOf(charge.Resolution?.Transfers ?? charge.Transfers)
               where charge is { Status: TransactionStatus.Posted, ReversedBy: null } && amount != 0 && !IsRefund(charge)
               orderby amount descending
               select new ReverseTransaction(TransactionId.Parse($"refund-{Guid.NewGuid()}"), charge.Id) { Reference = order.Reference },
        ];

        bool IsRefund(TransactionDetails one) => one.Reverses is { } undone && !(all.TryGetValue(undone, out var other) && IsRefund(other));
    }
}
