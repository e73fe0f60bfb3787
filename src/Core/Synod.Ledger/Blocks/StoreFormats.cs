using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// The formats of stores (docs/reference/formats.md, "Formats of a store"). A program refuses a store whose format is above its
/// <see cref="Newest"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StoreFormats
{
    /// <summary>The oldest format that this program reads.</summary>
    public const int First = 1;

    /// <summary>The newest format that this program reads.</summary>
    public const int Newest = 13;

    /// <summary>
    /// The oldest format that this program writes, which is that of version 2.0. Opening an older store for writing raises it to this
    /// format, and an operator can set no lower limit.
    /// </summary>
    public const int OldestWritten = 12;

    /// <summary>The first format whose programs accept a transaction that debits an account in debt, and lowers that debt.</summary>
    internal const int WithLoweredDebts = 8;

    /// <summary>The first format whose programs reverse the transaction that restored a grant.</summary>
    internal const int WithRepeatedChargebacks = 8;

    /// <summary>The first format whose programs warn of posted debits and of refusals, and give grants on a schedule.</summary>
    internal const int WithBudgets = 13;

    /// <summary>The first format whose reservations draw from grants when they are posted.</summary>
    internal const int WithEstimates = 13;

    /// <summary>The first format whose programs let a reservation pass through a limited account that has no funds.</summary>
    internal const int WithPassingAccounts = 13;

    /// <summary>
    /// The format whose rules a consortium ledger keeps. Its members upgrade independently, and must all compute the same block.
    /// </summary>
    internal const int OfConsortiumRules = 7;

    /// <summary>The format of a new store: the newest one that the operator's limit allows.</summary>
    /// <param name="maxFormat">The limit; null for none.</param>
    public static int OfNewStore(int? maxFormat) => Math.Clamp(maxFormat ?? Newest, OldestWritten, Newest);
}
