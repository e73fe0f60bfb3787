using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// A feature that older programs do not know. Its first use raises the store's format. Features up to
/// <see cref="StoreFormats.OldestWritten"/> are listed only if a consortium's rules lack them.
/// </summary>
/// <param name="Format">The first format whose programs know it.</param>
/// <param name="Name">Names it in the log, as the cause of the raise.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StoreFeature(int Format, string Name)
{
    /// <summary>This program's first write to a store whose format it only reads.</summary>
    public static StoreFeature FirstWrite { get; } = new(StoreFormats.OldestWritten, "this version's first write to it");

    /// <summary>A posting that takes from an account past its overdraft, and gives it more.</summary>
    internal static StoreFeature LoweredDebt { get; } =
        new(StoreFormats.WithLoweredDebts, "a transaction that takes from an account in debt and gives it more");

    /// <summary>A reversal of the transaction that restored a grant.</summary>
    internal static StoreFeature RepeatedChargeback { get; } = new(StoreFormats.WithRepeatedChargebacks, "a reversal of a restored grant");

    /// <summary>A debit limit of an account or a chart that warns at several shares.</summary>
    internal static StoreFeature SeveralThresholds { get; } = new(StoreFormats.WithBudgets, "a debit limit with several warnings");

    /// <summary>A scheduled payment that gives a grant.</summary>
    internal static StoreFeature ScheduledGrant { get; } = new(StoreFormats.WithBudgets, "a scheduled grant");

    /// <summary>The setting from which on a shard's limits warn of posted amounts and of refusals.</summary>
    internal static StoreFeature PostedWarnings { get; } =
        new(StoreFormats.WithBudgets, "a warning of posted debits or of a refusal") { HasFallback = true };

    /// <summary>Reservations that draw from grants when they are posted. Without it, they draw when they are made.</summary>
    internal static StoreFeature Estimates { get; } =
        new(StoreFormats.WithEstimates, "a pending transaction of an account with grants") { HasFallback = true };

    /// <summary>A transaction that passes through a limited account which lacks the funds for it.</summary>
    internal static StoreFeature PassingAccount { get; } =
        new(StoreFormats.WithPassingAccounts, "a reservation that passes through an account without funds");

    /// <summary>
    /// The refusal of a command that older programs cannot even read, in a draft whose <see cref="BlockDraft.MaxFormat"/> is too low. It
    /// never reaches a client: the leader answers with the reason for that limit.
    /// </summary>
    public static Refusal BeyondMaxFormat { get; } = new(RefusalCode.LimitReached, "The command needs a newer store format.");

    /// <summary>True if commands follow an older rule while the format forbids it. No command is refused then.</summary>
    public bool HasFallback { get; init; }

    /// <summary>The feature with the higher format. Of equals it is the first, unless that has a fallback.</summary>
    public static StoreFeature? Newer(StoreFeature? one, StoreFeature? other) =>
        one is null || other?.Format > one.Format || (one.HasFallback && other?.Format == one.Format) ? other : one;

    /// <summary>The feature with a name that also says which shard uses it.</summary>
    public StoreFeature In(ShardKey shard) => this with { Name = $"{Name} in {shard}" };

    /// <summary>The warning for an operator that it raises a store's format.</summary>
    public string DescribeRaiseFrom(int before) =>
        $"The store's format rises from {before} to {Format}, because of {Name}. "
        + $"Versions that do not read format {Format} can no longer open the store.";
}
