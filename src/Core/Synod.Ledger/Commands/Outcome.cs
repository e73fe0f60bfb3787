using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>The outcome of a command.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract record Outcome
{
    private Outcome()
    {
    }

    /// <summary>The command became an entry.</summary>
    /// <param name="Index">The entry's position in the shard's tree, from 0.</param>
    public sealed record Applied(ulong Index) : Outcome;

    /// <summary>The same command already became an entry.</summary>
    /// <param name="Index">That entry's position in the shard's tree, from 0.</param>
    public sealed record Repeated(ulong Index) : Outcome;

    /// <summary>A rule refused the command.</summary>
    /// <param name="Why">The rule, and the details.</param>
    public sealed record Refused(Refusal Why) : Outcome;
}
