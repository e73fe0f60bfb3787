namespace Synod.Server.Consortium.Tests;

/// <summary>The ledger of the tests, its commands, and waiting.</summary>
internal static class Trade
{
    public static readonly LedgerName Name = LedgerName.Parse("trade");
    public static readonly Asset Dollar = Asset.Parse("USD/2");

    public static OpenAccount Mint { get; } = Open("acme:mint") with { Overdraft = Overdraft.Unlimited };

    public static OpenAccount Open(string id) => new(AccountId.Parse(id), Dollar);

    public static SubmitTransaction Pay(string id, string debit, string credit, ulong amount = 1) =>
        new(TransactionId.Parse(id), new Transfer(AccountId.Parse(debit), AccountId.Parse(credit), new Amount(amount)));

    public static Metadata Pairs(params (string Key, string Value)[] pairs) =>
        Metadata.TryCreate(pairs.Select(pair => KeyValuePair.Create(pair.Key, pair.Value)), out var metadata, out var problem)
            ? metadata
            : throw new ArgumentException(problem);

    public static TransactionBatch Batch(int count, Func<int, (string Id, string Debit, string Credit)> of)
    {
        var builder = new TransactionBatchBuilder(count);
        foreach (var (id, debit, credit) in Enumerable.Range(0, count).Select(of))
        {
            Assert.True(builder.TryAddTransfer(Ascii(debit), Ascii(credit), new Amount(1)) && builder.TryAdd(Ascii(id)));
        }

        return builder.Build();

        static byte[] Ascii(string text) => System.Text.Encoding.ASCII.GetBytes(text);
    }
}
