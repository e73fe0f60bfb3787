using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <summary>The ledgers of a server, together with the store that its host has opened for them.</summary>
/// <param name="Processes">
/// The registry of the processes that serve the store. If the host reopens the store, it keeps the registry from the first opening.
/// </param>
/// <param name="CloseStoreAsync">Closes the store.</param>
public sealed record OpenLedgers(LocalLedgers Ledgers, IStoreProcesses Processes, Func<ValueTask> CloseStoreAsync);
