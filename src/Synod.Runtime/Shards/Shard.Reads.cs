namespace Synod.Runtime;

/// <content>Reads, which run concurrently with the loop.</content>
public sealed partial class Shard
{
    /// <summary>The shard's status. It needs no I/O, and is available in every state.</summary>
    public LedShard Status
    {
        get
        {
            var (height, timestamp) = Read(state => (state.Height, state.HeadTimestamp));
            return new LedShard(Key, _unavailable ?? FindClockDoubt(), height, timestamp, AheadOfClock, Waiting);
        }
    }

    /// <inheritdoc cref="ShardState.Deletions"/>
    public IReadOnlyDictionary<LedgerName, LedgerDeletion> Deletions => Read(state => state.Deletions);

    /// <summary>The damage that reads of the shard have found.</summary>
    public IReadOnlyList<ShardDamage> Damage => _chain.Index.Damage.All;

    /// <inheritdoc/>
    public ValueTask<ShardHead> HeadAsync(CancellationToken cancellationToken)
    {
        ThrowIfUnreadable();
        var clock = ReadClock();
        return new(_chain.Read(s => new ShardHead(
            _reads.SeenIn(s), s.TreeSize, s.TreeRoot, s.Digest, s.HeadTimestamp, s.AccountCount)
        {
            Closing = s.Closing,
            State = s.Stage.State,
            Timeline = s.Signers.TimelineOf(s.TreeSize),
            Now = clock.Time,
            AheadOfClock = clock.Ahead,
        }));
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<LedgerInfo>> LedgersAsync(CancellationToken cancellationToken) => ReadStateAsync(LedgerInfo.ListedIn);

    /// <inheritdoc/>
    public ValueTask<LedgerInfo?> FindListedAsync(LedgerName name, CancellationToken cancellationToken) =>
        ReadStateAsync(state => state.Ledgers.TryGetValue(name, out var entry) ? LedgerInfo.Of(entry, state) : null);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Setting>> SettingsAsync(CancellationToken cancellationToken)
    {
        ThrowIfUnavailable();
        return new(_chain.Read(state => state.Settings).Values.ToArray());
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<TransactionId>> KnownAmongAsync(
        IReadOnlyList<TransactionId> ids, ulong height, CancellationToken cancellationToken)
    {
        await CatchUpToAsync(height, cancellationToken);
        return [.. (await WithShardFailure(_chain.Index.FindTransactionsAsync(Key, ids, cancellationToken))).Keys];
    }

    /// <inheritdoc/>
    public ValueTask<T> AskAsync<T>(ShardQuestion<T> question, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(question);
        return WithShardFailure(question.AnswerAsync(_reads, cancellationToken));
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<AccountVersion>> ReadAccountsAsync(
        IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        WithShardFailure(_reads.ReadAccountsAsync(accounts, cancellationToken));

    /// <inheritdoc/>
    public ValueTask<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken) =>
        WithShardFailure(_reads.FindTransactionAsync(id, consistency, cancellationToken));

    /// <summary>True once the shard has read its whole chain.</summary>
    internal bool IsRecovered => IsCopy ? _unavailable is null : _recovered.Task.IsCompletedSuccessfully;

    /// <inheritdoc cref="FoundDamage.ForgetBlock"/>
    internal void ForgetDamage(ulong height) => _chain.Index.Damage.ForgetBlock(height);

    /// <summary>The checkpoint of the newest block.</summary>
    internal ValueTask<string> CheckpointAsync(CancellationToken cancellationToken) => _reads.CheckpointAsync(cancellationToken);

    bool ILeadership.IsCopy => IsCopy;

    SigningKeys ILeadership.Keys => _ports.Signer.Keys;

    WitnessCollector? ILeadership.Witnesses => _witnesses;

    void ILeadership.ThrowIfUnavailable() => ThrowIfUnavailable();

    void ILeadership.ThrowIfUnreadable() => ThrowIfUnreadable();

    ValueTask ILeadership.ReachAsync(AsOf asOf, CancellationToken cancellationToken) => ReachAsync(asOf, cancellationToken);

    // A deposed leader may lack a block that is known to be chosen.
    private ValueTask CatchUpToAsync(ulong height, CancellationToken cancellationToken) =>
        ReachAsync(new AsOf(height, null), cancellationToken);

    /// <summary>Reads the state in this process, without confirming leadership.</summary>
    private ValueTask<T> ReadStateAsync<T>(Func<ShardState, T> read)
    {
        ThrowIfUnreadable();
        return new(_chain.Read(read));
    }
}
