using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>Takes a step of a ledger's deletion in the ledger list. The ledger's service issues this; clients do not.</summary>
/// <param name="Name">The ledger.</param>
/// <param name="State">Its new state.</param>
/// <param name="Step">One more than the step that the caller has read. The command is refused if another step came first.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ChangeLedgerState(LedgerName Name, LedgerState State, int Step) : Command
{
    /// <inheritdoc cref="LedgerStateChanged.By"/>
    public AuthorId By { get; init; }

    /// <summary>In a seal: how long after its block the ledger cannot be purged.</summary>
    public TimeSpan Grace { get; init; }

    /// <inheritdoc cref="LedgerStateChanged.Ends"/>
    public ValueList<ShardEnd> Ends { get; init; } = new([]);

    internal LedgerStateChanged EntryAt(Timestamp time) => new(time, Name, State, Step)
    {
        By = By,
        PurgeAfter = State == LedgerState.Sealed
            ? new Timestamp(Math.Min(time.Microseconds + (Grace.Ticks / TimeSpan.TicksPerMicrosecond), Timestamp.Max.Microseconds))
            : default,
        Ends = Ends,
    };
}

/// <summary>Gives a shard a step that the ledger list has chosen. It is a repeat if the shard has this step or a later one.</summary>
/// <param name="State">The new state.</param>
/// <param name="Step">The number of the ledger list's step.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ChangeShardState(LedgerState State, int Step) : CrossShardCommand
{
    internal ShardStateChanged EntryAt(Timestamp time) => new(time, State, Step);
}
