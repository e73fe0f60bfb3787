namespace Synod.Storage.Tables;

/// <summary>
/// A kind of table service in which Synod can keep a store, such as Azure Table Storage or PostgreSQL. Its methods only create client
/// objects and send no requests.
/// </summary>
public interface ITableBackend
{
    /// <summary>
    /// True if a table service that once held an acceptor may receive a new acceptor after it was emptied. False if a running process would
    /// mistake the emptied service for one that has lost committed writes.
    /// </summary>
    bool ReusesAddresses => true;

    /// <summary>The nouns that messages use for this backend, such as "account" or "database".</summary>
    ServiceWords Words => new("account", "account", "tables");

    /// <summary>
    /// True if the backend detects a table service that has lost committed writes, and refuses its requests. It is then safe to check a
    /// lost acceptor again when its tables reappear.
    /// </summary>
    bool IsGuarded => false;

    /// <summary>
    /// The backend's current warnings for an operator, such as a failure of <see cref="RememberCommits"/>. A warning's text stays the same
    /// for as long as its cause lasts.
    /// </summary>
    IEnumerable<string> Warnings => [];

    /// <summary>
    /// Retries the steps of a process's startup during an outage of the store. The backend reports to this object which failed requests
    /// were caused by an outage.
    /// </summary>
    StartRetries Start { get; }

    /// <summary>
    /// Makes the backend save its latest commits in a local directory, so that after a restart it can detect a database that was rolled
    /// back. A server or silo calls this before it connects. It does nothing for a backend whose services cannot be rolled back.
    /// </summary>
    /// <param name="directory">A directory that outlasts the process.</param>
    void RememberCommits(string directory)
    {
    }

    /// <summary>True if a value of <c>--store</c> names an emulator for development, which may lose its data at any time.</summary>
    /// <exception cref="TableStoreException">The connection is invalid.</exception>
    bool IsEmulator(string connection) => false;

    /// <summary>Returns a client for the table service that a value of <c>--store</c> names.</summary>
    /// <exception cref="TableStoreException">
    /// The connection is invalid. The message does not quote the connection, which may contain a secret.
    /// </exception>
    ITableService Connect(string connection);

    /// <summary>Returns a client for the blob storage that a value of <c>--index-blobs</c> names.</summary>
    /// <exception cref="TableStoreException">The connection is invalid.</exception>
    IIndexBlobs ConnectIndex(string connection);

    /// <summary>Returns a signer for a signing key that is kept in a key vault and never leaves it.</summary>
    RemoteSigning ConnectVault(Uri key);

    /// <summary>
    /// Converts a valid connection to the form that is saved in the store's list of acceptors (<see cref="AcceptorPlan"/>). That form has
    /// no password or account key.
    /// </summary>
    string ToStored(string connection) => connection;

    /// <summary>
    /// Returns the default value of <c>--index-blobs</c> for a store with these connections, or null to keep the index on the local disk.
    /// </summary>
    string? DefaultIndex(IReadOnlyList<string> connections) => null;

    /// <summary>
    /// Deletes a shard from the index that a store may have kept at a connection by default, before its processes got local ones.
    /// </summary>
    /// <exception cref="StoreException">Some of the data may remain.</exception>
    Task DeleteDefaultIndexAsync(string connection, string storeId, Ledger.ShardKey shard, CancellationToken cancellationToken) =>
        Task.CompletedTask;
}

/// <summary>The nouns that messages to an operator use for one backend.</summary>
/// <param name="Service">The noun for the server that answers requests, such as "account" or "database".</param>
/// <param name="Place">
/// The noun for the container that an operator creates for an acceptor, and deletes once the acceptor is retired, such as "account" or
/// "schema".
/// </param>
/// <param name="Tables">The noun for the objects that an operator deletes to remove a store, such as "tables" or "schema".</param>
public readonly record struct ServiceWords(string Service, string Place, string Tables);

/// <summary>One storage account or database. An outage affects all its tables together.</summary>
public interface ITableService
{
    /// <summary>The service's address, without secrets. Two connections count as the same service if their addresses are equal.</summary>
    string Address { get; }

    /// <summary>
    /// A name for the service that stays the same when its address changes, but differs for a copy of its data. It is one of the inputs
    /// from which the keys of an index in blobs are derived.
    /// </summary>
    string Name { get; }

    /// <summary>
    /// The user name in the connection, or null if there is none. It matters because a connection pooler may route different users to
    /// different servers.
    /// </summary>
    string? User => null;

    /// <summary>
    /// A warning for an operator about a risk that earlier requests to this service have revealed, or null if there is none.
    /// </summary>
    string? Warning => null;

    /// <summary>
    /// The warning that this database has lost a commit which is recorded elsewhere, so it was rolled back; otherwise null. The text does
    /// not change once it is set.
    /// </summary>
    string? LostCommits => null;

    /// <summary>True if the last request reached the service, and the service rejected the password.</summary>
    bool RefusesPassword => false;

    /// <summary>The votes of all acceptors in this service.</summary>
    IVoteTable Votes { get; }

    /// <summary>Returns a client for the named table of small rows. The table need not exist yet.</summary>
    IStoreTable Table(string name);

    /// <summary>
    /// Returns false if an acceptor's row was copied here from another service. The row tells that by the <see cref="Name"/> of the service
    /// that it was written for. Such a copy may lack votes, so its acceptor must not vote.
    /// </summary>
    /// <remarks>A backend that detects copied data by itself always returns true, and instead fails the requests to a copy.</remarks>
    bool IsOriginal(string recordedName) => recordedName == Name;

    /// <summary>
    /// Checks that the service has not lost committed writes (see <see cref="LostCommits"/>). A process calls this before it first uses the
    /// service for a vote.
    /// </summary>
    /// <exception cref="StoreException">The service has lost commits, or does not answer.</exception>
    Task CheckCommitsAsync() => Task.CompletedTask;
}

/// <summary>
/// The table in which one table service stores its acceptors' Paxos votes. The backend chooses the layout. A failed request throws
/// <see cref="StoreException"/>.
/// </summary>
public interface IVoteTable
{
    /// <inheritdoc cref="IStoreTable.Where"/>
    string Where { get; }

    /// <summary>
    /// Creates the table if it is missing. No other method may create it: if a lost table were recreated, its lost votes would look like
    /// slots in which nobody has voted.
    /// </summary>
    ValueTask CreateIfMissingAsync(CancellationToken cancellationToken);

    /// <summary>True if the table exists.</summary>
    ValueTask<bool> ExistsAsync(CancellationToken cancellationToken);

    /// <summary>True if the table exists and has a vote.</summary>
    ValueTask<bool> HasVotesAsync(CancellationToken cancellationToken);

    /// <summary>Returns the votes of one acceptor, which is identified by the store's service id and the acceptor's number.</summary>
    ISlotStore Of(string serviceId, int acceptor);
}
