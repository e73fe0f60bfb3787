using Microsoft.Extensions.Logging;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// The member lists that this server's operator has given it for one consortium ledger (its <see cref="Runtime.Membership"/>): the current
/// list, and during a change also the next one. It owns the member's journal, and a <see cref="MemberContext"/> with network connections
/// for each of those lists that includes this member.
/// </summary>
internal sealed class GivenLists : IDisposable
{
    private readonly LedgerName _ledger;
    private readonly IMemberships _store;
    private readonly Func<MemberList, MemberContext> _open;
    private volatile MemberContext[] _contexts;

    /// <summary>Opens the member's journal and signing keys. It does not connect to the other members yet.</summary>
    public GivenLists(LedgerName ledger, IMemberships store, Membership membership, TimeProvider time, ILogger log)
    {
        _ledger = ledger;
        _store = store;
        Membership = membership;
        Journal = store.OpenJournal(ledger);
        _open = list => new MemberContext(store.Open(list, Name), Journal, time, log);
        _contexts = [.. membership.OwnLists.Select(_open)];
    }

    public Membership Membership { get; private set; }

    public string Name => Membership.Name;

    public IMemberJournal Journal { get; }

    public MemberSignal Signal { get; } = new();

    /// <summary>
    /// This member's context for its current member list, followed by its context for the next list, if there is one that includes this
    /// member. Any thread may read it.
    /// </summary>
    public IReadOnlyList<MemberContext> Contexts => _contexts;

    /// <summary>
    /// Returns this member's context for a member list; null if the list does not include this member, or the operator has not given this
    /// server that list.
    /// </summary>
    public MemberContext? Under(MemberList? list) => Array.Find(_contexts, context => context.List.Hash == list?.Hash);

    /// <summary>Saves a changed membership. It takes effect at the next <see cref="Load"/>.</summary>
    public void Save(Membership membership) => _store.Save(_ledger, membership);

    /// <summary>
    /// Reads the saved membership, and opens and closes connections to match its member lists. Call it after the journal is recovered.
    /// </summary>
    /// <param name="signers">
    /// The member lists that the chain has recorded. If they include the membership's next list, the change is complete, and that list
    /// becomes the membership's current list.
    /// </param>
    public void Load(SignerHistory signers)
    {
        Membership = _store.Read(_ledger) ?? throw new StoreException($"The membership in the ledger '{_ledger}' is gone.");
        if (IsOutdated(signers))
        {
            Membership = new Membership(Name, Membership.Next!) { Trust = signers.ToTrustedKeys() };
            Save(Membership);
        }

        var before = _contexts;
        _contexts = [.. Membership.OwnLists.Select(list => Array.Find(before, old => $"{old.List}" == $"{list}") ?? _open(list))];
        Array.ForEach([.. before.Except(_contexts)], context => context.Dispose());
        Array.ForEach(_contexts, context => context.Connect(Signal));
    }

    /// <summary>
    /// Returns true if the saved membership must be updated: the chain has already switched to the next member list, and that list includes
    /// this member.
    /// </summary>
    public bool IsOutdated(SignerHistory signers) => Membership.Next is { } next && next.NumberOf(Name) >= 0 && signers.HasNamed(next.Key);

    public void Dispose()
    {
        Array.ForEach(_contexts, context => context.Dispose());
        Journal.Dispose();
    }
}
