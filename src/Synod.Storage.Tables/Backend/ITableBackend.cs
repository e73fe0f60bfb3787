using Synod.Index;

namespace Synod.Storage.Tables;

/// <summary>A kind of service that can hold a store. Its methods send nothing.</summary>
public interface ITableBackend
{
    /// <summary>False if every new store is one without a home, even in a single service.</summary>
    bool AllowsHome => true;

    /// <summary>False if a running process takes an emptied service for one that has lost commits, whichever acceptor it gets.</summary>
    bool ReusesAddresses => true;

    /// <summary>What messages call its services.</summary>
    ServiceWords Words => new("account", "account", "tables");

    /// <summary>True if a service that has lost commits refuses requests, so that one whose tables come back may be asked again.</summary>
    bool IsGuarded => false;

    /// <summary>Dangers, such as a failure of <see cref="RememberCommits"/>. No text changes while its cause lasts.</summary>
    IEnumerable<string> Warnings => [];

    /// <summary>Runs the steps of a service's start. The backend tells it which failed requests are outages.</summary>
    StartRetries Start { get; }

    /// <summary>Has a backend whose services can be set back check them across restarts. A service calls it before it connects.</summary>
    /// <param name="directory">The value of <c>--data</c>; null for none.</param>
    void RememberCommits(string? directory)
    {
    }

    /// <summary>The service that a value of <c>--store</c> names.</summary>
    /// <exception cref="TableStoreException">The connection is invalid. The message does not quote it: it may hold a key.</exception>
    ITableService Connect(string connection);

    /// <summary>The blobs that a value of <c>--index-blobs</c> names.</summary>
    /// <exception cref="TableStoreException">The connection is invalid.</exception>
    IIndexBlobs ConnectIndex(string connection);

    /// <summary>The signer for a key that stays in a vault.</summary>
    RemoteSigning ConnectVault(Uri key);

    /// <summary>A valid connection as the plan of the acceptors keeps it.</summary>
    string ToStored(string connection) => connection;

    /// <summary>The default of <c>--index-blobs</c> for a store's connections; null for the local disk.</summary>
    string? DefaultIndex(IReadOnlyList<string> connections) => null;
}

/// <summary>A backend's nouns in messages.</summary>
/// <param name="Service">That which answers requests.</param>
/// <param name="Place">That which an operator creates for an acceptor, and deletes after it.</param>
/// <param name="Tables">That which an operator deletes to empty a place.</param>
public readonly record struct ServiceWords(string Service, string Place, string Tables);

/// <summary>One account or database. Its tables fail together.</summary>
public interface ITableService
{
    /// <summary>Its address without secrets. Two connections lead to one service if their addresses are equal.</summary>
    string Address { get; }

    /// <summary>A name that outlasts a change of address, and differs for a copy. The keys of the index derive from it.</summary>
    string Name { get; }

    /// <summary>The connection's user, by which a pooler may choose among servers; null for none.</summary>
    string? User => null;

    /// <summary>A danger that earlier requests have shown, for an operator; null for none.</summary>
    string? Warning => null;

    /// <summary>The warning for a service that lacks a commit which another has noted; null for none. Its text does not change.</summary>
    string? LostCommits => null;

    /// <summary>True if the last request reached the service, and failed for its password.</summary>
    bool RefusesPassword => false;

    /// <summary>The votes of all acceptors in this service.</summary>
    IVoteTable Votes { get; }

    /// <summary>A table of small rows, which need not exist yet.</summary>
    IStoreTable Table(string name);

    /// <summary>False if a row that records this <see cref="Name"/> was copied here, so that its acceptor must not vote.</summary>
    /// <remarks>A backend that detects copies by itself returns true, and fails their requests.</remarks>
    bool IsOriginal(string recordedName) => recordedName == Name;

    /// <summary>Looks for <see cref="LostCommits"/>, before the service's first vote in this process.</summary>
    /// <exception cref="StoreException">It has lost some, or does not answer.</exception>
    Task CheckCommitsAsync() => Task.CompletedTask;
}

/// <summary>A service's votes, in a layout of the backend's choice. A failed request throws <see cref="StoreException"/>.</summary>
public interface IVoteTable
{
    /// <inheritdoc cref="IStoreTable.Where"/>
    string Where { get; }

    /// <summary>Creates the table if it is missing. Nothing else may create it, or lost votes would read as empty slots.</summary>
    ValueTask CreateIfMissingAsync(CancellationToken cancellationToken);

    /// <summary>True if the table exists.</summary>
    ValueTask<bool> ExistsAsync(CancellationToken cancellationToken);

    /// <summary>True if the table exists and has a vote.</summary>
    ValueTask<bool> HasVotesAsync(CancellationToken cancellationToken);

    /// <summary>The votes of one acceptor, by the store's service id and the acceptor's number.</summary>
    ISlotStore Of(string serviceId, int acceptor);
}
