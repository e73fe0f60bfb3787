using Synod.Client;
using Synod.Ledger;

namespace Shop;

public sealed class Wallet(ISynodClient ledger) : Grain, IWallet
{
    private static readonly AccountId Bank = AccountId.Parse("bank");
    private static readonly AccountId Sales = AccountId.Parse("sales");

    private AccountId Account => AccountId.Parse(this.GetPrimaryKeyString());

    public Task TopUpAsync(string id, decimal euros) =>
        ledger.SubmitAsync(Books.Name, new(Id(id), new Transfer(Bank, Account, Cents(euros))));

    public Task ReserveAsync(string id, decimal euros) =>
        ledger.SubmitAsync(Books.Name, new(Id(id), new Transfer(Account, Sales, Cents(euros)))
        {
            Pending = new(TimeoutSeconds: 3_600),
        });

    public Task CaptureAsync(string id, string reservation, decimal euros) =>
        ledger.CaptureAsync(Books.Name, new(Id(id), Id(reservation), [Cents(euros)]));

    public Task RefundAsync(string id, string capture, decimal euros) =>
        ledger.ReverseAsync(Books.Name, new(Id(id), Id(capture)) { Amounts = [Cents(euros)] });

    public Task<AccountDetails> ReadAsync() => ledger.ReadAccountAsync(Books.Name, Account);

    private static TransactionId Id(string id) => TransactionId.Parse(id);

    private static Amount Cents(decimal euros) => Books.Euro.ToAmount(euros);
}

public sealed class Inbox([PersistentState("inbox")] IPersistentState<Dictionary<string, string>> messages)
    : Grain, IInbox
{
    public Task OnEventAsync(LedgerEvent happened)
    {
        // An event that comes again has the same source and id, and changes nothing.
        messages.State[$"{happened.Source}#{happened.Id}"] = $"{happened.Type} {happened.Subject}";
        return messages.WriteStateAsync();
    }

    public Task<string[]> ReadAsync() => Task.FromResult(messages.State.Values.ToArray());
}
