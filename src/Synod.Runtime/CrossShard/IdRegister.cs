namespace Synod.Runtime;

/// <summary>
/// The register of ids in the process that leads shard 0 (docs/internals/cross-shard.md, "Unique ids"). Its claims are only in memory. So
/// it begins a term before its first claim: it writes a higher number into every shard's chain, and from then on the homes refuse commands
/// that were claimed in an older one.
/// </summary>
/// <remarks>A second register of the same ledger ends the terms of the first and the reverse. That slows both and harms neither.</remarks>
/// <param name="shards">The ledger's shards, in the order of their numbers.</param>
/// <param name="options">The timeouts.</param>
public sealed class IdRegister(IReadOnlyList<IShard> shards, ShardOptions options, TimeProvider time) : IIdRegister
{
    private readonly object _lock = new();

    // Both guarded by _lock. There are no claims before the first term, and between two.
    private TermClaims? _claims;
    private Task _beginning = Task.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask<IdClaim> ClaimAsync(IdsAndHomes ids, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task beginning;
            lock (_lock)
            {
                // Only a new term ends a claim whose process was lost, or whose outcome is unknown.
                if (_claims?.OldestSince is { } since && time.GetElapsedTime(since) > options.ClaimTimeout)
                {
                    _claims = null;
                }

                if (_claims is not null)
                {
                    return _claims.Claim(ids, time.GetTimestamp());
                }

                beginning = _beginning = _beginning.IsCompleted ? BeginTermAsync() : _beginning;
            }

            await beginning.WaitAsync(cancellationToken);
        }
    }

    /// <inheritdoc/>
    public ValueTask ReleaseAsync(IdRelease release)
    {
        lock (_lock)
        {
            if (_claims is not null && release.Term == _claims.Term)
            {
                _claims.Release(release);
                if (release.IsTermOver)
                {
                    _claims = null;
                }
            }
        }

        return default;
    }

    /// <summary>
    /// The pause of a process that has lost to a newer term so many times in a row. It grows, so that the winner gets its commands through
    /// before it loses in turn.
    /// </summary>
    internal static TimeSpan PauseAfter(int losses, ShardOptions options) => losses <= 1
        ? TimeSpan.Zero
        : TimeSpan.FromMilliseconds(
            Math.Ceiling(Math.Min(options.BackoffMin.TotalMilliseconds * Math.Pow(2, losses), options.BackoffMax.TotalMilliseconds)));

    private async Task BeginTermAsync()
    {
        // Yields, since the caller holds the lock. The author is then cleared: the caller is not the author of the term's entries.
        await Task.Yield();
        Authorship.Current = AuthorId.None;
        var start = time.GetTimestamp();
        for (var losses = 1; !await TryBeginTermAsync(); losses++)
        {
            if (time.GetElapsedTime(start) > options.SubmitTimeout)
            {
                throw new UnavailableException(UnavailableReason.TermOver, "Another process competes for the ledger's register of ids.");
            }

            await Task.Delay(PauseAfter(losses, options), time);
        }
    }

    private async Task<bool> TryBeginTermAsync()
    {
        // All shards are read: after a restore any of them may have the newest term.
        var read = await Task.WhenAll(shards.Select(ReadTermAsync));
        var term = read.Max(TermSetting.TermIn) + 1;

        // Shard 0 is written first. If two registers have read the same term there, only one write succeeds.
        if (await TryWriteAsync(shards[0], read[0], term) is not { } first)
        {
            return false;
        }

        var others = await Task.WhenAll(shards.Skip(1).Select(shard => TryWriteAsync(shard, read[shard.Key.Number], term)));
        if (others.Contains(null))
        {
            return false;
        }

        lock (_lock)
        {
            _claims = new TermClaims(term, [first, .. others.Select(height => height.GetValueOrDefault())]);
        }

        return true;
    }

    private static async Task<Setting?> ReadTermAsync(IShard shard)
    {
        await shard.ConfirmAsync(CancellationToken.None);
        return (await shard.SettingsAsync(CancellationToken.None)).FirstOrDefault(setting => setting.Name == TermSetting.Name);
    }

    /// <summary>The height of the block that has the term in a new entry; null if the shard's term has changed since it was read.</summary>
    private static async Task<ulong?> TryWriteAsync(IShard shard, Setting? read, long term) =>
        (await shard.SubmitAsync([TermSetting.Change(read, term)], CancellationToken.None))[0] switch
        {
            // A repeat may be the entry of another register with the same number.
            CommandResult.Done { IsRepeat: false } done => done.Place.Height,
            CommandResult.Failed { Why: UnavailableException why } => throw new UnavailableException(why.Reason, why.Message, why),
            CommandResult.Failed { Why: var unknown } => throw new UnavailableException(
                UnavailableReason.NoQuorum,
                $"Shard {shard.Key} does not answer, and a new transaction id must be checked on every shard.", unknown),
            _ => null,
        };
}
