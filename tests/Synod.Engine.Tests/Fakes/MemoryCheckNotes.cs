using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>The progress of the weekly check, in memory.</summary>
internal sealed class MemoryCheckNotes : ICheckNotes
{
    private IReadOnlyDictionary<ShardKey, CheckNote> _notes = new Dictionary<ShardKey, CheckNote>();

    public bool IsFull { get; set; }

    public ValueTask<IReadOnlyDictionary<ShardKey, CheckNote>> ReadAsync() => new(_notes);

    public ValueTask WriteAsync(IReadOnlyDictionary<ShardKey, CheckNote> notes)
    {
        _notes = IsFull ? throw new StoreException("The disk is full.") : notes.ToDictionary();
        return default;
    }
}
