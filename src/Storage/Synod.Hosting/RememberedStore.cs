namespace Synod.Hosting;

/// <summary>An earlier store, which keeps a process from creating a new one.</summary>
/// <param name="Memory">The file or folder that remembers it.</param>
/// <param name="Id">Its id; null if the memory is damaged.</param>
public sealed record RememberedStore(string Memory, string? Id)
{
    /// <summary>The evidence, as a part of a sentence.</summary>
    public override string ToString() => Id is null ? $"'{Memory}' remembers one" : $"'{Memory}' remembers the store {Id}";
}
