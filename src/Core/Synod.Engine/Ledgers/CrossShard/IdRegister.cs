using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Prevents two shards of a ledger from accepting the same transaction id, by tracking the ids that are in flight to each shard
/// (docs/internals/cross-shard.md, "Unique ids"). It runs in the process that leads shard 0. Its claims (reservations of ids) are only in
/// memory, so a new register must fence off the claims of earlier ones. Before its first claim it therefore begins a <em>term</em>: it
/// writes a higher number into every shard's chain, and from then on the shards refuse ids that were claimed in an older term.
/// </summary>
/// <remarks>If two registers of one ledger run at once, each keeps ending the other's term. That slows both, but is safe.</remarks>
/// <param name="shards">The ledger's shards, in the order of their numbers.</param>
/// <param name="options">The timeouts.</param>
internal sealed class IdRegister(IReadOnlyList<IShard> shards, ShardOptions options, TimeProvider time) : IIdRegister
{
    private readonly object _lock = new();

    // Both guarded by _lock. _claims is null before the first term, and while a new term has yet to begin.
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
                // A reservation of ids this old will probably never be released: its process has crashed, or its outcome is unknown. The
                // only safe way to end it is a new term, which makes the shards refuse all earlier reservations. So begin one.
                if (_claims?.OldestSince is { } since && time.GetElapsedTime(since) > options.ClaimTimeout)
                {
                    _claims = null;
                }

                if (_claims is not null)
                {
                    return _claims.Claim(ids, time.GetTimestamp());
                }

                if (_beginning.IsCompleted)
                {
                    _beginning = BeginTermAsync();
                }

                beginning = _beginning;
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
    /// Returns the backoff for a process whose id reservations were voided (fenced) <paramref name="losses"/> times in a row, because a
    /// competing process began a newer term. The backoff grows exponentially, so that the competing process can finish its commands before
    /// it is fenced in turn.
    /// </summary>
    internal static TimeSpan PauseAfter(int losses, ShardOptions options) => losses <= 1
        ? TimeSpan.Zero
        : TimeSpan.FromMilliseconds(
            Math.Ceiling(Math.Min(options.BackoffMin.TotalMilliseconds * Math.Pow(2, losses), options.BackoffMax.TotalMilliseconds)));

    private async Task BeginTermAsync()
    {
        // Yield, since the caller holds the lock. Then clear the author, so that the term's entries are not attributed to the client whose
        // request happened to start the term.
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
        // All shards are read: after a restore any of them may have the highest term (the id register's fencing number).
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
        await shard.RunAsync(ConfirmLeadership.Instance, CancellationToken.None);
        return (await shard.RunAsync(ListSettings.Instance, CancellationToken.None))
            .FirstOrDefault(setting => setting.Name == TermSetting.Name);
    }

    /// <summary>
    /// Writes a term (the id register's fencing number) to a shard, and returns the height of the block with the new entry. Returns null if
    /// the shard's term has changed since it was read.
    /// </summary>
    private static async Task<ulong?> TryWriteAsync(IShard shard, Setting? read, long term) =>
        (await shard.SubmitAsync([TermSetting.Change(read, term)], default, CancellationToken.None))[0] switch
        {
            // Only a new entry counts. An idempotent retry may have matched the entry of another register that chose the same term.
            CommandResult.Done { IsRepeat: false } done => done.Place.Height,
            CommandResult.Failed { Why: UnavailableException why } => throw new UnavailableException(why.Reason, why.Message, why),
            CommandResult.Failed { Why: var unknown } => throw new UnavailableException(
                UnavailableReason.NoQuorum,
                $"Shard {shard.Key} does not answer, and a new transaction id must be checked on every shard.", unknown),
            _ => null,
        };
}
