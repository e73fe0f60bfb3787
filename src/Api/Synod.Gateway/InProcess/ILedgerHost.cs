using Synod.Client;

namespace Synod.Embedded;

/// <summary>Holds the ledgers of this process: on a disk, or in memory for a test.</summary>
internal interface ILedgerHost
{
    /// <summary>The ledgers, which refuse all calls as <c>starting</c> until they are open.</summary>
    ILedgerService Ledgers { get; }

    /// <summary>Opens the ledgers, unless they are open.</summary>
    /// <exception cref="SynodUnavailableException">The store cannot be used; the inner exception says why.</exception>
    /// <exception cref="UnavailableException">A ledger cannot be recovered.</exception>
    /// <exception cref="ObjectDisposedException">The ledgers were closed.</exception>
    ValueTask<ILedgerService> OpenedAsync(CancellationToken cancellationToken);
}
