namespace Synod.Grains;

/// <summary>The types of Synod's grains, by which <see cref="ComputedDirectory"/> places them. Silos send them to each other.</summary>
internal static class GrainTypes
{
    public const string Slot = "synod.slot";
    public const string Shard = "synod.shard";
    public const string Standby = "synod.follower";
    public const string Silo = "synod.silo";
    public const string Ledger = "synod.ledger";
    public const string Directory = "synod.directory";
}
