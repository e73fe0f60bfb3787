namespace Synod.Runtime;

/// <summary>The state and helpers that all transactions across the shards of one ledger share.</summary>
/// <param name="shards">The shards, in the order of their numbers.</param>
/// <param name="layout">Where its accounts are.</param>
/// <param name="options">The timeouts.</param>
internal sealed class CrossShardLedger(IReadOnlyList<IShard> shards, ShardLayout layout, ShardOptions options, TimeProvider time)
{
    // More commits are worth a block of their own, and would delay the callers of the next one.
    private const int MaxRiders = 16;

    /// <summary>The shards, in the order of their numbers.</summary>
    public IReadOnlyList<IShard> Shards => shards;

    /// <summary>Where its accounts are.</summary>
    public ShardLayout Layout => layout;

    /// <summary>Asks homes about holds.</summary>
    public HoldResolver Resolver { get; } = new(shards, options.HoldTimeout);

    /// <summary>Limits the pauses that readers of sums ask of the shards.</summary>
    public PauseBudget Pauses { get; } = new(time);

    /// <summary>The shards that gathered payments do not wait for.</summary>
    public LateShards Late { get; } = new(shards.Count, time);

    /// <summary>Counts the work of <see cref="InBackground"/>.</summary>
    public WorkCount Background { get; } = new();

    /// <summary>How long a read is repeated while writes invalidate it.</summary>
    public TimeSpan Patience => options.SubmitTimeout;

    /// <summary>The failure of a read that was repeated for <see cref="Patience"/>.</summary>
    public static UnavailableException TooBusy => new(
        UnavailableReason.Overloaded, "The accounts change faster than they can be read together. Try again, or read fewer accounts.");

    /// <summary>Sends commits that no client waits for. A participant that misses them asks the home later.</summary>
    public static async Task CommitAsync(IShard participant, IReadOnlyList<Command> commits) => await participant.SubmitAsync(
        commits, new Validity { IsRider = commits.Count <= MaxRiders }, CancellationToken.None);

    /// <summary>For a command that may be refused because of holds.</summary>
    public Contention NewContention() => new(Resolver, options.SubmitTimeout, time);

    /// <summary>The newest block of each shard; no older than this call.</summary>
    public async Task<ShardHead[]> HeadsAsync(CancellationToken cancellationToken) => await Task.WhenAll(shards.Select(async shard =>
    {
        await shard.ConfirmAsync(cancellationToken);
        return await shard.HeadAsync(cancellationToken);
    }));

    /// <summary>
    /// Waits until every shard's time has reached a date. Later decisions are then effective after it, unless they are backdated.
    /// </summary>
    /// <exception cref="NotYetException">The date is still to come.</exception>
    public async Task ReachAsync(Timestamp date, CancellationToken cancellationToken)
    {
        try
        {
            await Task.WhenAll(shards.Select(shard => shard.ReachAsync(date, cancellationToken).AsTask()));
        }
        catch (NotYetException e)
        {
            throw new NotYetException(e.Message) { IsDate = true };
        }
    }

    /// <summary>
    /// Reads so that every decision from before the read is visible. After the read, the homes are asked about its holds. If none was
    /// decided, the answer stands; otherwise the decided legs are committed, and the read is repeated.
    /// </summary>
    /// <returns>The answer, and those of its holds that were reserved all the time.</returns>
    /// <exception cref="UnavailableException">New decisions keep invalidating the read, or a shard does not answer.</exception>
    public async ValueTask<(T Answer, IReadOnlySet<(int Shard, ulong Position)> Reserved)> ReadAsync<T>(
        Func<ValueTask<T>> read, Func<T, IEnumerable<(IShard Shard, IReadOnlyList<Hold> Holds)>> heldIn,
        CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var reserved = new HashSet<(int Shard, ulong Position)>();
        while (true)
        {
            var answer = await read();
            var hasChanged = false;
            foreach (var (shard, holds) in heldIn(answer))
            {
                if (holds.Count > 0)
                {
                    var open = await Resolver.ResolveAsync(shard, holds, cancellationToken);

                    // A reservation from after the read may follow a decision that the read has missed.
                    var known = reserved.Count;
                    reserved.UnionWith(open.Reserved.Select(h => (shard.Key.Number, h.Position)));
                    hasChanged |= open.Settled > 0 || reserved.Count > known;
                }
            }

            if (!hasChanged)
            {
                return (answer, reserved);
            }

            if (time.GetElapsedTime(start) > Patience)
            {
                throw TooBusy;
            }
        }
    }

    /// <summary>Fetches the facts that a batch's transactions need before they begin, with one request to each shard.</summary>
    public async ValueTask<(Dictionary<TransactionId, int> LastAborts, Dictionary<AccountId, Asset> Assets)> PriorFactsAsync(
        IReadOnlyList<(TransactionId Id, int Home, TransferList Transfers)> transactions, CancellationToken cancellationToken)
    {
        var accounts = transactions.SelectMany(t => t.Transfers).SelectMany(t => new[] { t.Debit, t.Credit }).Distinct()
            .GroupBy(a => layout.ShardOf(a), (shard, ids) => (Shard: shards[shard], Ids: ids.ToArray()))
            .ToArray();
        var homes = transactions.Select(t => (t.Home, t.Id)).Distinct()
            .GroupBy(t => t.Home, (home, ids) => (Shard: shards[home], Ids: ids.Select(t => t.Id).ToArray()))
            .ToArray();
        var assets = Task.WhenAll(accounts.Select(a => a.Shard.AssetsAsync(a.Ids, cancellationToken).AsTask()));
        var aborts = Task.WhenAll(homes.Select(h => h.Shard.LastAbortsAsync(h.Ids, cancellationToken).AsTask()));
        await Task.WhenAll(assets, aborts);
        return (
            homes.Zip(await aborts).SelectMany(h => h.First.Ids.Zip(h.Second)).ToDictionary(h => h.First, h => h.Second),
            accounts.Zip(await assets).SelectMany(a => a.First.Ids.Zip(a.Second))
                .Where(a => a.Second is not null).ToDictionary(a => a.First, a => a.Second!.Value));
    }

    /// <summary>Starts work that has no waiting caller. If it fails, a later read or the hold keeper does it.</summary>
    public void InBackground(Func<Task> work)
    {
        Background.Begin();
        _ = RunAsync();

        async Task RunAsync()
        {
            try
            {
                await work();
            }
            catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
            {
                // The participants ask by themselves (HoldExpiry).
            }
            finally
            {
                Background.End();
            }
        }
    }
}

/// <summary>
/// The facts with which a transaction across shards begins. They are fetched for a whole batch at once, and may be stale, which costs at
/// most one attempt.
/// </summary>
/// <param name="IsKnown">True if the transaction may have an entry at its home.</param>
/// <param name="LastAbort">The last attempt at it that its home has aborted; 0 for none.</param>
/// <param name="Assets">The assets of the accounts that were found, for the whole batch.</param>
internal readonly record struct PriorFacts(bool IsKnown, int LastAbort, IReadOnlyDictionary<AccountId, Asset> Assets);
