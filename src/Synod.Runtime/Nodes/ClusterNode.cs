using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// One of several nodes that keep a store together: its start, and its answers to the others (docs/operate/cluster.md).
/// </summary>
/// <remarks>
/// The host writes the description down, creates this, offers its answers to the other nodes, and only then starts it: nodes that
/// start together wait for each other's answers.
/// </remarks>
/// <param name="description">The description that is on the disk.</param>
/// <param name="peers">The nodes.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for timeouts and pauses.</param>
[SuppressMessage(
    "Reliability", "CA1001", Justification = "A SemaphoreSlim holds nothing to dispose of unless its wait handle is used.")]
public sealed partial class ClusterNode(
    NodeDescription description, INodeDisk disk, INodePeers peers, IEntropy entropy, TimeProvider time)
{
    private const string Majority = "a majority of the nodes";

    private readonly ConcurrentDictionary<int, HeardVotes> _heard = [];

    // Random, since each process numbers the changes of its marks anew.
    private readonly string _process = Shard.DrawProposerId(entropy).Value.ToString("x", CultureInfo.InvariantCulture);
    private readonly SemaphoreSlim _describing = new(1);
    private readonly SemaphoreSlim _noting = new(1);

    // Written by the start and when an acceptor is made, read by any thread.
    private volatile NodeDescription _description = description;
    private volatile VoteGaps? _gaps;
    private volatile OwnVotes? _own;
    private volatile string? _lost;
    private volatile OwnAcceptors? _acceptors;
    private volatile bool _hasStarted;

    /// <summary>The description that is on the disk.</summary>
    public NodeDescription Description => _description;

    /// <summary>After the start, the acceptors of the store.</summary>
    public NodeAcceptors Acceptors => _acceptors ?? throw new StoreException("It is starting.");

    /// <summary>Why this node's acceptor is lost, for an operator; null if it is not, or if it was replaced.</summary>
    public string? Lost => _acceptors?.LossProblem(_description.Place);

    /// <summary>Why this node must not found a store; null if it may. It can still join one.</summary>
    public string? CreationRefusal { get; init; }

    private AcceptorPlan Plan => _acceptors?.Plan ?? _description.Acceptors;

    private IEnumerable<int> Others => Plan.All.Select(place => place.Number).Where(number => number != _description.Place);

    /// <summary>Completes the first start, unless that is done: finds the store, and makes the acceptor's file.</summary>
    /// <param name="waiting">Called each time that nodes are missing.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="MachineRefusedException">The nodes were not started alike.</exception>
    /// <exception cref="StoreException">The disk fails.</exception>
    public async Task JoinAsync(Action<NodeWait> waiting, CancellationToken cancellationToken)
    {
        if (_description.Store is not null)
        {
            return;
        }

        var complete = await FirstStart.RunAsync(_description, peers, waiting, time, cancellationToken);
        if (complete.HasAcceptor && CreationRefusal is { } refusal)
        {
            throw new MachineRefusedException(refusal);
        }

        if (complete.HasAcceptor)
        {
            await disk.CreateVotesAsync(complete, cancellationToken);
        }

        await disk.DescribeAsync(complete);
        _description = complete;
    }

    /// <summary>Joins, checks that this node's acceptor has forgotten nothing, and lets it vote.</summary>
    /// <param name="waiting">Called each time that nodes are missing.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="MachineRefusedException">The nodes were not started alike, or the store's format is too new.</exception>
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

    /// <summary>Waits until a majority of the acceptors votes. Nodes that start together end their checks at different times.</summary>
    /// <param name="waiting">Called each time that nodes are missing.</param>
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

    /// <summary>Waits until no other node needs this one for its first start: each has its store, or has ended.</summary>
    /// <param name="waiting">Called each time that nodes are not done.</param>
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

    /// <summary>This node's votes, for a request of another node.</summary>
    /// <exception cref="StoreException">The request names another store or acceptor, or the acceptor does not vote.</exception>
    public ISlotStore VotesFor(string store, int acceptor)
    {
        RequirePlace(store, acceptor);
        return OwnOf(acceptor) ?? throw new StoreException(_lost ?? "It is starting, and does not vote yet.");
    }

    /// <summary>The newest record in each shard that this node has heard of an acceptor.</summary>
    /// <exception cref="StoreException">The request names another store, or no acceptor.</exception>
    public IReadOnlyDictionary<ShardKey, VoteMark> HeardOf(string store, int acceptor) => HeardAfter(store, acceptor, null).Marks;

    /// <summary>Answers <see cref="INodePeer.HeardAfterAsync"/>. A position from another process gets all marks.</summary>
    /// <exception cref="StoreException">The request names another store, or no acceptor.</exception>
    public HeardChanges HeardAfter(string store, int acceptor, string? position)
    {
        RequireStore(store);
        var heard = _gaps is null ? throw new StoreException("It is starting.")
            : acceptor is > 0 and <= ushort.MaxValue ? _heard.GetValueOrDefault(acceptor) ?? new HeardVotes()
            : throw new StoreException($"The store has no acceptor {acceptor}.");
        var (marks, last) = heard.ChangedAfter(
            position?.Split('-') is [var process, var number] && process == _process
                && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var change) ? change : 0);
        return new HeardChanges(marks, string.Create(CultureInfo.InvariantCulture, $"{_process}-{last}"));
    }

    /// <summary>Checks that this is the node of an acceptor, so that no node is counted twice.</summary>
    /// <exception cref="StoreException">It is another one.</exception>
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

    /// <summary>Checks that this is a node of a store.</summary>
    /// <exception cref="StoreException">It has another store, or none yet.</exception>
    public void RequireStore(string store)
    {
        if (_description.Store is var own && own != store)
        {
            throw new StoreException(own is null ? "It has no store yet." : $"It has the store {own}, and was asked for {store}.");
        }
    }

    /// <summary>Durably raises the format in this node's description.</summary>
    /// <exception cref="StoreException">This program does not know the format, or the disk fails.</exception>
    public async Task RaiseFormatAsync(int format)
    {
        if (format > StoreFormats.Newest)
        {
            throw new StoreException(TooNew(format));
        }

        await DescribeAsync(own => own.Format < format ? own with { Format = format } : null);
    }

    /// <param name="change">Returns the new description; null to keep the one that it gets.</param>
    private async Task DescribeAsync(Func<NodeDescription, NodeDescription?> change)
    {
        await _describing.WaitAsync(CancellationToken.None);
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
            _describing.Release();
        }
    }

    private HeardVotes Heard(int acceptor) => _heard.GetOrAdd(acceptor, _ => new HeardVotes());

    private string AddressOf(int number) => Plan.Find(number) is { } place
        ? _acceptors?.AddressOf(place) ?? place.At
        : throw new StoreException($"Acceptor {number} was replaced.");

    private INodePeer PeerOf(int number) => peers.At(AddressOf(number));

    private static string TooNew(int format) =>
        $"The store needs format {format}; this program reads formats up to {StoreFormats.Newest}. Use a later version of Synod.";

    // Waits until a majority of the nodes with acceptors has told the store's format, and what it heard of this acceptor.
    private async Task AskOthersAsync(Action<NodeWait> waiting, CancellationToken cancellationToken)
    {
        while (true)
        {
            var plan = Plan;
            var answers = await NodeCalls.AskEachAsync(Others, AskOtherAsync, time, cancellationToken);
            var known = answers.Select(answer => answer.Value).OfType<NodeDescription>().Append(_description).ToArray();
            var format = known.Max(machine => machine.Format);
            await RaiseFormatAsync(format <= StoreFormats.Newest ? format : throw new MachineRefusedException(TooNew(format)));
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
