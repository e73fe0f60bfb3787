using System.Globalization;
using System.Security.Cryptography;
using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>Opens a store on tables, or creates one if the tables are empty.</summary>
/// <remarks>
/// Several processes may try to create the store at once, and any of them may crash. So a creation first inserts the row of acceptor 1, and
/// only one such insert succeeds. That row is marked complete when all other tables and rows exist. The next process that opens the store
/// finishes an interrupted creation.
/// </remarks>
/// <remarks>The parameters are those of <see cref="SharedTables.OpenOrCreateAsync"/>, with a service for each connection.</remarks>
internal sealed class StoreOpening(
    IReadOnlyList<StoreTables> services, int? acceptors, string? origin, string? serviceId, Func<bool, ICheckpointSigner> signerOf,
    TimeProvider clock, bool isRestore)
{
    /// <summary>True to give a new store a primary account, as versions before 3.0 could. Only tests of such stores set it.</summary>
    public bool CreatesHome { get; init; }

    /// <summary>The format of a new store.</summary>
    public required int NewFormat { get; init; }

    private StoreUse Use => isRestore ? StoreUse.Command : StoreUse.Service;

    /// <summary>Opens or creates the store.</summary>
    /// <exception cref="TableStoreException">The store cannot be used.</exception>
    public async Task<SharedTables> OpenAsync(CancellationToken cancellationToken)
    {
        try
        {
            var search = await SearchAsync(cancellationToken);
            var existing = search.IsMajority ? search.DescribeMajority() : search.Home;
            if (existing is var (tables, found))
            {
                found.RequireRestored(tables);
            }

            var signer = signerOf(existing is null);
            var (home, first) = existing ?? (services[0], await BeginAsync(Hash(signer), cancellationToken));
            RequireMatch(search, home, first, signer);
            if (!first.Complete)
            {
                await FinishAsync(first, cancellationToken);
            }

            var store = first.Mode == StoreMode.Home
                ? await HomeAcceptors.OpenStoreAsync(search, home, first, Use, clock, cancellationToken)
                : await OpenMajorityAsync(search, cancellationToken);
            if (isRestore && store.Acceptors.FirstOrDefault(acceptor => acceptor.Store is null) is { } lost)
            {
                throw new TableStoreException(
                    $"A restore needs every acceptor. {lost.Lost} Delete the new store's {search.Words.Tables}, and repeat the restore.");
            }

            var count = store.Acceptors.Count;
            var majority = (store.Acceptors.Count / 2) + 1;
            if (store.Acceptors.Count(acceptor => acceptor.Lost is null) < majority)
            {
                throw new TableStoreException(
                    $"The store in '{home}' has {StoreOptions.Count(count)} and needs {majority} to work. "
                    + string.Join(' ', store.Warnings));
            }

            await store.Format.RaiseAsync(StoreFormats.OldestWritten, cancellationToken);
            return store;
        }
        catch (Exception error) when (error is StoreException or FormatException)
        {
            var where = error is StoreException ? "" : $"The store in '{services[0]}' cannot be read: ";
            throw new TableStoreException(where + error.Message, error);
        }
    }

    private static bool IsInOneAccount(StoreRow row) => row.KnownAddresses.DistinctBy(one => one.Address).Count() == 1;

    private static string Hash(ICheckpointSigner signer) => Hash(signer.PublicKey);

    private static string Hash(ReadOnlyMemory<byte> publicKey) => Convert.ToHexStringLower(SHA256.HashData(publicKey.Span));

    // Reads the acceptors' rows from all services. Throws if the first acceptor's row is missing but votes or other acceptors' rows exist,
    // because a new store would adopt or orphan those votes. Before it throws, it searches once more: another process may be creating the
    // store right now, and since that process writes the first row before the others, the second search finds it.
    private async Task<StoreSearch> SearchAsync(CancellationToken cancellationToken)
    {
        var search = await StoreSearch.RunQuicklyAsync(services, isServing: true, clock, cancellationToken);
        search.RequireNoUpgrade();
        if (search.IsMajority || search.Home is not null || await FindRefusalAsync(search, cancellationToken) is not { } refusal)
        {
            return search;
        }

        if (refusal is StoreException)
        {
            throw refusal;
        }

        search = await StoreSearch.RunAsync(services, cancellationToken);
        search.RequireNoUpgrade();
        return search.Home is null && !search.IsMajority ? throw refusal : search;
    }

    // Called when no existing store was found. Returns the error that forbids creating a store, or null if one can be created.
    private async Task<Exception?> FindRefusalAsync(StoreSearch search, CancellationToken cancellationToken)
    {
        if (search.ExplainMissingHome() is { } refusal)
        {
            return refusal;
        }

        foreach (var service in services)
        {
            if (await service.Votes.HasVotesAsync(cancellationToken))
            {
                return new TableStoreException(
                    $"'{service}' has votes, and {StoreRow.TableName} has no row that describes their store. "
                    + $"Put that row back, or restore a backup into an empty {search.Words.Place}.");
            }
        }

        return null;
    }

    private async Task<StoreRow> BeginAsync(string signingKey, CancellationToken cancellationToken)
    {
        var id = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16));
        var count = acceptors ?? services.Count;
        TableStoreException.ThrowIf(StoreOptions.Problem(count, null) ?? SharedTables.Problem(services.Count, count));
        var row = new StoreRow(
            id, 1, count, origin ?? StoreOptions.DefaultOrigin(id), serviceId ?? ServiceIds.Default,
            clock.GetUtcNow().ToString("O", CultureInfo.InvariantCulture), signingKey, Complete: false, NewFormat)
        {
            CreatorFormat = isRestore ? 0 : StoreFormats.Newest,
        };
        if (!CreatesHome)
        {
            row = row.WithoutHome(services[0], IndexSecretRow.NewSecret(), place => StoreTables.With(services, place.Number).ToString());
        }

        await services[0].Store.CreateIfMissingAsync(cancellationToken);
        await services[0].Store.WriteAsync((row with { Restoring = isRestore }).ToRow(), version: null, cancellationToken);

        // The stored row defines the store, whether this process or another wrote it.
        return await StoreRow.ReadAsync(services[0].Store, 1, cancellationToken)
            ?? throw new TableStoreException($"The store in '{services[0]}' was deleted while it was created. Try again.");
    }

    private void RequireMatch(StoreSearch search, StoreTables home, StoreRow first, ICheckpointSigner signer)
    {
        // If several connections are given, there must be exactly one for each acceptor, as long as the acceptors were never changed. A
        // fully created store without a primary account is exempt, since it opens with connections to any majority.
        var asked = acceptors;
        if (first.Plan is null && services.Count > 1 && (first.Mode == StoreMode.Home || !first.Complete))
        {
            asked ??= services.Count;
            TableStoreException.ThrowIf(SharedTables.Problem(services.Count, asked));
        }

        var stored = StoreOptions.CountToCompare(first.Acceptors, first.PlanOrFirst, acceptors);
        TableStoreException.ThrowIf(StoreOptions.Difference(home.ToString(), (stored, first.Origin), asked, origin));
        if (!first.Complete && home != services[0])
        {
            throw new TableStoreException($"The creation of the store was interrupted. Give '{home}' first.");
        }

        // An interrupted creation must be finished with the connections in their original order. Otherwise one acceptor would get a row in
        // two table services.
        if (first is { Complete: false, Mode: StoreMode.Majority } && !HasOriginalOrder(search, first))
        {
            throw new TableStoreException(
                $"The creation of the store was interrupted. Give all its {search.Words.Service}s, in the same order.");
        }

        TableStoreException.ThrowIf(ServiceIds.Difference(home.ToString(), first.ServiceId, serviceId));
        if (!signer.Keys.All.Any(key => Hash(key.PublicKey) == first.SigningKey))
        {
            throw new TableStoreException(
                $"The signing key is not that of the store in '{home}': SHA-256 of its public half is {Hash(signer)}, "
                + $"and the store's is {first.SigningKey}. Give the store's own key.");
        }
    }

    // The rows that exist so far cannot show the order if a table service is given for several acceptors. The recorded addresses can.
    private bool HasOriginalOrder(StoreSearch search, StoreRow first) => search.IsInOrder(first) || IsInOneAccount(first)
        || first.KnownAddresses.All(one => one.Address == StoreTables.With(services, one.Acceptor).ToString());

    private async Task FinishAsync(StoreRow first, CancellationToken cancellationToken)
    {
        for (var number = 1; number <= first.Acceptors; number++)
        {
            var tables = StoreTables.With(services, number);
            await tables.CreateAsync(first.For(number, tables), cancellationToken);
            if (first.Mode == StoreMode.Majority && await tables.FindLossAsync(first, number, cancellationToken) is { } loss)
            {
                throw new TableStoreException($"Acceptor {number} of the new store cannot be created. {loss.Why}");
            }
        }

        for (var number = 1; number <= (first.Mode == StoreMode.Home ? 1 : first.Acceptors); number++)
        {
            await StoreTables.With(services, number)
                .ChangeRowAsync(number, row => row.Complete ? null : row with { Complete = true }, cancellationToken);
        }
    }

    private async Task<SharedTables> OpenMajorityAsync(StoreSearch search, CancellationToken cancellationToken)
    {
        if (!search.IsMajority)
        {
            // The store was created after the search ran, so search again to get its rows.
            search = await StoreSearch.RunAsync(services, cancellationToken);
            TableStoreException.ThrowIf(search.IsMajority ? null : search.Failure?.Message ?? "The new store was deleted. Try again.");
        }

        return await MajorityAcceptors.OpenStoreAsync(search, Use, clock, cancellationToken);
    }
}
