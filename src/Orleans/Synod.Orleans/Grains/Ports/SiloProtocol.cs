using System.ComponentModel;
using System.Globalization;

namespace Synod.Grains;

/// <summary>The version of the protocol between the silos of a cluster.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SiloProtocol
{
    /// <summary>
    /// Silos with different numbers refuse to share a cluster (docs/internals/orleans.md, "Mixed versions"). <b>Raise it with a
    /// change that a silo of the last release would not understand:</b>
    /// <list type="bullet">
    /// <item>silos call a new method of each other's grains, or one with other parameters, unless the called silo's
    /// <see cref="LedgerMark"/> advertises it;</item>
    /// <item>an alias changes, or a field is removed, gets another number or default, or changes its meaning;</item>
    /// <item>a shard's silo is found in another way (<see cref="ShardLocations"/>), unless all silos advertise support for it.</item>
    /// </list>
    /// A field that is added at the end of a surrogate, and may be missing, needs no new number. Nor does a new command or
    /// <see cref="ShardOperation"/>, or a new field of one: an older silo refuses the calls that use it (<see cref="ShardCallCodec"/>).
    /// </summary>
    public const int Version = 6;
}

/// <summary>The version of Synod in a silo.</summary>
/// <param name="Protocol">Its <see cref="SiloProtocol.Version"/>.</param>
/// <param name="Program">The version of its program or packages; null if the silo does not report one.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SiloVersion(int Protocol, string? Program)
{
    private string Description => string.Create(
        CultureInfo.InvariantCulture, $"{(Program is null ? "an earlier version" : $"version {Program}")} (silo protocol {Protocol})");

    /// <summary>
    /// Returns why a silo of this version cannot share a cluster with another silo, as a message for an operator; null if it can.
    /// </summary>
    /// <param name="other">The other silo's version.</param>
    /// <param name="address">The other silo's address.</param>
    public string? ProblemBeside(SiloVersion other, string address)
    {
        return other.Protocol == Protocol ? null
            : $"This silo runs {Description}, and the one at {address} runs {other.Description}: they cannot work beside each other. "
                + "The change between them needs a full stop: stop all silos, then start the same version on all nodes.";
    }
}
