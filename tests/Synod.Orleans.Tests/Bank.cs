using Synod.Grains;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Orleans.Tests;

/// <summary>The ledger "bank", with the accounts "world", which may owe, and "till".</summary>
internal static class Bank
{
    public static readonly LedgerName Name = LedgerName.Parse("bank");
    public static readonly AccountId Till = AccountId.Parse("till");
    private static readonly AccountId World = AccountId.Parse("world");
    private static readonly Asset Euro = Asset.Parse("EUR/2");

    /// <summary>A chart that allows its two accounts.</summary>
    public static ChartRule[] Chart =>
        [new(World.Value) { Asset = Euro, Overdraft = Overdraft.Unlimited }, new(Till.Value) { Asset = Euro }];

    public static ILedgerGrain Of(IGrainFactory grains) => grains.GetGrain<ILedgerGrain>(Name.Value);

    public static Task OpenAsync(IGrainFactory grains, int shards = 1) => OpenAsync(Of(grains), shards);

    public static async Task OpenAsync(ILedgerGrain ledger, int shards = 1)
    {
        Assert.IsType<CommandResult.Done>((await ledger.CreateAsync(shards, default)).Result);
        await SubmitAsync(ledger, new OpenAccount(World, Euro) { Overdraft = Overdraft.Unlimited }, new OpenAccount(Till, Euro));
    }

    /// <summary>Pays a cent into the till.</summary>
    public static SubmitTransaction Pay(string id) => new(TransactionId.Parse(id), new Transfer(World, Till, new Amount(1)));

    public static Task SubmitAsync(IGrainFactory grains, params Command[] commands) => SubmitAsync(Of(grains), commands);

    public static async Task SubmitAsync(ILedgerGrain ledger, params Command[] commands) =>
        Assert.All(await ledger.SubmitAsync(commands, default), result => Assert.IsType<CommandResult.Done>(result));

    public static async Task<int> TillAsync(IGrainFactory grains) =>
        (int)(await Of(grains).FindAccountAsync(Till, null, ReadConsistency.Strong, default))!.Account.Totals
            .Balance(NormalSide.Credit);
}
