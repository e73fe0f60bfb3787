namespace Synod.Grains;

/// <summary>
/// The names of Synod's grain types, by which <see cref="ComputedDirectory"/> places the grains. They are part of the protocol between
/// silos.
/// </summary>
internal static class GrainTypes
{
    public const string Slot = "synod.slot";
    public const string Shard = "synod.shard";
    public const string Standby = "synod.follower";
    public const string Silo = "synod.silo";
    public const string Link = "synod.link";
    public const string Ledger = "synod.ledger";
}
