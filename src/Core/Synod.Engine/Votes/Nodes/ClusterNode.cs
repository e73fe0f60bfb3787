using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// One node of a cluster in which each node keeps an acceptor on its own disk (docs/operate/cluster.md). This class starts the node,
/// answers the other nodes' requests, and fetches the votes that its acceptor has missed. Paxos is unsafe if an acceptor forgets a vote, as
/// when its disk is restored from a snapshot. So the nodes track each other's progress, and a starting node votes only if its file has the
/// records that the others have seen from it.
/// </summary>
/// <remarks>
/// The host must write the <see cref="NodeDescription"/> to disk, create this object, begin serving the other nodes' requests, and only
/// then start it. Nodes that start together wait for each other's answers, so another order would deadlock.
/// </remarks>
/// <param name="description">The contents of this node's <c>synod.json</c>.</param>
/// <param name="peers">Connects to the other nodes.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for timeouts and pauses.</param>
[SuppressMessage(
    "Reliability", "CA1001", Justification = "A SemaphoreSlim holds nothing to dispose of unless its wait handle is used.")]
public sealed partial class ClusterNode(
    NodeDescription description, INodeDisk disk, INodePeers peers, IEntropy entropy, TimeProvider time)
{
    private const string Majority = "a majority of the nodes";

    private readonly ConcurrentDictionary<int, ObservedVotes> _heard = [];

    // A random id of this process, which is part of each cursor that HeardAfter returns. The cursor's counter restarts with each process,
    // so a cursor from an earlier process must be recognized.
    private readonly string _process = ProposerIds.Draw(entropy).Value.ToString("x", CultureInfo.InvariantCulture);
    private readonly SemaphoreSlim _descriptionGate = new(1);
    private readonly SemaphoreSlim _notesGate = new(1);

    // Written during the start and when an acceptor is created, read by any thread.
    private volatile NodeDescription _description = description;
    private volatile VoteGaps? _gaps;
    private volatile OwnVotes? _own;
    private volatile string? _lost;
    private volatile OwnAcceptors? _acceptors;
    private volatile bool _hasStarted;

    /// <summary>The current contents of this node's <c>synod.json</c>.</summary>
    public NodeDescription Description => _description;

    /// <summary>
    /// The store's acceptors. Reading this before <see cref="StartAsync"/> has created them throws <see cref="StoreException"/>.
    /// </summary>
    public NodeAcceptors Acceptors => _acceptors ?? throw new StoreException("It is starting.");

    /// <summary>Why this node's acceptor is lost, for an operator; null if it is not, or if it was replaced.</summary>
    public string? Lost => _acceptors?.LossProblem(_description.Place);

    /// <summary>
    /// Gets the description with which this node would found a store, and whether another founder has created that store already. It
    /// returns why this node must not take part, or null. A node that refuses can still join an existing store.
    /// </summary>
    public Func<NodeDescription, bool, string?>? CreationRefusal { get; init; }

    private AcceptorPlan Plan => _acceptors?.Plan ?? _description.Acceptors;

    private IEnumerable<int> Others => Plan.All.Select(place => place.Number).Where(number => number != _description.Place);

    /// <summary>
    /// On a node's first start, joins the existing store or creates a new one with the other nodes. For a new store it also creates the
    /// acceptor's file. It does nothing if the node already has a store.
    /// </summary>
    /// <param name="waiting">Called after each attempt that has to wait for other nodes.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="NodeRefusedException">The nodes were started with conflicting settings.</exception>
    /// <exception cref="StoreException">The disk fails.</exception>
    public async Task JoinAsync(Action<NodeWait> waiting, CancellationToken cancellationToken)
    {
        if (_description.Store is not null)
        {
            return;
        }

        var (complete, exists) = await FirstStart.RunAsync(_description, peers, waiting, time, cancellationToken);
        if (complete.HasAcceptor && CreationRefusal?.Invoke(complete, exists) is { } refusal)
        {
            throw new NodeRefusedException(refusal);
        }

        if (complete.HasAcceptor)
        {
            await disk.CreateVotesAsync(complete, cancellationToken);
        }

        await disk.DescribeAsync(complete);
        _description = complete;
    }

    /// <summary>
    /// Starts the node: joins the store, checks with the other nodes that this node's acceptor has lost no records, and then lets the
    /// acceptor vote.
    /// </summary>
    /// <param name="waiting">Called after each attempt that has to wait for other nodes.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="NodeRefusedException">
    /// The nodes were started with conflicting settings, or the store's format is too new.
    /// </exception>
    /// <exception cref="StoreException">The disk fails.</exception>
    public async Task StartAsync(Action<NodeWait> waiting, CancellationToken cancellationToken)
    {
        await JoinAsync(waiting, cancellationToken);
        var notes = await disk.ReadNotesAsync();
        foreach (var (i, marks) in (notes?.Heard ?? []).Index().Where(acceptor => acceptor.Item.Count > 0))
        {
            Heard(i + 1).Add(marks);
        }

        _acceptors = new OwnAcceptors(this, peers, entropy, time);
        _gaps = new VoteGaps(notes?.Whole ?? new Dictionary<ShardKey, ulong>());
        await AskOthersAsync(waiting, cancellationToken);
        if (_description.Place > 0)
        {
            await OpenAcceptorAsync(cancellationToken);
        }

        _hasStarted = true;
    }

    /// <summary>
    /// Waits until a majority of the acceptors is ready to vote. This is needed because nodes that start together finish their startup
    /// checks at different times.
    /// </summary>
    /// <param name="waiting">Called after each attempt that has to wait for other nodes.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task WaitForVotersAsync(Action<NodeWait> waiting, CancellationToken cancellationToken)
    {
        var check = new AcceptorCheck(Acceptors, NodeCalls.Timeout, time);
        while (await check.FindProblemAsync(cancellationToken) is not null)
        {
            var silent = (await check.ReadAsync(cancellationToken)).Acceptors.Where(one => one.Problem is not null);
            waiting(NodeWait.For(Majority, [.. silent.Select(one => (one.Number, one.Problem!))]));
            await TryRefreshAsync(cancellationToken);
            await Task.Delay(NodeCalls.Pause, time, cancellationToken);
        }
    }

    /// <summary>
    /// Waits until each other node has either completed its first start or stopped answering. A first start needs an answer from every
    /// node, so this node must stay up until then.
    /// </summary>
    /// <param name="waiting">Called after each poll that finds a node still in its first start.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task WaitUntilKnownAsync(Action<NodeWait> waiting, CancellationToken cancellationToken)
    {
        while (true)
        {
            var answers = await NodeCalls.AskEachAsync(
                Others, (number, token) => PeerOf(number).DescribeAsync(token), time, cancellationToken);
            var late = answers.Where(answer => answer.Value is { Store: null }).ToArray();
            if (late.Length == 0)
            {
                return;
            }

            waiting(NodeWait.For("the others to finish", [.. late.Select(answer => (answer.Number, ""))]));
            await Task.Delay(NodeCalls.Pause, time, cancellationToken);
        }
    }

    /// <summary>Returns the vote store of this node's acceptor, to serve another node's request.</summary>
    /// <exception cref="StoreException">The request names another store or acceptor, or the acceptor does not vote.</exception>
    public ISlotStore VotesFor(string store, int acceptor)
    {
        RequirePlace(store, acceptor);
        return OwnOf(acceptor) ?? throw new StoreException(_lost ?? "It is starting, and does not vote yet.");
    }

    /// <summary>
    /// Returns an acceptor's progress as far as this node knows it: the newest record that it has seen from that acceptor in each shard.
    /// </summary>
    /// <exception cref="StoreException">The request names another store, or an invalid acceptor number.</exception>
    public IReadOnlyDictionary<ShardKey, VoteMark> HeardOf(string store, int acceptor) => HeardAfter(store, acceptor, null).Marks;

    /// <summary>
    /// Serves <see cref="INodePeer.HeardAfterAsync"/>: returns an acceptor's known progress in the shards where it has changed since the
    /// cursor <paramref name="position"/>. If the cursor is null or from an earlier process, it returns all shards.
    /// </summary>
    /// <exception cref="StoreException">The request names another store, or an invalid acceptor number.</exception>
    public ObservedChanges HeardAfter(string store, int acceptor, string? position)
    {
        RequireStore(store);
        var heard = _gaps is null ? throw new StoreException("It is starting.")
            : acceptor is > 0 and <= ushort.MaxValue ? _heard.GetValueOrDefault(acceptor) ?? new ObservedVotes()
            : throw new StoreException($"The store has no acceptor {acceptor}.");
        var (marks, last) = heard.ChangedAfter(
            position?.Split('-') is [var process, var number] && process == _process
                && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var change) ? change : 0);
        return new ObservedChanges(marks, string.Create(CultureInfo.InvariantCulture, $"{_process}-{last}"));
    }

    /// <summary>
    /// Checks that this node holds the acceptor that a request is addressed to, so that one node never counts as two acceptors.
    /// </summary>
    /// <exception cref="StoreException">This node belongs to another store, or does not hold that acceptor.</exception>
    public void RequirePlace(string store, int place)
    {
        RequireStore(store);
        if (place != _description.Place)
        {
            throw new StoreException(_description.Place == 0
                ? $"It has no acceptor, and was asked for acceptor {place}."
                : _description.Plan is null ? $"It is node {_description.Place} of the list, and was asked as node {place}."
                : $"It has acceptor {_description.Place}, and was asked for acceptor {place}.");
        }
    }

    /// <summary>Checks that this node belongs to the store that a request names.</summary>
    /// <exception cref="StoreException">This node belongs to another store, or to none yet.</exception>
    public void RequireStore(string store)
    {
        if (_description.Store is var own && own != store)
        {
            throw new StoreException(own is null ? "It has no store yet." : $"It has the store {own}, and was asked for {store}.");
        }
    }

    /// <summary>Durably raises the store format that this node's <c>synod.json</c> records, unless it is that high already.</summary>
    /// <exception cref="StoreException">This program does not know the format, or the disk fails.</exception>
    public async Task RaiseFormatAsync(int format)
    {
        if (format > StoreFormats.Newest)
        {
            throw new StoreException(TooNew(format));
        }

        await DescribeAsync(own => own.Format < format ? own with { Format = format } : null);
    }

    /// <summary>Updates this node's <c>synod.json</c>, on disk and then in memory. Updates run one at a time.</summary>
    /// <param name="change">Gets the current description, and returns the new one, or null to change nothing.</param>
    private async Task DescribeAsync(Func<NodeDescription, NodeDescription?> change)
    {
        await _descriptionGate.WaitAsync(CancellationToken.None);
        try
        {
            if (change(_description) is { } changed)
            {
                await disk.DescribeAsync(changed);
                _description = changed;
            }
        }
        finally
        {
            _descriptionGate.Release();
        }
    }

    private ObservedVotes Heard(int acceptor) => _heard.GetOrAdd(acceptor, _ => new ObservedVotes());

    private string AddressOf(int number) => Plan.Find(number) is { } place
        ? _acceptors?.AddressOf(place) ?? place.At
        : throw new StoreException($"Acceptor {number} was replaced.");

    private INodePeer PeerOf(int number) => peers.At(AddressOf(number));

    private static string TooNew(int format) =>
        $"The store needs format {format}; this program reads formats up to {StoreFormats.Newest}. Use a later version of Synod.";

    // Polls the other nodes until the answers, with this node's own, cover a majority of the acceptors. They tell this node the store's
    // format, and the newest records that the others have seen from its acceptor.
    private async Task AskOthersAsync(Action<NodeWait> waiting, CancellationToken cancellationToken)
    {
        while (true)
        {
            var plan = Plan;
            var answers = await NodeCalls.AskEachAsync(Others, AskOtherAsync, time, cancellationToken);
            var known = answers.Select(answer => answer.Value).OfType<NodeDescription>().Append(_description).ToArray();
            var format = Math.Max(known.Max(machine => machine.Format), StoreFormats.OldestWritten);
            await RaiseFormatAsync(format <= StoreFormats.Newest ? format : throw new NodeRefusedException(TooNew(format)));
            var voters = plan.Newest.Count(place => known.Any(machine => machine.HasAcceptor && machine.Place == place.Number));
            if (voters >= Quorum.Majority(plan.Newest.Count) && plan.Revision == Plan.Revision)
            {
                return;
            }

            waiting(NodeWait.For(Majority, answers.Missing()));
            await Task.Delay(NodeCalls.Pause, time, cancellationToken);
        }
    }

    private async ValueTask<NodeDescription> AskOtherAsync(int number, CancellationToken cancellationToken)
    {
        var own = _description;
        var peer = PeerOf(number);
        var other = await peer.DescribeAsync(cancellationToken);
        if (other.Store == own.Store && other.Plan is { } plan)
        {
            await Acceptors.LearnAsync(plan);
        }

        if (other.Store != own.Store || other.Place != number || !other.HasAcceptor)
        {
            throw new StoreException($"The node {AddressOf(number)} does not have acceptor {number} of this store.");
        }

        if (own.HasAcceptor)
        {
            Heard(own.Place).Add(await peer.HeardAsync(own.Store!, own.Place, cancellationToken));
        }

        return other;
    }
}
