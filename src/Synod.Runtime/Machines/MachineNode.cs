using System.Diagnostics.CodeAnalysis;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>One of several machines that keep a store together: its start, and its answers to the others (docs/machines.md).</summary>
/// <remarks>
/// The host writes the description down, creates this, offers its answers to the other machines, and only then starts it: machines that
/// start together wait for each other's answers.
/// </remarks>
/// <param name="description">The description that is on the disk.</param>
/// <param name="disk">The disk.</param>
/// <param name="peers">The machines at the addresses of the list.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for time-outs and pauses.</param>
[SuppressMessage(
    "Reliability", "CA1001", Justification = "A SemaphoreSlim holds nothing to dispose of unless its wait handle is used.")]
public sealed partial class MachineNode(
    MachineDescription description, IMachineDisk disk, IReadOnlyList<IMachinePeer> peers, IEntropy entropy, TimeProvider time)
{
    private const string Majority = "a majority of the machines";

    private readonly HeardVotes[] _heard = [.. peers.Select(_ => new HeardVotes())];
    private readonly SemaphoreSlim _describing = new(1);

    // Written by the start, read by any thread.
    private volatile MachineDescription _description = description;
    private volatile VoteGaps? _gaps;
    private volatile ISlotStore? _own;
    private volatile string? _lost;

    /// <summary>The description that is on the disk.</summary>
    public MachineDescription Description => _description;

    /// <summary>After the start, the votes of each acceptor in the order of their numbers; null for this machine's if it is lost.</summary>
    public IReadOnlyList<ISlotStore?> Votes { get; private set; } = [];

    /// <summary>Why this machine's acceptor is lost, for an operator; null if it is not.</summary>
    public string? Lost => _lost;

    private IEnumerable<int> Others => Enumerable.Range(1, peers.Count).Where(number => number != _description.Place);

    /// <summary>Completes the first start, unless that is done: finds the store, and makes the acceptor's file.</summary>
    /// <param name="waiting">Called each time that machines are missing.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="MachineRefusedException">The machines were not started alike.</exception>
    /// <exception cref="StoreException">The disk fails.</exception>
    public async Task JoinAsync(Action<MachineWait> waiting, CancellationToken cancellationToken)
    {
        if (_description.Store is not null)
        {
            return;
        }

        var complete = await FirstStart.RunAsync(_description, peers, waiting, time, cancellationToken);
        if (complete.HasAcceptor)
        {
            await disk.CreateVotesAsync(complete, cancellationToken);
        }

        await disk.DescribeAsync(complete);
        _description = complete;
    }

    /// <summary>Joins, checks that this machine's acceptor has forgotten nothing, and lets it vote.</summary>
    /// <param name="waiting">Called each time that machines are missing.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="MachineRefusedException">The machines were not started alike, or the store's format is too new.</exception>
    /// <exception cref="StoreException">The disk fails.</exception>
    public async Task StartAsync(Action<MachineWait> waiting, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(waiting);
        await JoinAsync(waiting, cancellationToken);
        var notes = await disk.ReadNotesAsync();
        foreach (var (heard, marks) in _heard.Zip(notes?.Heard ?? []))
        {
            heard.Add(marks);
        }

        _gaps = new VoteGaps(notes?.Whole ?? new Dictionary<ShardKey, ulong>());
        await AskOthersAsync(waiting, cancellationToken);
        if (_description.Place > 0)
        {
            await OpenAcceptorAsync(cancellationToken);
        }

        Votes = [.. peers.Select((peer, i) => i + 1 == _description.Place ? _own : new WatchedVotes(
            peer.VotesOf(_description.Store!, i + 1), (shard, slot, state) => _heard[i].Add(shard, VoteMark.Of(slot, state))))];
    }

    /// <summary>Waits until a majority of the acceptors votes. Machines that start together end their checks at different times.</summary>
    /// <param name="waiting">Called each time that machines are missing.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task WaitForVotersAsync(Action<MachineWait> waiting, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(waiting);
        var check = new QuorumCheck(
            [.. Votes.Select(votes => votes is null ? null : new VoteReader(ShardKey.Directory, votes))], MachineCalls.Timeout, time);
        while (await check.FindProblemAsync(cancellationToken) is not null)
        {
            var problems = (await check.FindProblemsAsync(cancellationToken)).Index().Where(problem => problem.Item is not null);
            waiting(MachineWait.For(Majority, [.. problems.Select(one => (one.Index + 1, Votes[one.Index] is null ? _lost! : one.Item!))]));
            await Task.Delay(MachineCalls.Pause, time, cancellationToken);
        }
    }

    /// <summary>Waits until no other machine needs this one for its first start: each has its store, or has ended.</summary>
    /// <param name="waiting">Called each time that machines are not done.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task WaitUntilKnownAsync(Action<MachineWait> waiting, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(waiting);
        while (true)
        {
            var answers = await MachineCalls.AskEachAsync(
                Others, (number, token) => peers[number - 1].DescribeAsync(token), time, cancellationToken);
            var late = answers.Where(answer => answer.Value is { Store: null }).ToArray();
            if (late.Length == 0)
            {
                return;
            }

            waiting(MachineWait.For("the others to finish", [.. late.Select(answer => (answer.Number, ""))]));
            await Task.Delay(MachineCalls.Pause, time, cancellationToken);
        }
    }

    /// <summary>This machine's votes, for a request of another machine.</summary>
    /// <exception cref="StoreException">The request names another store or acceptor, or the acceptor does not vote.</exception>
    public ISlotStore VotesFor(string store, int acceptor)
    {
        RequirePlace(store, acceptor);
        return _own ?? throw new StoreException(_lost ?? "It is starting, and does not vote yet.");
    }

    /// <summary>The newest record in each shard that this machine has heard of an acceptor.</summary>
    /// <exception cref="StoreException">The request names another store, or no acceptor.</exception>
    public IReadOnlyDictionary<ShardKey, VoteMark> HeardOf(string store, int acceptor)
    {
        RequireStore(store);
        return _gaps is null ? throw new StoreException("It is starting.")
            : _heard.ElementAtOrDefault(acceptor - 1)?.Marks ?? throw new StoreException($"The store has no acceptor {acceptor}.");
    }

    /// <summary>Checks that this is the machine at a place of a store's list, so that no machine is counted twice.</summary>
    /// <exception cref="StoreException">It is another one.</exception>
    public void RequirePlace(string store, int place)
    {
        RequireStore(store);
        if (place != _description.Place)
        {
            throw new StoreException($"It is machine {_description.Place} of the list, and was asked as machine {place}.");
        }
    }

    /// <summary>Checks that this is a machine of a store.</summary>
    /// <exception cref="StoreException">It has another store, or none yet.</exception>
    public void RequireStore(string store)
    {
        if (_description.Store is var own && own != store)
        {
            throw new StoreException(own is null ? "It has no store yet." : $"It has the store {own}, and was asked for {store}.");
        }
    }

    /// <summary>Durably raises the format in this machine's description.</summary>
    /// <exception cref="StoreException">This program does not know the format, or the disk fails.</exception>
    public async Task RaiseFormatAsync(int format)
    {
        if (format > StoreFormats.Newest)
        {
            throw new StoreException(TooNew(format));
        }

        await _describing.WaitAsync(CancellationToken.None);
        try
        {
            if (_description.Format < format)
            {
                await disk.DescribeAsync(_description with { Format = format });
                _description = _description with { Format = format };
            }
        }
        finally
        {
            _describing.Release();
        }
    }

    private static string TooNew(int format) =>
        $"The store needs format {format}; this program reads formats up to {StoreFormats.Newest}. Use a later version of Synod.";

    // Waits until a majority of the machines with acceptors has told the store's format, and what it heard of this acceptor.
    private async Task AskOthersAsync(Action<MachineWait> waiting, CancellationToken cancellationToken)
    {
        while (true)
        {
            var answers = await MachineCalls.AskEachAsync(Others, AskOtherAsync, time, cancellationToken);
            var known = answers.Select(answer => answer.Value).OfType<MachineDescription>().Append(_description).ToArray();
            var format = known.Max(machine => machine.Format);
            await RaiseFormatAsync(format <= StoreFormats.Newest ? format : throw new MachineRefusedException(TooNew(format)));
            if (known.Count(machine => machine.HasAcceptor) >= Quorum.Majority(peers.Count))
            {
                return;
            }

            waiting(MachineWait.For(Majority, answers.Missing()));
            await Task.Delay(MachineCalls.Pause, time, cancellationToken);
        }
    }

    private async ValueTask<MachineDescription> AskOtherAsync(int number, CancellationToken cancellationToken)
    {
        var (own, peer) = (_description, peers[number - 1]);
        var other = await peer.DescribeAsync(cancellationToken);
        if (other.Store != own.Store || other.Place != number || !other.HasAcceptor)
        {
            throw new StoreException($"The machine {own.Machines[number - 1]} does not have acceptor {number} of this store.");
        }

        if (own.HasAcceptor)
        {
            _heard[own.Place - 1].Add(await peer.HeardAsync(own.Store!, own.Place, cancellationToken));
        }

        return other;
    }

    private async Task OpenAcceptorAsync(CancellationToken cancellationToken)
    {
        var heard = _heard[_description.Place - 1];
        try
        {
            var votes = _description.HasAcceptor
                ? await disk.OpenVotesAsync(_description)
                : throw new CorruptRecordException("This directory is new, and the other machines are in use.");
            if (await heard.FindForgottenAsync(votes, cancellationToken) is { } forgotten)
            {
                // With the others' marks in its own notes, the acceptor stays lost even if they forget.
                await TryWriteNotesAsync();
                throw new CorruptRecordException(forgotten);
            }

            _own = new WatchedVotes(votes, (shard, slot, state) =>
            {
                heard.Add(shard, VoteMark.Of(slot, state));
                if (state.Vote is not null)
                {
                    _gaps!.Voted(shard, slot.Number);
                }
            });
        }
        catch (CorruptRecordException e)
        {
            _lost = $"Acceptor {_description.Place} of {peers.Count} is lost. {e.Message} Its machine serves without it. Put its newest "
                + "files back, or restore a backup on all machines.";
        }
    }
}
