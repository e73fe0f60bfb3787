using Synod.Grains;
using Synod.Ledger;
using Synod.Runtime;

namespace Wallets;

/// <summary>The ledger of all wallets, whose money is in one bank account.</summary>
public static class Books
{
    public const string Name = "wallets";

    public static Asset Euro { get; } = Asset.Parse("EUR/2");

    public static AccountId Bank { get; } = AccountId.Parse("bank");

    /// <summary>Opens the books. To do so again changes nothing, so every silo may at its start.</summary>
    public static async Task OpenAsync(IGrainFactory grains, CancellationToken cancellationToken)
    {
        var ledger = grains.GetGrain<ILedgerGrain>(Name);
        Require((await ledger.CreateAsync(shards: 1, cancellationToken)).Result);
        var bank = new OpenAccount(Bank, Euro) { NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited };
        Require((await ledger.SubmitAsync([bank], cancellationToken))[0]);
    }

    /// <summary>Throws unless a command was done. After a failure the caller repeats it with the same id, which counts once.</summary>
    public static void Require(CommandResult result)
    {
        switch (result)
        {
            case CommandResult.Refused refused:
                throw new InvalidOperationException(refused.Why.Detail);
            case CommandResult.Failed failed:
                throw failed.Why;
        }
    }
}
