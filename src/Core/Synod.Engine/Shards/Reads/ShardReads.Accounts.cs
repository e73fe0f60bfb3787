using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>Accounts, now and as of a block or a time.</content>
internal sealed partial class ShardReads
{
    /// <summary>The cached Bloom filters that let a search of accounts skip metadata that cannot match.</summary>
    public MetadataFilters MetadataFilters { get; } = new();

    /// <summary>
    /// An account at a past point; null if it did not exist. The past never changes, so leadership need not be confirmed.
    /// </summary>
    public async ValueTask<AccountView?> FindAccountAsync(AccountId id, AsOf asOf, CancellationToken cancellationToken)
    {
        await _leadership.ReachAsync(asOf, cancellationToken);
        var row = asOf.Time is { } time
            ? await _chain.Index.BlockAtAsync(Key, time, cancellationToken)
            : await _chain.Index.BlockAsync(Key, asOf.Height ?? _chain.Read(s => s.Height), cancellationToken);
        var (account, place) = _chain.Read(s => (s.TryGetAccount(id, out var a) ? a : null, s.PlaceOf(id)));
        if (account is null || row is null || EndOf(row) <= account.OpenedAt)
        {
            return null;
        }

        var end = EndOf(row);
        var lines = await _chain.Index.StatementAsync(Key, new AccountRef(id, place), end, 1, cancellationToken);
        var then = await AsItWasAsync(account, end, cancellationToken) with { Totals = lines is [var last] ? last.Totals : default };
        return await ViewAsync(then, new Seen(Key.Number, row.Height, row.Hash), cancellationToken);
    }

    /// <summary>
    /// Builds the view of an account's current state. It includes the amounts set aside for undecided cross-shard transactions, the grants
    /// (credits that expire) and the debit limits.
    /// </summary>
    public async ValueTask<AccountView> ViewAsync(PresentAccount present, Seen seen, CancellationToken cancellationToken)
    {
        var limits = UsageOf(present.Limits);
        return await ViewAsync(present.Account, seen, cancellationToken) with
        {
            Holds = present.Legs.Holds,
            Legs = present.Legs.Summary,
            Grants = present.Grants,
            DebitLimits = limits,
        };
    }

    /// <summary>
    /// Returns how much of each debit limit is used now. The result depends on the shard's clock, because a limit resets when its period
    /// ends, without a new block.
    /// </summary>
    /// <exception cref="UnavailableException">The limits need the ledger's time zone, which this machine does not know.</exception>
    public IReadOnlyList<DebitLimitUsage> UsageOf(AccountLimits? limits)
    {
        if (limits is null)
        {
            return [];
        }

        return limits.At(_leadership.Role.ReadClock().Time, Calendar) ?? throw LedgerCalendars.MissingForLimits();
    }

    /// <summary>Builds the view of an account by reading its opening time and its metadata from their blocks.</summary>
    public async ValueTask<AccountView> ViewAsync(Account account, Seen seen, CancellationToken cancellationToken)
    {
        var block = await _blocks.OfEntryAsync(account.OpenedAt, cancellationToken);
        var openedAt = block.Entry(account.OpenedAt).Timestamp;
        var index = account.OpenedAt;
        if (account.Change is { } change && change.MetadataIndex != index)
        {
            index = change.MetadataIndex;
            block = await _blocks.OfEntryAsync(index, cancellationToken);
        }

        var salt = block.AttachmentOf(index)?.Salt.ToArray();
        return new AccountView(account, openedAt, block.MetadataOf(index), salt, seen);
    }

    /// <summary>Loads the blocks that the views of these accounts need, all at once.</summary>
    public ValueTask<int> PrefetchAsync(IEnumerable<Account?> accounts, CancellationToken cancellationToken) => _blocks.PrefetchAsync(
        [.. accounts.SelectMany(account => new[] { account?.OpenedAt, account?.Change?.MetadataIndex }).OfType<ulong>()],
        cancellationToken);

    /// <summary>
    /// Returns the account with the overdraft, status and metadata position that it had when the tree had <paramref name="size"/> entries.
    /// It finds them by following the account's changes backwards. The totals of the result are still the current ones.
    /// </summary>
    private async ValueTask<Account> AsItWasAsync(Account account, ulong size, CancellationToken cancellationToken)
    {
        if (account.Change is not { } newest || newest.Index < size)
        {
            return account;
        }

        (AccountChanged Entry, ulong Index)? last = null;
        var index = newest.Index;
        while (index != account.OpenedAt)
        {
            var entry = (AccountChanged)(await _blocks.OfEntryAsync(index, cancellationToken)).Entry(index);
            if (index < size)
            {
                last ??= (entry, index);
                if (entry.Metadata is not null)
                {
                    break;
                }
            }

            index = entry.Before;
        }

        if (last is var (then, at))
        {
            return account with { Overdraft = then.Overdraft, Status = then.Status, Change = new AccountChange(then.Revision, at, index) };
        }

        var opened = (AccountOpened)(await _blocks.OfEntryAsync(index, cancellationToken)).Entry(index);
        return account with { Overdraft = opened.Overdraft, Status = AccountStatus.Open, Change = null };
    }
}

/// <summary>A snapshot of everything that a shard's state has about one account. It stays valid after the state has changed.</summary>
internal sealed record PresentAccount(
    Account Account, int Place, (IReadOnlyList<Hold> Holds, LegSummary? Summary) Legs, IReadOnlyList<Grant> Grants, AccountLimits? Limits)
{
    public static PresentAccount? FindIn(ShardState state, AccountId id) => state.TryGetAccount(id, out var account)
        ? new(account, state.PlaceOf(id), state.Legs.Of(id, AccountView.MaxPendingLegs), state.GrantsOf(id), state.LimitsOf(id))
        : null;
}
