using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// The decided legs that one read has met on shards that cannot write, as on a full disk. The read adds them to its result instead of
/// having them recorded (docs/internals/cross-shard.md, "Reads of a shard that cannot write").
/// </summary>
/// <param name="ledger">The shards.</param>
internal sealed class UnrecordedLegs(CrossShardLedger ledger)
{
    // The result of each account's newest check, if its shard could not write then.
    private readonly Dictionary<AccountId, DecidedLegs> _accounts = [];

    /// <summary>Lists the decided legs that a shard has not posted. Their positions are after every entry.</summary>
    /// <exception cref="UnavailableException">A coordinator shard or the participant does not respond.</exception>
    public static async Task<PostedLeg[]> ListPostingsAsync(
        CrossShardLedger ledger, IShard participant, CancellationToken cancellationToken)
    {
        var legs = await ledger.Reconciler.ListAllAsync(participant, cancellationToken);
        var decisions = await ledger.Resolver.ReadDecisionsAsync(participant, legs.Holds, cancellationToken);
        var posted = decisions.FindAll(leg => leg.Decision.Outcome == HoldOutcome.Committed);
        AccountId[] accounts = [.. posted.SelectMany(leg => leg.Hold.Transfers).Select(OwnAccountOf).Distinct()];
        var assets = accounts.Zip(await participant.RunAsync(new FindAssets(accounts), cancellationToken)).ToDictionary();
        return
        [
            .. posted.Select(leg => new PostedLeg(
                ulong.MaxValue, leg.Hold.Home, leg.Decision.Decision.Position, leg.Decision.Posted!,
                new ValueList<Asset>([.. leg.Hold.Transfers.Select(transfer => assets[OwnAccountOf(transfer)]!.Value)]),
                leg.Decision.EffectiveAt!.Value)),
        ];

        AccountId OwnAccountOf(Transfer transfer) =>
            ledger.Layout.ShardOf(transfer.Debit) == participant.Key.Number ? transfer.Debit : transfer.Credit;
    }

    /// <summary>Like <see cref="LegReconciler.RefreshAsync"/>, but remembers the decisions if the shard cannot record them.</summary>
    /// <exception cref="UnavailableException">A coordinator shard or the participant does not respond.</exception>
    public async Task<ReadCheck> RefreshAsync(IShard participant, IReadOnlyList<SeenLegs> seen, CancellationToken cancellationToken)
    {
        try
        {
            var check = await ledger.Reconciler.RefreshAsync(participant, seen, cancellationToken);
            foreach (var legs in seen)
            {
                _accounts.Remove(legs.Account);
            }

            return check;
        }
        catch (UnavailableException e) when (e.InnerException is LegsNotRecordedException)
        {
            return await RememberAsync(participant, seen, cancellationToken);
        }
    }

    /// <summary>Returns an account of a read that stands, as it will be once its shard has recorded the decisions.</summary>
    public ListedAccount AddTo(ListedAccount account) =>
        account.Legs is not null && _accounts.TryGetValue(account.Account.Id, out var legs) ? legs.AddTo(account) : account;

    /// <inheritdoc cref="AddTo(ListedAccount)"/>
    public AccountView? AddTo(AccountView? view)
    {
        if (view is null || _accounts.Count == 0)
        {
            return view;
        }

        var decided = AddTo(new ListedAccount(view.Seen.Shard, view.Account, view.Holds) { Legs = view.Legs });
        return view with { Account = decided.Account, Holds = decided.Holds, Legs = decided.Legs };
    }

    // The coordinator shards respond at different moments. So a read stands only if the checks before and after it have found the same
    // legs as the read, with the same decisions. Decisions only accumulate, so these were also the decisions at the moment of the read.
    private async Task<ReadCheck> RememberAsync(IShard participant, IReadOnlyList<SeenLegs> seen, CancellationToken cancellationToken)
    {
        AccountId[] ids = [.. seen.Select(legs => legs.Account).Distinct()];
        var listed = (await participant.RunAsync(new ListAccountLegs(ids), cancellationToken)).Accounts;
        var cursors = listed.SelectMany(account => account.Legs?.Cursors ?? Enumerable.Empty<HomeCursor>()).Distinct();
        var changes = await Task.WhenAll(
            cursors.Select(cursor => ledger.Reconciler.AdvanceAsync(participant, cursor, ids, cancellationToken)));
        if (Array.Exists(changes, home => home.AffectsRead))
        {
            return ReadCheck.Outdated;
        }

        var holds = listed.SelectMany(account => account.Holds).DistinctBy(hold => hold.Position);
        var decisions = (await ledger.Resolver.ReadDecisionsAsync(participant, holds, cancellationToken))
            .ToLookup(leg => leg.Hold.Position);
        var now = listed.ToDictionary(
            account => account.Account.Id,
            account => DecidedLegs.Of(account, [.. account.Holds.SelectMany(hold => decisions[hold.Position])]));
        var stands = seen.All(legs => now.TryGetValue(legs.Account, out var found)
            && found.AreThoseOf(legs) && found == _accounts.GetValueOrDefault(legs.Account));
        foreach (var (id, legs) in now)
        {
            _accounts[id] = legs;
        }

        return stands ? ReadCheck.Stands : ReadCheck.Outdated;
    }

    /// <summary>All prepared legs of an account, and what their coordinator shards have decided. No member depends on marks.</summary>
    /// <param name="Newest">The position of the newest leg.</param>
    /// <param name="Prepared">The sum of all legs, as the account's shard has them.</param>
    /// <param name="Posted">The part that is posted.</param>
    /// <param name="Pending">The part that belongs to open pending transactions.</param>
    /// <param name="PendingCount">The number of those transactions.</param>
    /// <param name="Undecided">The legs without a decision.</param>
    private sealed record DecidedLegs(ulong? Newest, Held Prepared, Held Posted, Held Pending, int PendingCount, ValueList<Hold> Undecided)
    {
        public static DecidedLegs Of(ListedAccount account, (Hold Hold, HoldDecision Decision)[] unmarked)
        {
            var id = account.Account.Id;
            var byOutcome = unmarked.ToLookup(leg => leg.Decision.Outcome);
            var posted = byOutcome[HoldOutcome.Committed].Select(leg => leg.Hold with { Transfers = leg.Decision.Posted! });
            var pending = byOutcome[HoldOutcome.Reserved].Select(leg => leg.Hold).ToArray();
            return new DecidedLegs(
                account.Legs?.Newest,
                account.SumHeld(),
                LegSummary.Sum(id, posted, null),
                LegSummary.Sum(id, pending, null) + (account.Legs?.Marked ?? default),
                pending.Length + (account.Legs?.MarkedCount ?? 0),
                new ValueList<Hold>([.. byOutcome[HoldOutcome.Undecided].Select(leg => leg.Hold)]));
        }

        // With the same newest leg, the later of two reads can only lack legs or parts of them, which would lower its sum.
        public bool AreThoseOf(SeenLegs seen) =>
            Newest == seen.Summary.Newest && Prepared == LegSummary.Sum(seen.Account, seen.Holds, seen.Summary);

        public ListedAccount AddTo(ListedAccount account)
        {
            var totals = account.Account.Totals;
            totals = totals with
            {
                DebitsPosted = new Amount(totals.DebitsPosted.Value + Posted.Debits),
                CreditsPosted = new Amount(totals.CreditsPosted.Value + Posted.Credits),
            };
            return account with
            {
                Account = account.Account with { Totals = totals },
                Holds = Undecided.ToArray(),
                Legs = account.Legs! with
                {
                    Unlisted = Pending,
                    Marked = Pending,
                    MarkedCount = PendingCount,
                    HasMore = false,
                    Unposted = Posted,
                },
            };
        }
    }
}
