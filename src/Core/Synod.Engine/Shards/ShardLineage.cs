using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <summary>
/// The state of a <see cref="Shard"/> that survives when its <see cref="LoadedShard"/> runs out of memory and is replaced. Only the loop of
/// the current loaded shard changes it.
/// </summary>
internal sealed class ShardLineage(ShardPorts ports)
{
    private readonly TaskCompletionSource<ShardRecovery> _recovered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ProposerId? _firstProposer;
    private uint _laterProposers;
    private ulong? _ledHeight;
    private ReopeningSchedule? _reopening;

    /// <inheritdoc cref="Shard.Recovered"/>
    public Task<ShardRecovery> Recovered => _recovered.StayOnScheduler();

    /// <inheritdoc cref="Shard.Started"/>
    public Task Started => _started.StayOnScheduler();

    /// <summary>True once the shard has ever been available for requests.</summary>
    public bool HasAnswered { get; private set; }

    /// <summary>The exception that callers get while the shard reloads after running out of memory; null if it never has.</summary>
    public UnavailableException? Refusal { get; set; }

    /// <summary>When the shard may load again.</summary>
    public ReopeningSchedule Reopening => _reopening ??= new ReopeningSchedule(ports.Memory, ports.Time, ports.Entropy);

    /// <summary>
    /// Identifies the ballots and blocks that this shard made before it ran out of memory and reloaded; null if it was not a leader then.
    /// </summary>
    public EarlierLeadership? Leadership => _ledHeight is { } height ? new EarlierLeadership(_firstProposer!.Value, height) : null;

    /// <summary>
    /// Returns a new Paxos proposer id for a loaded shard. The ids of one shard are consecutive, so that a leader that has reloaded can
    /// tell its own earlier ballots from those of another process.
    /// </summary>
    public ProposerId NextProposer()
    {
        if (_firstProposer is { } first)
        {
            return new ProposerId(first.Value + ++_laterProposers);
        }

        _firstProposer = ProposerIds.Draw(ports.Entropy);
        return _firstProposer.Value;
    }

    /// <summary>Records that a loaded shard has become available for requests.</summary>
    public void NoteAnswering()
    {
        HasAnswered = true;
        _reopening?.NoteLoaded();
    }

    /// <summary>
    /// Records the height of the newest block that the shard had when it ran out of memory. Call it only if the shard had completed its
    /// recovery.
    /// </summary>
    public void NoteLedUpTo(ulong height) => _ledHeight = height;

    /// <summary>Completes <see cref="Recovered"/> and <see cref="Started"/>; false if that was done before.</summary>
    public bool TryNoteRecovery(ShardRecovery recovery)
    {
        var isFirst = _recovered.TrySetResult(recovery);
        _started.TrySetResult();
        return isFirst;
    }

    /// <summary>Completes <see cref="Started"/> for a shard that must wait, for a repair or for memory.</summary>
    public void NoteWaiting() => _started.TrySetResult();

    /// <summary>Fails <see cref="Recovered"/> and <see cref="Started"/>, unless they have already completed.</summary>
    public void NoteEnd(UnavailableException why)
    {
        _recovered.TrySetException(why);
        _started.TrySetException(why);

        // Marks the exception as observed, since the recovery may have no waiter.
        _ = _recovered.Task.Exception;
        _ = _started.Task.Exception;
    }
}

/// <summary>
/// Identifies the ballots and blocks that a shard made before it ran out of memory, so that after reloading it does not mistake them for
/// those of another leader.
/// </summary>
/// <param name="FirstProposer">The proposer id of the first loaded shard. The later ones have the ids that follow it.</param>
/// <param name="Height">The height of the newest block that an earlier loaded shard had as the leader.</param>
internal sealed record EarlierLeadership(ProposerId FirstProposer, ulong Height);
