namespace Synod.Runtime;

/// <summary>Ledgers, and the store that a host has opened for them.</summary>
/// <param name="Processes">The processes on the store. Those of the first opening are kept as long as the host runs.</param>
/// <param name="CloseStoreAsync">Closes the store.</param>
public sealed record OpenLedgers(LocalLedgers Ledgers, IStoreProcesses Processes, Func<ValueTask> CloseStoreAsync);
