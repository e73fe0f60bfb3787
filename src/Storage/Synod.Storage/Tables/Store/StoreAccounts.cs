using System.Collections.Concurrent;

namespace Synod.Storage.Tables;

/// <summary>
/// Sends requests to the table services (storage accounts or databases) of a store without a primary account. Toward a majority, a
/// service's response counts once for each acceptor that the service holds. It is thread-safe.
/// </summary>
/// <param name="plan">Returns the newest version of the store's list of acceptors that this process knows.</param>
internal sealed class StoreAccounts(
    StoreSearch search, AcceptorAddresses addresses, StoreRow store, Func<AcceptorPlan> plan, TimeProvider clock)
{
    private readonly ConcurrentDictionary<AcceptorPlace, AcceptorAccount> _accounts = [];

    /// <summary>
    /// True if the tables are copies in other table services than the store's own. Only an audit or a backup opens such tables.
    /// </summary>
    public bool AreCopies { get; init; }

    /// <summary>
    /// True if a read succeeds even when only a minority answers. An audit or a backup sets it, to read what is left of a damaged store.
    /// </summary>
    public bool AcceptsMinority { get; init; }

    /// <summary>
    /// New addresses of acceptors that this process is about to write to the store's list of acceptors. Requests already use them in place
    /// of the listed addresses.
    /// </summary>
    public IReadOnlyList<AcceptorPlace> Expected { get; set; } = [];

    /// <summary>
    /// The table services that this process was given connections to, and the usable ones that the store's list of acceptors names.
    /// </summary>
    public IEnumerable<StoreTables> Reachable => search.Services.Concat(addresses.UsableIn(plan())).DistinctBy(tables => tables.ToString());

    /// <inheritdoc cref="StoreSearch.Connect"/>
    public StoreTables Connect(string connection) => search.Connect(connection);

    public AcceptorAccount Of(AcceptorPlace place) => _accounts.GetOrAdd(
        Expected.FirstOrDefault(one => one.Number == place.Number, place), static (place, self) => self.Open(place), this);

    /// <summary>The votes of an acceptor; null if the store has no acceptor with that number.</summary>
    public LateVotes? VotesOf(int number) => plan().Find(number) is { } place ? Of(place).Votes : null;

    /// <summary>
    /// Returns the table service of a retired acceptor. The check for copied tables is skipped, because the acceptor's row may date from
    /// when the store had a primary account, and such rows do not name their service.
    /// </summary>
    public AcceptorAccount OfRetired(AcceptorPlace place) =>
        new(store, place.Number, CandidatesFor(place), refusesCopy: false, isNew: false, clock) { Refusal = addresses.FindRefusal(place) };

    /// <summary>
    /// Sends a request to every table service, and returns the responses of a majority of the acceptors. During a change of acceptors, the
    /// majority is that of the new set (<see cref="AcceptorPlan.Newest"/>).
    /// </summary>
    /// <exception cref="StoreException">No majority answers.</exception>
    public Task<IReadOnlyList<T>> AskAsync<T>(Func<StoreTables, CancellationToken, Task<T>> ask, CancellationToken cancellationToken) =>
        AskAsync(ask, AcceptsMinority, cancellationToken);

    /// <summary>
    /// Sends a write to every table service, and waits for a majority of the acceptors. During a change of acceptors, the majority is that
    /// of the new set (<see cref="AcceptorPlan.Newest"/>).
    /// </summary>
    /// <exception cref="StoreException">No majority answers.</exception>
    public async ValueTask WriteAsync(Func<StoreTables, CancellationToken, ValueTask> write, CancellationToken cancellationToken) =>
        await AskAsync(
            async (tables, token) =>
            {
                await write(tables, token);
                return true;
            },
            acceptsMinority: false, cancellationToken);

    /// <summary>
    /// Calls <paramref name="write"/> with the table service and the number of each acceptor, and waits for all the calls.
    /// </summary>
    /// <exception cref="StoreException">At least one of the writes has failed.</exception>
    public Task WriteEachAsync(Func<StoreTables, int, Task> write, CancellationToken cancellationToken) =>
        Task.WhenAll(plan().All.Select(async place => await write(await Of(place).RequireAsync(cancellationToken), place.Number)));

    /// <summary>
    /// Runs a write in the table service of each retired acceptor, and ignores failures. The service's status already reports the retired
    /// acceptors that are unreachable.
    /// </summary>
    public Task TryWriteRetiredAsync(Func<StoreTables, CancellationToken, ValueTask> write, CancellationToken cancellationToken) =>
        Task.WhenAll(plan().Retired.Select(async place =>
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(Timeouts.Acceptor);
            try
            {
                await write(await OfRetired(place).VerifyAsync(limit.Token), limit.Token);
            }
            catch (Exception error) when (error is StoreException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
            }
        }));

    /// <summary>Sends a request to the table service of one acceptor, with the same timeout as a vote.</summary>
    /// <exception cref="StoreException">The acceptor is lost, or its table service does not answer.</exception>
    public async Task<T> AskOneAsync<T>(
        AcceptorPlace place, Func<StoreTables, CancellationToken, Task<T>> ask, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Timeouts.Acceptor, clock);
        await using var caller = cancellationToken.Register(limit.Cancel);
        try
        {
            return await ask(await Of(place).RequireAsync(limit.Token), limit.Token).WaitAsync(limit.Token);
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw new StoreException($"The {search.Words.Service} of acceptor {place.Number} did not answer in time.", error);
        }
        catch (FormatException error)
        {
            throw new StoreException($"The row of acceptor {place.Number} cannot be read: {error.Message}.", error);
        }
    }

    private async Task<IReadOnlyList<T>> AskAsync<T>(
        Func<StoreTables, CancellationToken, Task<T>> ask, bool acceptsMinority, CancellationToken cancellationToken)
    {
        var known = plan();
        var sent = new ConcurrentDictionary<StoreTables, Lazy<Task<T>>>();
        var calls = known.All.ToDictionary(place => place, place => AskOneAsync(place, AskOnceAsync, cancellationToken));
        var (answers, failure) = await MajorityAnswers.AskAsync(known.Newest, place => calls[place]);
        cancellationToken.ThrowIfCancellationRequested();
        return failure is null || (acceptsMinority && answers.Count > 0)
            ? answers
            : throw new StoreException($"No majority of the store's {search.Words.Service}s answers. {failure}");

        Task<T> AskOnceAsync(StoreTables tables, CancellationToken token) =>
            sent.GetOrAdd(tables, new Lazy<Task<T>>(() => ask(tables, token))).Value;
    }

    private AcceptorAccount Open(AcceptorPlace place)
    {
        var isNew = place.Number > addresses.AtOpening?.Highest && place.At.Length > 0;
        return new AcceptorAccount(store, place.Number, CandidatesFor(place), !AreCopies, isNew, clock, () => VotesOf(place.Number))
        {
            Refusal = AreCopies ? null : addresses.FindRefusal(place),
        };
    }

    private StoreTables[] CandidatesFor(AcceptorPlace place)
    {
        if (place.At.Length > 0 && !AreCopies)
        {
            return [addresses.Resolve(place).Tables];
        }

        var holders = search.Rows.Where(one => one.Row.Acceptor == place.Number).ToArray();
        return holders.FirstOrDefault(one => one.Service.IsOriginal(one.Row)).Service is { } original
            ? [original]
            : [.. holders.Select(one => one.Service), .. search.Services.Except(search.Rows.Select(one => one.Service))];
    }
}
