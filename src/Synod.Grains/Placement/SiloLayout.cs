namespace Synod.Grains;

/// <summary>All that decides where shards are: the active silos, and the demoted ones.</summary>
internal sealed class SiloLayout(IReadOnlyList<SiloAddress> active, IReadOnlyList<SiloAddress> demoted)
{
    /// <summary>Two silos that have the same text place every shard alike.</summary>
    public string Text { get; } = string.Join(' ', active.Order().Select(silo => demoted.Contains(silo) ? $"({silo})" : $"{silo}"));

    public bool Is(IReadOnlyList<SiloAddress> activeNow, IReadOnlyList<SiloAddress> demotedNow) =>
        active.SequenceEqual(activeNow) && demoted.SequenceEqual(demotedNow);
}
