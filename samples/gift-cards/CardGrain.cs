using Synod.Client;
using Synod.Ledger;

namespace GiftCards;

public interface ICard : IGrainWithIntegerKey
{
    Task LoadAsync(int payment, decimal euros);

    Task SpendAsync(int order, decimal euros);

    Task<decimal> ReadBalanceAsync();
}

public sealed class CardGrain(LedgerClient books) : Grain, ICard
{
    private AccountId Card => AccountId.Parse($"cards:{this.GetPrimaryKeyLong()}");

    public Task LoadAsync(int payment, decimal euros) =>
        books.SubmitAsync(new(TransactionId.Parse($"load-{payment}"), new Transfer(Books.Bank, Card, Books.Euro.ToAmount(euros))));

    public Task SpendAsync(int order, decimal euros) =>
        books.SubmitAsync(new(TransactionId.Parse($"order-{order}"), new Transfer(Card, Books.Sales, Books.Euro.ToAmount(euros))));

    public async Task<decimal> ReadBalanceAsync()
    {
        var account = await books.FindAccountAsync(Card);
        return Books.Euro.ToDecimal(account?.Balance ?? 0);
    }
}
