using System.Collections.Concurrent;
using System.Globalization;
using Synod.Consensus;

namespace Synod.Runtime;

/// <content>The rounds of a started node: it asks how far the other acceptors are, writes that down, and repairs its own votes.</content>
public sealed partial class ClusterNode
{
    private static readonly TimeSpan RoundPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan NotesPause = TimeSpan.FromMinutes(1);

    // The position of each other node's last answer, by the number of its acceptor.
    private readonly ConcurrentDictionary<int, string?> _positions = [];

    // Written by the rounds, read by any thread.
    private volatile string[] _silent = [];
    private volatile string? _mendingFailure;
    private volatile string? _notesFailure;
    private volatile Exception? _defect;
    private volatile bool _hearsAll;
    private volatile bool _hearsMajority;
    private volatile bool _hasCaughtUp;
    private volatile UnavailableException? _notWhole =
        new(UnavailableReason.Starting, "The node has not compared its votes with those of all others yet.");

    private long _fetched;

    // The notes that the disk has. Guarded by _noting.
    private NodeNotes? _noted;

    /// <summary>What the last round found missing, for operators: other nodes, and votes of this one.</summary>
    public IReadOnlyList<string> Missing => [.. _silent, .. new[] { MissingVotes, _notesFailure }.OfType<string>()];

    /// <summary>Why this node's acceptor may lack votes; null if the newest round left none missing, or if it has no acceptor.</summary>
    public UnavailableException? WhyNotWhole => IsInBase ? _notWhole : null;

    /// <summary>Why this node has no acceptor with the votes that it missed before its start; null if it has one.</summary>
    public UnavailableException? WhyNotVoting => !IsInBase ? new(UnavailableReason.NoQuorum, Lost ?? "This node has no acceptor.")
        : _hasCaughtUp ? null
        : new(UnavailableReason.Starting, MissingVotes ?? "The node has not compared its votes with those of a majority yet.");

    /// <summary>The failures of the rounds, for operators; null for each kind that does not fail.</summary>
    internal string?[] Failures => [_mendingFailure is null ? null : MissingVotes, _notesFailure];

    /// <summary>The bug that has ended the rounds; null while they run.</summary>
    internal (string Text, Exception Cause)? Defect =>
        _defect is { } bug ? ($"Missing votes are not fetched any more, until a restart: {bug.Message}", bug) : null;

    /// <summary>How many missing votes this node has fetched since its start.</summary>
    internal long Fetched => Interlocked.Read(ref _fetched);

    /// <summary>For each chain, a slot up to which all are decided, and this node's acceptor has voted.</summary>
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

    /// <summary>Makes rounds until it is stopped, and then writes the notes.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            await TryFollowPlanAsync();
            await Task.WhenAll(WatchAsync(KeepAskingAsync(stop)), WatchAsync(KeepMendingAsync(stop)));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await TryWriteNotesAsync();
        }
    }

    // Reports a failure of the rounds at once, since the host awaits them only when it shuts down.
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

    // A leader writes its own node's votes without the network, so the other nodes learn of them only by asking.
    private async Task KeepAskingAsync(CancellationToken stop)
    {
        for (var written = time.GetTimestamp(); ; await SharedTimer.NextAsync(RoundPause, time, stop))
        {
            var answers = await NodeCalls.AskEachAsync(Others, AskProgressAsync, time, stop);
            _silent = [.. answers.Missing().Select(machine => machine.Why)];
            _hearsAll = _silent.Length == 0;
            _hearsMajority = _silent.Length < Quorum.Majority(Plan.Acceptors.Count);

            // A node that does not answer may have been replaced.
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

    private async ValueTask<HeardVotes> AskProgressAsync(int number, CancellationToken cancellationToken)
    {
        var peer = PeerOf(number);
        var store = _description.Store!;
        var (marks, position) = await peer.HeardAfterAsync(store, number, _positions.GetValueOrDefault(number), cancellationToken);
        Heard(number).Add(marks);
        _positions[number] = position;

        // Slot 0 never has a record. The read fails if the node answers and its acceptor is lost.
        await peer.VotesOf(store, number).ReadAsync(ShardKey.Directory, default, cancellationToken);
        return Heard(number);
    }

    private async Task KeepMendingAsync(CancellationToken stop)
    {
        while (true)
        {
            // The marks are used one round later: by then the votes that were on their way here have arrived.
            var areOfAll = _hearsAll;
            var areOfMajority = _hearsMajority;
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

    /// <returns>Why a shard was not repaired; null if all were.</returns>
    private async Task<string?> MendAsync(AcceptorPlan plan, KeyValuePair<ShardKey, VoteMark>[] marks, CancellationToken stop)
    {
        var gaps = _gaps!;
        foreach (var (shard, mark) in marks)
        {
            gaps.Heard(shard, mark);
        }

        var mender = new VoteCatchUp(Acceptors, plan, _description.Place, gaps, entropy, time);
        string? failure = null;
        foreach (var shard in gaps.Shards)
        {
            try
            {
                await mender.MendAsync(shard, stop);
            }
            catch (Exception e) when (e is NoQuorumException or StoreException)
            {
                failure = e.Message;
            }
        }

        Interlocked.Add(ref _fetched, mender.Fetched);
        return failure;
    }

    // One at a time: a round and the making of an acceptor both write them, and older notes must not replace newer ones.
    private async Task WriteNotesAsync()
    {
        await _noting.WaitAsync(CancellationToken.None);
        try
        {
            var notes = Notes;
            var before = _noted;
            if (before is null || before.Heard.Count != notes.Heard.Count || !before.Heard.Zip(notes.Heard, AreSame).All(same => same)
                || !AreSame(before.Whole, notes.Whole))
            {
                // A write that fails may leave either version.
                _noted = null;
                await disk.WriteNotesAsync(notes);
                _noted = notes;
            }
        }
        finally
        {
            _noting.Release();
        }

        static bool AreSame<T>(IReadOnlyDictionary<ShardKey, T> one, IReadOnlyDictionary<ShardKey, T> other) =>
            one.Count == other.Count && one.All(other.Contains);
    }

    // A full disk must not stop a node that can still serve.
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
