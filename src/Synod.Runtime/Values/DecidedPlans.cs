using System.Text.Json;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>The plans of a store whose acceptors decide them.</summary>
/// <remarks>
/// Revision n is slot n of a chain of its own, decided by the newest set of revision n - 1. Its slots are never settled. Instead each
/// acceptor has a copy of the plan in its description, and a reader whose set is gone takes a newer plan from there.
/// </remarks>
/// <param name="store">Gets each plan that is read.</param>
/// <param name="open">Opens an acceptor for <see cref="Chain"/>; returns null for one that is lost.</param>
/// <param name="readCopies">Reads the descriptions that can be reached with a plan.</param>
/// <param name="tell">Writes a plan to the descriptions of a majority of its next set, or throws.</param>
public sealed class DecidedPlans(
    StoreAcceptors store, Func<AcceptorPlace, IAcceptor?> open,
    Func<AcceptorPlan, CancellationToken, Task<IEnumerable<AcceptorPlan>>> readCopies, Func<AcceptorPlan, CancellationToken, Task> tell,
    IEntropy entropy, TimeProvider time)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private readonly ValueSlots _slots = new(entropy, time);
    private readonly AcceptorPlan _first = store.Plan;

    /// <summary>The chain of the plans.</summary>
    public static ShardKey Chain { get; } = new(LedgerName.Directory, 103);

    /// <summary>True if a read must not write. Its plan may then be only proposed, so the next read does not build on it.</summary>
    public bool ReadsOnly { get; init; }

    /// <summary>Reads the newest plan.</summary>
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

    /// <summary>Decides a plan, if the newest one has the revision before it.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer: it may or may not be decided.</exception>
    public async ValueTask<bool> TryWriteAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        var known = store.Plan;
        if (known.Revision != plan.Revision - 1)
        {
            return false;
        }

        // Sends the binding plan to the next set. Only the old set has voted on it, and that set may be switched off after the change.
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
