namespace Synod.Ledger;

/// <summary>
/// The setting from which on a shard's reservations are estimates: they hold an amount, and draw from grants when they are posted. Before
/// it, a reservation draws when it is made. A leader writes it once, when an account first has both grants and reservations.
/// </summary>
internal static class EstimateSwitch
{
    public const string Name = "rules/estimates";

    /// <summary>The open reservations without draws become estimates too. None of them is a refund.</summary>
    public const string All = "all";

    /// <summary>Only later reservations are estimates.</summary>
    public const string Later = "later";

    /// <summary>True for the entry that sets it.</summary>
    public static bool IsSetBy(SettingChanged entry) => entry is { Name: Name, Value: All or Later };
}
