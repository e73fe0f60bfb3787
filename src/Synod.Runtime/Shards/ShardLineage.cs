using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>What the incarnations of one <see cref="Shard"/> pass on to each other. Only the loop of the current one changes it.</summary>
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

    /// <summary>True once an incarnation has answered.</summary>
    public bool HasAnswered { get; private set; }

    /// <summary>The answer to callers since the last shortage of memory; null if there was none.</summary>
    public UnavailableException? Refusal { get; set; }

    /// <summary>When the next incarnation may load.</summary>
    public ReopeningSchedule Reopening => _reopening ??= new ReopeningSchedule(ports.Memory, ports.Time, ports.Entropy);

    /// <summary>The leadership of the earlier incarnations; null if none has led.</summary>
    public EarlierLeadership? Leadership => _ledHeight is { } height ? new EarlierLeadership(_firstProposer!.Value, height) : null;

    /// <summary>A fresh id for an incarnation. The ids of one shard are consecutive, so that a leader knows those before it.</summary>
    public ProposerId NextProposer()
    {
        if (_firstProposer is { } first)
        {
            return new ProposerId(first.Value + ++_laterProposers);
        }

        _firstProposer = Shard.DrawProposerId(ports.Entropy);
        return _firstProposer.Value;
    }

    /// <summary>Notes that an incarnation answers.</summary>
    public void NoteAnswering()
    {
        HasAnswered = true;
        _reopening?.NoteLoaded();
    }

    /// <summary>Notes the newest block of an incarnation that was recovered when it ran out of memory.</summary>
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

    /// <summary>Fails both tasks, unless they have completed.</summary>
    public void NoteEnd(UnavailableException why)
    {
        _recovered.TrySetException(why);
        _started.TrySetException(why);

        // Marks the exception as observed, since the recovery may have no waiter.
        _ = _recovered.Task.Exception;
        _ = _started.Task.Exception;
    }
}

/// <summary>The leadership of a shard's incarnations that have run out of memory.</summary>
/// <param name="FirstProposer">The lowest of their ids.</param>
/// <param name="Height">The newest block that one of them had while it led.</param>
internal sealed record EarlierLeadership(ProposerId FirstProposer, ulong Height);
