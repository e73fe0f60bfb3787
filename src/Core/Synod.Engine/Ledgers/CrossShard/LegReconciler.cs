using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Brings the prepared legs of a participant's accounts up to date with their coordinator shards. It asks about each unmarked leg, but
/// about the marked ones only which have changed. So its cost does not grow with the number of pending transactions
/// (docs/internals/cross-shard.md, "Legs of pending transactions").
/// </summary>
/// <param name="shards">The ledger's shards, in the order of their numbers.</param>
/// <param name="resolver">Resolves single legs.</param>
internal sealed class LegReconciler(IReadOnlyList<IShard> shards, LegResolver resolver)
{
    /// <summary>The most unmarked legs that concurrent readers may each ask about. For more legs they take turns.</summary>
    public const int FewLegs = AccountView.MaxPendingLegs;

    private readonly Lock _lock = new();

    // Guarded by _lock. For each participant, completes when all callers so far have had their turn, or have given up.
    private readonly Task[] _turns = [.. shards.Select(_ => Task.CompletedTask)];

    /// <summary>Makes a participant record every earlier decision about the legs that it has now.</summary>
    /// <param name="participant">The shard.</param>
    /// <param name="accounts">Only the legs of these accounts; null for all.</param>
    /// <param name="cancellationToken">Stops the work.</param>
    /// <param name="before">Legs that were prepared at or after this position are left out.</param>
    /// <exception cref="UnavailableException">A coordinator shard or the participant does not respond.</exception>
    public async Task<ReconciledLegs> ReconcileAsync(
        IShard participant, AccountId[]? accounts, CancellationToken cancellationToken, ulong before = ulong.MaxValue)
    {
        var current = new Dictionary<int, ulong>();
        var legs = await ListAsync(participant, new ListLegs(accounts, before, FewLegs), current, cancellationToken);
        if (!legs.HasMore)
        {
            return new ReconciledLegs(legs, await resolver.ResolveAsync(participant, legs.Holds, cancellationToken));
        }

        // Synchronous continuations: otherwise WhenAll would leave the caller's scheduler.
        var turn = new TaskCompletionSource();
        Task earlier;
        lock (_lock)
        {
            earlier = _turns[participant.Key.Number];
            _turns[participant.Key.Number] = Task.WhenAll(earlier, turn.Task);
        }

        try
        {
            await earlier.WaitAsync(cancellationToken);
            var query = new ListLegs(accounts, legs.Newest!.Value + 1, LegResolver.HoldsAtOnce);
            return await ReconcileManyAsync(participant, query, current, cancellationToken);
        }
        finally
        {
            turn.SetResult();
        }
    }

    /// <summary>Lists all of a participant's legs that may have an earlier decision that it has not recorded.</summary>
    /// <exception cref="UnavailableException">A coordinator shard or the participant does not respond.</exception>
    public Task<OpenLegs> ListAllAsync(IShard participant, CancellationToken cancellationToken) =>
        ListAsync(participant, new ListLegs(null, ulong.MaxValue, int.MaxValue, ReadConsistency.Strong), [], cancellationToken);

    /// <summary>Checks the legs that a read has seen on one shard, and resolves those that have changed.</summary>
    /// <exception cref="UnavailableException">A coordinator shard or the participant does not respond.</exception>
    public async Task<ReadCheck> RefreshAsync(IShard participant, IReadOnlyList<SeenLegs> seen, CancellationToken cancellationToken)
    {
        var accounts = seen.Select(one => one.Account).ToArray();
        var cursors = seen.SelectMany(one => one.Summary.Cursors ?? Enumerable.Empty<HomeCursor>())
            .GroupBy(cursor => cursor.Home, (_, ofHome) => ofHome.MinBy(cursor => cursor.Position));
        var holds = seen.SelectMany(one => one.Holds).DistinctBy(hold => hold.Position).ToArray();
        if (seen.Any(one => one.Summary.HasMore)
            || Array.Exists(await AdvanceAllAsync(participant, cursors, accounts, cancellationToken), one => one.AffectsRead))
        {
            // A deposed leader may have listed only the older legs.
            var (listed, outcomes) = await ReconcileAsync(participant, accounts, cancellationToken);
            var isReconciled = outcomes.Settled == 0 && listed.Newest >= seen.Max(one => one.Summary.Newest);
            return isReconciled ? ReadCheck.StandsIfUnchanged : ReadCheck.Outdated;
        }

        // Also repeat the read if a transaction is newly found to be pending. It may have become pending only after the read, and after
        // another decision that the read missed.
        var open = await resolver.ResolveAsync(participant, holds, cancellationToken);
        return open.Settled > 0 || open.Reserved.Count > 0 ? ReadCheck.Outdated : ReadCheck.Stands;
    }

    /// <summary>Has a participant unmark the legs that their coordinator shard has changed since a cursor.</summary>
    /// <param name="participant">The shard.</param>
    /// <param name="cursor">Its cursor for the coordinator shard.</param>
    /// <param name="accounts">The accounts that the caller reads; null for all.</param>
    /// <param name="cancellationToken">Stops the work.</param>
    /// <returns>The cursor up to which the changes were read, and whether a leg of the accounts may have changed.</returns>
    /// <exception cref="UnavailableException">The coordinator shard or the participant does not respond.</exception>
    public async Task<(HomeCursor Through, bool AffectsRead)> AdvanceAsync(
        IShard participant, HomeCursor cursor, IReadOnlyList<AccountId>? accounts, CancellationToken cancellationToken)
    {
        var affectsRead = false;
        while (true)
        {
            var query = new ListReservationChanges(participant.Key.Number, cursor.Position, accounts);
            var changes = await shards[cursor.Home].RunAsync(query, cancellationToken);
            if (changes?.Through != cursor.Position)
            {
                await participant.RunAsync(new UnmarkLegs(cursor, changes), cancellationToken);
            }

            if (changes is null)
            {
                // Legs that are marked from now on include all earlier changes, even if the log loses their cursor too.
                await shards[cursor.Home].RunAsync(ConfirmLeadership.Instance, cancellationToken);
                var head = await shards[cursor.Home].RunAsync(ReadHead.Instance, cancellationToken);
                return (cursor with { Position = head.Entries }, true);
            }

            cursor = cursor with { Position = changes.Through };
            affectsRead |= changes.AffectsRead;
            if (!changes.HasMore)
            {
                return (cursor, affectsRead);
            }
        }
    }

    // Resolved legs leave the list, so each round asks for its beginning again. The last round sees all legs that remain, at one moment.
    private async Task<ReconciledLegs> ReconcileManyAsync(
        IShard participant, ListLegs query, Dictionary<int, ulong> current, CancellationToken cancellationToken)
    {
        var settled = 0;
        while (true)
        {
            var legs = await ListAsync(participant, query, current, cancellationToken);
            var open = await resolver.ResolveAsync(participant, legs.Holds, cancellationToken);
            if (!legs.HasMore)
            {
                open.Settled += settled;
                return new ReconciledLegs(legs, open);
            }

            settled += open.Settled;
            if (open.Undecided.Count + open.Refused.Count > query.Limit / 2)
            {
                query = query with { Limit = 2 * query.Limit };
            }
        }
    }

    /// <summary>Lists the unmarked legs at a moment when no marked leg has a change from before the caller began.</summary>
    /// <param name="current">For each coordinator shard that was asked since then, the cursor that includes all such changes.</param>
    private async Task<OpenLegs> ListAsync(
        IShard participant, ListLegs query, Dictionary<int, ulong> current, CancellationToken cancellationToken)
    {
        while (true)
        {
            var legs = await participant.RunAsync(query, cancellationToken);
            var behind = legs.Cursors.Where(cursor => !current.TryGetValue(cursor.Home, out var through) || cursor.Position < through);
            var advanced = await AdvanceAllAsync(participant, behind, query.Accounts, cancellationToken);
            foreach (var (through, _) in advanced)
            {
                current.TryAdd(through.Home, through.Position);
            }

            if (!Array.Exists(advanced, one => one.AffectsRead))
            {
                return legs;
            }
        }
    }

    private Task<(HomeCursor Through, bool AffectsRead)[]> AdvanceAllAsync(
        IShard participant, IEnumerable<HomeCursor> cursors, IReadOnlyList<AccountId>? accounts, CancellationToken cancellationToken) =>
        Task.WhenAll(cursors.Select(cursor => AdvanceAsync(participant, cursor, accounts, cancellationToken)));
}

/// <summary>What the coordinator shards' answers mean for a read, from best to worst.</summary>
internal enum ReadCheck
{
    /// <summary>It has missed no decision.</summary>
    Stands,

    /// <summary>The participant has now recorded every earlier decision, so the read missed none if its legs are still the same.</summary>
    StandsIfUnchanged,

    /// <summary>It must be repeated.</summary>
    Outdated,
}

/// <summary>The prepared legs of an account, as a read has seen them.</summary>
/// <param name="Shard">The number of the account's shard.</param>
/// <param name="Account">The account.</param>
/// <param name="Holds">The listed legs.</param>
/// <param name="Summary">The others.</param>
internal sealed record SeenLegs(int Shard, AccountId Account, IReadOnlyList<Hold> Holds, LegSummary Summary)
{
    /// <summary>Returns null for an account without legs.</summary>
    public static SeenLegs? Of(int shard, Account account, IReadOnlyList<Hold> holds, LegSummary? summary) =>
        summary is null ? null : new(shard, account.Id, holds, summary);

    /// <summary>Returns null if the account is missing, or has no legs.</summary>
    public static SeenLegs? Of(AccountView? view) => view is null ? null : Of(view.Seen.Shard, view.Account, view.Holds, view.Legs);

    /// <summary>True if a later read shows the same legs, and both have all legs of pending transactions marked.</summary>
    public bool IsUnchangedIn(SeenLegs later) =>
        Account == later.Account && !Summary.HasMore && !Holds.Any(hold => hold.IsPending)
        && Holds.Select(hold => hold.Position).SequenceEqual(later.Holds.Select(hold => hold.Position))
        && Summary == later.Summary with { Cursors = Summary.Cursors };
}

/// <summary>The result of <see cref="LegReconciler.ReconcileAsync"/>.</summary>
/// <param name="Listed">The legs before the last of them were resolved.</param>
/// <param name="Open">Their outcomes.</param>
internal sealed record ReconciledLegs(OpenLegs Listed, OpenHolds Open)
{
    /// <summary>The numbers of the shards that decide the legs of pending transactions.</summary>
    public IEnumerable<int> PendingHomes => Listed.Cursors.Select(cursor => cursor.Home).Union(Open.Reserved.Select(hold => hold.Home));
}
