namespace Synod.Runtime;

/// <summary>Where a chain is wrong.</summary>
/// <param name="Height">The block; null if the fault is in no block.</param>
/// <param name="Entry">The entry's position in its block, from 0; null if none can be named.</param>
/// <param name="Reason">The reason, for a person.</param>
internal sealed record AuditFault(ulong? Height, int? Entry, string Reason);
