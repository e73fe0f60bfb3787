using System.Collections.Concurrent;
using System.Globalization;
using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <content>
/// The background loops of a started node. One polls the other acceptors' progress and saves it to disk, and the other fetches the votes
/// that this node's acceptor has missed.
/// </content>
public sealed partial class ClusterNode
{
    private static readonly TimeSpan RoundPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan NotesPause = TimeSpan.FromMinutes(1);

    // The cursor from each other node's last progress report, by acceptor number. The next poll asks only for the changes since then.
    private readonly ConcurrentDictionary<int, string?> _positions = [];

    // Written by the background loops, read by any thread.
    private volatile string[] _silent = [];
    private volatile string? _mendingFailure;
    private volatile string? _notesFailure;
    private volatile Exception? _defect;
    private volatile bool _reachesAll;
    private volatile bool _reachesMajority;
    private volatile bool _hasCaughtUp;
    private volatile UnavailableException? _notWhole =
        new(UnavailableReason.Starting, "The node has not compared its votes with those of all others yet.");

    private long _fetched;

    // The acceptors' progress as last written to disk, so that unchanged contents are not written again; null if unknown. Guarded by
    // _notesGate.
    private NodeNotes? _savedNotes;

    /// <summary>
    /// Messages for operators from the last poll: the nodes that do not answer, the votes that this node lacks, and a failure to save its
    /// state.
    /// </summary>
    public IReadOnlyList<string> Missing => [.. _silent, .. new[] { MissingVotes, _notesFailure }.OfType<string>()];

    /// <summary>
    /// Why this node's acceptor may lack votes. Null if the last catch-up left none missing, or if the node has no working acceptor in the
    /// current set.
    /// </summary>
    public UnavailableException? WhyNotWhole => IsInBase ? _notWhole : null;

    /// <summary>
    /// Why this node does not count as a voter: it has no working acceptor in the current set, or has not yet fetched the votes that it
    /// missed before its start. Null if it counts.
    /// </summary>
    public UnavailableException? WhyNotVoting => !IsInBase ? new(UnavailableReason.NoQuorum, Lost ?? "This node has no acceptor.")
        : _hasCaughtUp ? null
        : new(UnavailableReason.Starting, MissingVotes ?? "The node has not compared its votes with those of a majority yet.");

    /// <summary>
    /// Two messages for operators: why fetching missed votes fails, and why saving the node's state fails. Each is null if that work
    /// succeeds.
    /// </summary>
    internal string?[] Failures => [_mendingFailure is null ? null : MissingVotes, _notesFailure];

    /// <summary>
    /// The unexpected exception that has ended a background loop, with a message for operators; null while the loops run.
    /// </summary>
    internal (string Text, Exception Cause)? Defect =>
        _defect is { } bug ? ($"Missing votes are not fetched any more, until a restart: {bug.Message}", bug) : null;

    /// <summary>How many missing votes this node has fetched since its start.</summary>
    internal long Fetched => Interlocked.Read(ref _fetched);

    /// <summary>For each chain, a slot up to which every slot is decided and has a vote in this node's acceptor.</summary>
    internal IReadOnlyDictionary<ShardKey, ulong> Decided =>
        _gaps!.Whole.Where(chain => chain.Value > 0).ToDictionary(chain => chain.Key, chain => chain.Value - 1);

    private bool IsInBase => _own is not null && Plan.Acceptors.Any(place => place.Number == _description.Place);

    private NodeNotes Notes => new(
        [.. Enumerable.Range(1, Plan.Highest).Select(
            number => Plan.Find(number) is not null ? Heard(number).Marks : new Dictionary<ShardKey, VoteMark>())],
        _gaps!.Whole);

    private string? MissingVotes => IsInBase && _gaps!.Count is > 0 and var count
        ? string.Create(
            CultureInfo.InvariantCulture,
            $"Acceptor {_description.Place} lacks up to {count:N0} votes, and fetches them from the others. {_mendingFailure}").TrimEnd()
        : null;

    /// <summary>
    /// Polls the other nodes' progress and fetches missed votes until it is stopped. It then saves the known progress of all acceptors to
    /// disk.
    /// </summary>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            await TryFollowPlanAsync();
            await Task.WhenAll(WatchAsync(PollProgressAsync(stop)), WatchAsync(CatchUpAsync(stop)));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await TryWriteNotesAsync();
        }
    }

    // Records a loop's unexpected exception at once for the status, since the host awaits the loops only when it shuts down.
    private async Task WatchAsync(Task rounds)
    {
        try
        {
            await rounds;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            _defect = e;
            throw;
        }
    }

    // Polls each other node for its acceptor's progress. A leader writes to the acceptor on its own node directly, so polling is the only
    // way for this node to learn of those votes.
    private async Task PollProgressAsync(CancellationToken stop)
    {
        for (var written = time.GetTimestamp(); ; await SharedTimer.NextAsync(RoundPause, time, stop))
        {
            var answers = await NodeCalls.AskEachAsync(Others, AskProgressAsync, time, stop);
            _silent = [.. answers.Missing().Select(machine => machine.Why)];
            _reachesAll = _silent.Length == 0;
            _reachesMajority = _silent.Length < Quorum.Majority(Plan.Acceptors.Count);

            // Reload the list of acceptors, because a node that does not answer may have been replaced.
            if (_silent.Length > 0)
            {
                await TryRefreshAsync(stop);
            }

            if (time.GetElapsedTime(written) >= NotesPause)
            {
                written = time.GetTimestamp();
                await TryWriteNotesAsync();
            }
        }
    }

    private async ValueTask<ObservedVotes> AskProgressAsync(int number, CancellationToken cancellationToken)
    {
        var peer = PeerOf(number);
        var store = _description.Store!;
        var (marks, position) = await peer.HeardAfterAsync(store, number, _positions.GetValueOrDefault(number), cancellationToken);
        Heard(number).Add(marks);
        _positions[number] = position;

        // Probe the acceptor by reading slot 0, which never has a record. The read fails if the node is up but its acceptor is lost.
        await peer.VotesOf(store, number).ReadAsync(ShardKey.Directory, default, cancellationToken);
        return Heard(number);
    }

    private async Task CatchUpAsync(CancellationToken stop)
    {
        while (true)
        {
            // Take a snapshot of the other acceptors' progress now, but use it only after the pause. Votes that are still in flight to this
            // node arrive meanwhile, and are not mistaken for missing ones.
            var areOfAll = _reachesAll;
            var areOfMajority = _reachesMajority;
            var marks = Others.SelectMany(number => Heard(number).Marks).Where(mark => mark.Key != NodeAcceptors.Plans).ToArray();
            await Task.Delay(RoundPause, time, stop);
            if (Plan is { Stage: not ChangeStage.Binding } plan && IsInBase)
            {
                _mendingFailure = await MendAsync(plan, marks, stop);
                _hasCaughtUp |= areOfMajority && MissingVotes is null;
                if (areOfAll || _notWhole is not { Reason: UnavailableReason.Starting })
                {
                    var why = MissingVotes ?? (areOfAll ? null : "The node could not compare its votes with those of all others.");
                    _notWhole = why is null ? null : new(UnavailableReason.NoQuorum, why);
                }
            }
        }
    }

    /// <returns>The error of the last shard whose missed votes could not be fetched; null if there was no error.</returns>
    private async Task<string?> MendAsync(AcceptorPlan plan, KeyValuePair<ShardKey, VoteMark>[] marks, CancellationToken stop)
    {
        var gaps = _gaps!;
        foreach (var (shard, mark) in marks)
        {
            gaps.Heard(shard, mark);
        }

        var catchUp = new VoteCatchUp(Acceptors, plan, _description.Place, gaps, entropy, time);
        string? failure = null;
        foreach (var shard in gaps.Shards)
        {
            try
            {
                await catchUp.MendAsync(shard, stop);
            }
            catch (Exception e) when (e is NoQuorumException or StoreException)
            {
                failure = e.Message;
            }
        }

        Interlocked.Add(ref _fetched, catchUp.Fetched);
        return failure;
    }

    // Saves the known progress of all acceptors, if it has changed. Both the polling loop and the creation of an acceptor call this, so
    // writes are serialized to keep older contents from replacing newer ones.
    private async Task WriteNotesAsync()
    {
        await _notesGate.WaitAsync(CancellationToken.None);
        try
        {
            var notes = Notes;
            var before = _savedNotes;
            if (before is null || before.Heard.Count != notes.Heard.Count || !before.Heard.Zip(notes.Heard, AreSame).All(same => same)
                || !AreSame(before.Whole, notes.Whole))
            {
                // If the write fails, the disk may have the old or the new version. So treat the disk's contents as unknown until a write
                // succeeds.
                _savedNotes = null;
                await disk.WriteNotesAsync(notes);
                _savedNotes = notes;
            }
        }
        finally
        {
            _notesGate.Release();
        }

        static bool AreSame<T>(IReadOnlyDictionary<ShardKey, T> one, IReadOnlyDictionary<ShardKey, T> other) =>
            one.Count == other.Count && one.All(other.Contains);
    }

    // Saves the acceptors' progress. A failure is only reported, because a full disk must not stop a node that can still serve.
    private async Task TryWriteNotesAsync()
    {
        try
        {
            await WriteNotesAsync();
            _notesFailure = null;
        }
        catch (StoreException e)
        {
            _notesFailure = e.Message;
        }
    }
}
