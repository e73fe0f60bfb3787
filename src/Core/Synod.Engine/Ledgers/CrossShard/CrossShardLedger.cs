using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>The state and helpers that all transactions across the shards of one ledger share.</summary>
/// <param name="shards">The shards, in the order of their numbers.</param>
/// <param name="layout">Maps each account of the ledger to its shard.</param>
/// <param name="options">The timeouts.</param>
internal sealed class CrossShardLedger(IReadOnlyList<IShard> shards, ShardLayout layout, ShardOptions options, TimeProvider time)
{
    // Up to this many commits of cross-shard transactions wait for the receiving shard's next block, instead of starting one. More commits
    // get a block of their own, since they would delay the clients of that next block.
    private const int MaxRiders = 16;

    // The pause before a read is repeated because an account has more undecided legs than a read lists.
    private static readonly TimeSpan CrowdedPause = TimeSpan.FromMilliseconds(50);

    private LegReconciler? _reconciler;
    private ReservationFollower? _follower;

    /// <summary>The shards, in the order of their numbers.</summary>
    public IReadOnlyList<IShard> Shards => shards;

    /// <summary>Maps each account of the ledger to its shard.</summary>
    public ShardLayout Layout => layout;

    /// <summary>
    /// Asks the coordinator shards for the outcome of cross-shard transactions, and commits or releases the other shards' parts
    /// accordingly.
    /// </summary>
    public LegResolver Resolver { get; } = new(shards, options.HoldTimeout);

    /// <summary>Brings all prepared legs of some accounts up to date.</summary>
    public LegReconciler Reconciler => LazyInitializer.EnsureInitialized(ref _reconciler, () => new(shards, Resolver));

    /// <summary>Tells the participants of changes to pending transactions.</summary>
    public ReservationFollower Follower => LazyInitializer.EnsureInitialized(ref _follower, () => new(this));

    /// <summary>Limits how much of the time the shards are paused for reads of consistent sums across shards.</summary>
    public PauseBudget Pauses { get; } = new(time);

    /// <summary>Tracks the shards that are currently slow, so that a <see cref="PaymentGroup"/> does not wait for them.</summary>
    public LateShards Late { get; } = new(shards.Count, time);

    /// <summary>Counts the running background tasks, such as those of <see cref="InBackground"/>.</summary>
    public WorkCount Background { get; } = new();

    /// <summary>How long a read is repeated while writes invalidate it.</summary>
    public TimeSpan Patience => options.SubmitTimeout;

    /// <summary>The error for a read that concurrent writes have kept invalidating for longer than <see cref="Patience"/>.</summary>
    public static UnavailableException TooBusy => new(
        UnavailableReason.Overloaded, "The accounts change faster than they can be read together. Try again, or read fewer accounts.");

    /// <summary>
    /// Tells a shard to post its parts of cross-shard transactions that are decided. No client waits for these commits. If they are lost,
    /// the shard later asks the coordinator shard for the outcome.
    /// </summary>
    public static async Task CommitAsync(IShard participant, IReadOnlyList<Command> commits) => await participant.SubmitAsync(
        commits, new SubmitOptions { IsRider = commits.Count <= MaxRiders }, CancellationToken.None);

    /// <summary>
    /// Creates the retry state for a command that may be refused because of funds set aside for cross-shard transactions.
    /// </summary>
    public Contention NewContention() => new(Reconciler, options.SubmitTimeout, time);

    /// <summary>Returns the head of each shard. Each shard confirms its leadership first, so no head is older than this call.</summary>
    public async Task<ShardHead[]> HeadsAsync(CancellationToken cancellationToken) => await Task.WhenAll(shards.Select(async shard =>
    {
        await shard.RunAsync(ConfirmLeadership.Instance, cancellationToken);
        return await shard.RunAsync(ReadHead.Instance, cancellationToken);
    }));

    /// <summary>
    /// Waits until every shard's time has reached a date. Later decisions are then effective after it, unless they are backdated.
    /// </summary>
    /// <exception cref="NotYetException">The date is still to come.</exception>
    public async Task ReachAsync(Timestamp date, CancellationToken cancellationToken)
    {
        try
        {
            await Task.WhenAll(shards.Select(shard => shard.RunAsync(new ReachTime(date), cancellationToken).AsTask()));
        }
        catch (NotYetException e)
        {
            throw new NotYetException(e.Message) { IsDate = true };
        }
    }

    /// <summary>
    /// Runs a read so that it reflects every cross-shard transaction that was decided before it, even if a participant has not posted its
    /// part (its prepared leg) yet. After the read, the coordinator shards are asked about the prepared legs that it saw. If none of them
    /// is decided, the result stands. Otherwise the decided legs are committed or released, and the read is repeated.
    /// </summary>
    /// <param name="unrecorded">Collects the decisions that a shard cannot record; null to throw if there are any.</param>
    /// <returns>The read's result. Its marked legs belonged to open pending transactions throughout the read.</returns>
    /// <exception cref="UnavailableException">New decisions keep invalidating the read, or a shard does not answer.</exception>
    public async ValueTask<T> ReadAsync<T>(
        Func<ValueTask<T>> read, Func<T, IEnumerable<SeenLegs?>> legsIn, CancellationToken cancellationToken,
        UnrecordedLegs? unrecorded = null)
    {
        long? firstRepeat = null;
        var crowdedReads = 0;
        (T Answer, SeenLegs[] Seen)? reconciled = null;
        while (true)
        {
            var answer = await read();
            var seen = legsIn(answer).OfType<SeenLegs>().ToArray();

            // Without this, no read would stand while a busy coordinator shard keeps trimming its log past the cursor.
            if (reconciled is { } earlier && earlier.Seen.Length == seen.Length
                && earlier.Seen.Zip(seen).All(legs => legs.First.IsUnchangedIn(legs.Second)))
            {
                return earlier.Answer;
            }

            var worst = ReadCheck.Stands;
            foreach (var shard in seen.GroupBy(legs => legs.Shard))
            {
                var check = unrecorded is null
                    ? await Reconciler.RefreshAsync(shards[shard.Key], [.. shard], cancellationToken)
                    : await unrecorded.RefreshAsync(shards[shard.Key], [.. shard], cancellationToken);
                if (check > worst)
                {
                    worst = check;
                }
            }

            if (worst == ReadCheck.Stands)
            {
                return answer;
            }

            reconciled = worst == ReadCheck.StandsIfUnchanged ? (answer, seen) : null;

            // The first check does not count. After a restart it asks about every leg, which takes long although nothing changes.
            firstRepeat ??= time.GetTimestamp();
            if (time.GetElapsedTime(firstRepeat.Value) > Patience)
            {
                throw TooBusy;
            }

            // If a second read cannot list the unmarked legs either, many are undecided. Wait for their decisions or their timeout.
            if (Array.Exists(seen, legs => legs.Summary.HasMore) && ++crowdedReads > 1)
            {
                await Task.Delay(CrowdedPause, time, cancellationToken);
            }
        }
    }

    /// <summary>
    /// Fetches what a batch's cross-shard transactions need before they begin: their accounts' assets, and their last aborted attempts.
    /// Each shard gets at most one request for each of the two.
    /// </summary>
    public async ValueTask<(Dictionary<TransactionId, int> LastAborts, Dictionary<AccountId, Asset> Assets)> PriorFactsAsync(
        IReadOnlyList<(TransactionId Id, int Home, TransferList Transfers)> transactions, CancellationToken cancellationToken)
    {
        var accounts = transactions.SelectMany(t => t.Transfers).SelectMany(t => new[] { t.Debit, t.Credit }).Distinct()
            .GroupBy(a => layout.ShardOf(a), (shard, ids) => (Shard: shards[shard], Ids: ids.ToArray()))
            .ToArray();
        var homes = transactions.Select(t => (t.Home, t.Id)).Distinct()
            .GroupBy(t => t.Home, (home, ids) => (Shard: shards[home], Ids: ids.Select(t => t.Id).ToArray()))
            .ToArray();
        var assets = Task.WhenAll(accounts.Select(a => a.Shard.RunAsync(new FindAssets(a.Ids), cancellationToken).AsTask()));
        var aborts = Task.WhenAll(homes.Select(h => h.Shard.RunAsync(new FindLastAborts(h.Ids), cancellationToken).AsTask()));
        await Task.WhenAll(assets, aborts);
        return (
            homes.Zip(await aborts).SelectMany(h => h.First.Ids.Zip(h.Second)).ToDictionary(h => h.First, h => h.Second),
            accounts.Zip(await assets).SelectMany(a => a.First.Ids.Zip(a.Second))
                .Where(a => a.Second is not null).ToDictionary(a => a.First, a => a.Second!.Value));
    }

    /// <summary>
    /// Starts committing or releasing legs (the shards' parts of cross-shard transactions) in the background. A failure of a shard or store
    /// is ignored, because a later read or <see cref="HoldExpiry"/> resolves those legs.
    /// </summary>
    public void InBackground(Func<Task> work) => _ = RunInBackgroundAsync(work);

    /// <summary>Like <see cref="InBackground"/>, but the caller can wait for the work to end.</summary>
    public async Task RunInBackgroundAsync(Func<Task> work)
    {
        Background.Begin();
        try
        {
            await work();
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // Ignored: each participant later asks the coordinator shard about its unfinished parts of cross-shard transactions (see
            // HoldExpiry).
        }
        finally
        {
            Background.End();
        }
    }
}

/// <summary>
/// What a cross-shard transaction needs to know before its first attempt. These facts are fetched for a whole batch at once. They may be
/// stale, which wastes at most one attempt.
/// </summary>
/// <param name="IsKnown">True if the coordinator shard may already have a transaction with this id.</param>
/// <param name="LastAbort">The number of the transaction's last aborted attempt; 0 if there is none.</param>
/// <param name="Assets">The assets of the accounts that were found, for the whole batch.</param>
internal readonly record struct PriorFacts(bool IsKnown, int LastAbort, IReadOnlyDictionary<AccountId, Asset> Assets);
