using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// The acceptors of a store that is kept on cluster nodes, as any process reaches them over the network. There is no shared storage for the
/// <see cref="AcceptorPlan"/>, so the acceptors decide each version of it with Paxos.
/// </summary>
/// <param name="description">The description of any node that has already joined the store.</param>
/// <param name="peers">The other nodes.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for timeouts and pauses.</param>
public class NodeAcceptors(NodeDescription description, INodePeers peers, IEntropy entropy, TimeProvider time)
    : StoreAcceptors(description.Store!, description.Acceptors)
{
    private readonly string _store = description.Store!;

    // New addresses of acceptors that are already used (see Expect), although the store's decided record of its acceptors does not have
    // them yet.
    private volatile AcceptorPlace[] _expected = [];

    /// <summary>The key of the chain in which the acceptors decide each version of the <see cref="AcceptorPlan"/>.</summary>
    public static ShardKey Plans => DecidedPlans.Chain;

    /// <inheritdoc/>
    public override (string Store, string Place)? CommandArguments => ("--data DIR", "MACHINE");

    /// <inheritdoc/>
    public override IReadOnlyList<IMovingChain> Texts => field ??= [TextOf(ReplicatedValue.Silos), TextOf(ReplicatedValue.Keys)];

    /// <inheritdoc/>
    internal override bool KeepsNotes => true;

    /// <inheritdoc/>
    protected override TimeProvider Time => time;

    private DecidedPlans Decided => field ??= new(this, place => Open(place.Number, Plans), ReadCopiesAsync, TellAsync, entropy, time);

    /// <summary>Opens the replicated value, such as the membership table or the API keys, that is stored in the given chain.</summary>
    public ReplicatedValue TextOf(ShardKey chain) => new(chain, this, entropy, time);

    /// <inheritdoc/>
    public override ISlotStore? VotesOf(int number) =>
        Plan.Find(number) is { } place ? peers.At(AddressOf(place)).VotesOf(_store, number) : null;

    /// <inheritdoc/>
    public override string Describe(AcceptorPlace place)
    {
        return place.At;
    }

    /// <inheritdoc/>
    public override string AdviceOn(AcceptorPlace retired)
    {
        return Plan.All.FirstOrDefault(place => place.At == retired.At)?.Number switch
        {
            null => $"Once its node is stopped and its data is deleted or destroyed, run {ForgetCommand(retired.Number)}.",
            var newer when newer > retired.Number => $"Its node has acceptor {newer} now, and deletes the old files by itself.",
            var older =>
                $"Its node has given up acceptor {older} for it: run 'synod acceptors replace {older} {CommandArguments?.Store}'.",
        };
    }

    /// <summary>
    /// Starts using the acceptors' new addresses before they are committed to the store's record of its acceptors. That commit needs a
    /// majority, which may no longer be reachable at the old addresses.
    /// </summary>
    /// <remarks>A wrong address is harmless. Every request names its store and its acceptor, so any other node refuses it.</remarks>
    public void Expect(AcceptorPlan renamed)
    {
        _expected = [.. renamed.All.Except(Plan.All)];
    }

    /// <summary>
    /// Commits new addresses for some acceptors to the store's record of its acceptors, unless the record already has them.
    /// </summary>
    /// <inheritdoc cref="StoreAcceptors.RequestChangeAsync" path="/exception"/>
    public async Task RenameAsync(IReadOnlyList<AcceptorPlace> renamed, CancellationToken cancellationToken)
    {
        await RefreshAsync(cancellationToken);

        // Always write if the plan (the record of the acceptors) has revision 0. That revision is only this node's configured list of
        // nodes, and the other nodes' lists may differ.
        if (Plan is var plan && (plan.Revision == 0 || renamed.Except(plan.All).Any()))
        {
            await ReplaceAsync(
                plan.Stage == ChangeStage.None ? plan.Rename(renamed) : throw new AcceptorChangeException(plan.IsChanging),
                cancellationToken);
        }
    }

    /// <summary>
    /// Adopts a plan (the store's record of its acceptors) that another node reports as decided, unless the cached plan is at least as new.
    /// </summary>
    public ValueTask LearnAsync(AcceptorPlan plan) => AdoptAsync(plan);

    /// <summary>
    /// Returns the address to which an acceptor's requests go: a new address that was passed to <see cref="Expect"/>, or else the address
    /// that the store has on record.
    /// </summary>
    internal string AddressOf(AcceptorPlace place) => (Array.Find(_expected, one => one.Number == place.Number) ?? place).At;

    /// <summary>
    /// Asks all nodes for the progress of the running change of the acceptors, since nodes do not publish it in the store. The first node
    /// that reports progress ends the wait, so a dead node delays the call only if no other node knows the progress.
    /// </summary>
    internal override async Task ReadProgressAsync(CancellationToken cancellationToken)
    {
        var asking = Plan.All.Where(_ => Plan.Stage != ChangeStage.None).Select(place => NodeCalls.AskEachAsync<CopyNote>(
            [place.Number], async (_, token) => (await peers.At(AddressOf(place)).ReadProgressAsync(_store, token))!, time,
            cancellationToken)).ToList();
        CopyNote? note = null;
        while (note is null && asking.Count > 0)
        {
            var answered = await Task.WhenAny(asking);
            asking.Remove(answered);
            note = (await answered)[0].Value;
        }

        NoteProgress(note);
    }

    /// <inheritdoc/>
    protected override ValueTask AdoptedAsync()
    {
        _expected = [.. _expected.Except(Plan.All)];
        return default;
    }

    /// <inheritdoc/>
    protected override ValueTask<AcceptorPlan> ReadPlanAsync(CancellationToken cancellationToken) => Decided.ReadAsync(cancellationToken);

    /// <inheritdoc/>
    protected override ValueTask<bool> TryWritePlanAsync(AcceptorPlan plan, CancellationToken cancellationToken) =>
        Decided.TryWriteAsync(plan, cancellationToken);

    /// <inheritdoc/>
    protected override string ReadPlace(string typed) => peers.ReadAddress(typed);

    /// <inheritdoc/>
    protected override async Task CreateAsync(AcceptorPlan requested, CancellationToken cancellationToken)
    {
        if (requested.Next.GroupBy(place => place.At).FirstOrDefault(machine => machine.Count() > 1) is { } twice)
        {
            throw new AcceptorChangeException($"The node {twice.Key} would have two acceptors. Name another one with --at.");
        }

        var answers = await AskEachAsync(
            requested.Incoming, (peer, number, token) => peer.CreateAcceptorAsync(_store, number, requested, token), cancellationToken);
        if (answers.Missing() is { Length: > 0 } missing)
        {
            throw new AcceptorChangeException(
                $"{string.Join(' ', missing.Select(one => one.Why))} A new node must be running, with --machines and the signing key.");
        }
    }

    /// <inheritdoc/>
    protected override async Task<bool> ReachRetiredAsync(
        AcceptorPlace retired, Func<ISlotStore, Task>? erase, CancellationToken cancellationToken)
    {
        var peer = retired.At.Length > 0 ? peers.At(retired.At) : throw new StoreException("An older version did not note its node.");
        using var limit = new CancellationTokenSource(AnswerTimeout, time);
        using var caller = cancellationToken.Register(limit.Cancel);
        var machine = await peer.DescribeAsync(limit.Token).AsTask().WaitAsync(limit.Token);
        if (machine.Store != _store || !machine.HasAcceptor)
        {
            return false;
        }

        if (machine.Place != retired.Number)
        {
            // When this returns, the node has deleted its earlier acceptors.
            await peer.KeepPlanAsync(_store, Plan, limit.Token).AsTask().WaitAsync(limit.Token);
            return false;
        }

        // Probe the acceptor by reading slot 0, which never has a record. The read fails if the node is up but its acceptor is lost.
        var votes = peer.VotesOf(_store, retired.Number);
        await votes.ReadAsync(ShardKey.Directory, default, limit.Token).AsTask().WaitAsync(limit.Token);
        if (erase is not null)
        {
            await erase(votes);
        }

        return true;
    }

    private async Task<IEnumerable<AcceptorPlan>> ReadCopiesAsync(AcceptorPlan known, CancellationToken cancellationToken)
    {
        string[] addresses = [.. known.All.Select(AddressOf).Union(description.Machines)];
        var answers = await NodeCalls.AskEachAsync(
            Enumerable.Range(1, addresses.Length), (number, token) => peers.At(addresses[number - 1]).DescribeAsync(token), time,
            cancellationToken);
        return answers.Where(answer => answer.Value?.Store == _store).Select(answer => answer.Value!.Plan ?? known);
    }

    private async Task TellAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        var answers = await AskEachAsync(plan.Next, (peer, _, token) => peer.KeepPlanAsync(_store, plan, token), cancellationToken);
        if (answers.Missing() is var missing && plan.Next.Count - missing.Length < Quorum.Majority(plan.Next.Count))
        {
            throw new NoQuorumException([.. missing.Select(one => new StoreException(one.Why))]);
        }
    }

    private Task<NodeAnswer<AcceptorPlace>[]> AskEachAsync(
        IReadOnlyList<AcceptorPlace> places, Func<INodePeer, int, CancellationToken, ValueTask> ask,
        CancellationToken cancellationToken) =>
        NodeCalls.AskEachAsync<AcceptorPlace>(
            places.Select(place => place.Number),
            async (number, token) =>
            {
                var place = places.Single(one => one.Number == number);
                await ask(peers.At(AddressOf(place)), number, token);
                return place;
            },
            time, cancellationToken);
}
