namespace Synod.Engine.Repair;

/// <summary>A fault that an audit or a backup has found in a chain, and its location.</summary>
/// <param name="Height">The height of the faulty block; null if the fault does not belong to a particular block.</param>
/// <param name="Entry">The entry's position in its block, from 0; null if none can be named.</param>
/// <param name="Reason">A human-readable description of the fault.</param>
internal sealed record AuditFault(ulong? Height, int? Entry, string Reason);
