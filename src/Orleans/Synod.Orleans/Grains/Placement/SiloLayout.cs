namespace Synod.Grains;

/// <summary>The inputs that decide where shards are placed: the active silos, and which of them are demoted.</summary>
internal sealed class SiloLayout(IReadOnlyList<SiloAddress> active, IReadOnlyList<SiloAddress> demoted)
{
    /// <summary>
    /// The layout as a string that silos can compare. If two silos have the same string, they agree on where every shard is.
    /// </summary>
    public string Text { get; } = string.Join(' ', active.Order().Select(silo => demoted.Contains(silo) ? $"({silo})" : $"{silo}"));

    public bool Is(IReadOnlyList<SiloAddress> activeNow, IReadOnlyList<SiloAddress> demotedNow) =>
        active.SequenceEqual(activeNow) && demoted.SequenceEqual(demotedNow);
}
