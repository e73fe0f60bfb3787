using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <summary>
/// Holds the lists of a consortium's members that the operator has approved for this server (its <see cref="Engine.Ports.Membership"/>):
/// the current list, and during a change of the members also the next one. For each list that includes this member, it owns a
/// <see cref="MemberContext"/>, which has the network connections to the others. It also owns the member's journal, the file of its own
/// ballots.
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
    /// This member's connections to the other members, as one context for each member list. The context for the current list comes first.
    /// The context for the next list follows, if there is such a list and it includes this member. Any thread may read it.
    /// </summary>
    public IReadOnlyList<MemberContext> Contexts => _contexts;

    /// <summary>
    /// Returns this member's context for a member list; null if the list does not include this member, or the operator has not given this
    /// server that list.
    /// </summary>
    public MemberContext? Under(MemberList? list) => Array.Find(_contexts, context => context.List.Hash == list?.Hash);

    /// <summary>
    /// Saves changes to the member lists that the operator has approved for this server. They take effect at the next <see cref="Load"/>.
    /// </summary>
    public void Save(Membership membership) => _store.Save(_ledger, membership);

    /// <summary>
    /// Reads the saved member lists that the operator has approved for this server, and opens and closes connections to match them. Call it
    /// after the member's journal is recovered.
    /// </summary>
    /// <param name="signers">
    /// The member lists that the chain has recorded. If the operator's next list is among them, the change of the members is complete, and
    /// that list is saved as the current one.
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
    /// Returns true if this server's saved member lists must be updated: the chain has already switched to the list that is saved as the
    /// next one, and that list includes this member.
    /// </summary>
    public bool IsOutdated(SignerHistory signers) => Membership.Next is { } next && next.NumberOf(Name) >= 0 && signers.HasNamed(next.Key);

    public void Dispose()
    {
        Array.ForEach(_contexts, context => context.Dispose());
        Journal.Dispose();
    }
}
