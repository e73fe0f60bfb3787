using System.Text.Json;
using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// Reads and writes a store's plan (the record of its acceptors), for a store that keeps the plan on those acceptors themselves. Each
/// revision is decided by Paxos, so all processes agree on the acceptors without depending on any single one.
/// </summary>
/// <remarks>
/// Revision n of the plan is slot n of a dedicated chain. It is decided by the acceptors that revision n - 1 names in
/// <see cref="AcceptorPlan.Newest"/>. Unlike other chains, this one is never copied to new acceptors. Instead, each acceptor has a copy of
/// the plan in its description (its stored metadata). A reader that cannot reach a majority of the acceptors that it knows looks for a
/// newer plan in those copies.
/// </remarks>
/// <param name="store">The store's acceptors, which are updated with each newer plan that is read.</param>
/// <param name="open">Opens an acceptor for <see cref="Chain"/>; returns null for one that is lost.</param>
/// <param name="readCopies">
/// Reads the copy of the plan that each acceptor of the given plan keeps. It skips the acceptors that cannot be reached.
/// </param>
/// <param name="tell">Stores a copy of the given plan on a majority of that plan's next set of acceptors, or throws.</param>
public sealed class DecidedPlans(
    StoreAcceptors store, Func<AcceptorPlace, IAcceptor?> open,
    Func<AcceptorPlan, CancellationToken, Task<IEnumerable<AcceptorPlan>>> readCopies, Func<AcceptorPlan, CancellationToken, Task> tell,
    IEntropy entropy, TimeProvider time)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private readonly ValueSlots _slots = new(entropy, time);
    private readonly AcceptorPlan _first = store.Plan;

    /// <summary>The key of the chain in which each revision of the plan (the store's record of its acceptors) is decided.</summary>
    public static ShardKey Chain { get; } = new(LedgerName.Directory, 103);

    /// <summary>
    /// True if reads must not write to the acceptors. A read then cannot complete an undecided slot, so it may return a plan (the record of
    /// the acceptors) that was only proposed. Such a result cannot be built on, so each read starts again from the store's first plan.
    /// </summary>
    public bool ReadsOnly { get; init; }

    /// <summary>Reads the newest plan, which is the store's record of its acceptors.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async ValueTask<AcceptorPlan> ReadAsync(CancellationToken cancellationToken)
    {
        var known = ReadsOnly ? _first : store.Plan;
        while (await FindNewerAsync(known, cancellationToken) is { } newer)
        {
            if (ReadsOnly)
            {
                store.Assume(newer);
                known = newer;
            }
            else
            {
                await store.AdoptAsync(newer);
                known = store.Plan;
            }
        }

        return known;
    }

    /// <summary>
    /// Proposes the next revision of the plan, the store's record of its acceptors. Returns false if it does not directly follow the newest
    /// known revision, or if another plan was decided instead.
    /// </summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer: it may or may not be decided.</exception>
    public async ValueTask<bool> TryWriteAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        var known = store.Plan;
        if (known.Revision != plan.Revision - 1)
        {
            return false;
        }

        // Before a change of the acceptors completes, give the new set a copy of the current plan, which commits the store to that set.
        // Only the old set has voted on this plan, and the old set may be switched off after the change.
        if (known.Stage == ChangeStage.Binding)
        {
            await tell(known, cancellationToken);
        }

        var own = JsonSerializer.SerializeToUtf8Bytes(plan, Json);
        var decided = await _slots.DecideAsync(SetAfter(known), new Slot((ulong)plan.Revision), own, cancellationToken);
        return decided!.Value.Span.SequenceEqual(own);
    }

    private async Task<AcceptorPlan?> FindNewerAsync(AcceptorPlan known, CancellationToken cancellationToken)
    {
        try
        {
            var found = await _slots.FindAsync(SetAfter(known), new Slot((ulong)known.Revision + 1), ReadsOnly, cancellationToken);
            return found is { } value ? JsonSerializer.Deserialize<AcceptorPlan>(value.Span, Json) : null;
        }
        catch (NoQuorumException)
        {
            var copies = await readCopies(known, cancellationToken);
            var newest = copies.Append(ReadsOnly ? known : store.Plan).MaxBy(plan => plan.Revision)!;
            if (newest.Revision == known.Revision)
            {
                throw;
            }

            return newest;
        }
    }

    private AcceptorSet SetAfter(AcceptorPlan plan) => new([.. plan.Newest.Select(open)], Timeouts.Acceptor, time)
    {
        Numbers = [.. plan.Newest.Select(place => place.Number)],
        YieldsAtOnce = true,
        Presence = ((IStoreAcceptors)store).Presence,
    };
}
