using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;

namespace Synod.Engine.Replicas;

/// <summary>
/// The services that a read replica copies from. A source that has sent false data or a forked history for any ledger is no longer used for
/// any ledger, until an operator removes the evidence.
/// </summary>
internal sealed partial class ReplicaSources(ReplicaPorts ports, BackgroundTasks background, ILogger log)
{
    private readonly Dictionary<IBlockSource, CancellationTokenSource> _dropped =
        ports.Sources.ToDictionary(source => source, _ => new CancellationTokenSource());

    private readonly Dictionary<IBlockSource, SourceWatch> _watches =
        ports.Sources.ToDictionary(source => source, source => new SourceWatch(source, ports.Time));

    private readonly ConcurrentDictionary<IBlockSource, bool> _failing = new();

    /// <summary>The sources against which there is no evidence, the preferred one first.</summary>
    public IEnumerable<IBlockSource> Usable =>
        ports.Sources.Where(source => !ports.Notes.Evidence.Any(evidence => evidence.Source == source.Name));

    /// <summary>Returns a token that is cancelled when the source is dropped because of evidence against it.</summary>
    public CancellationToken Dropped(IBlockSource source) => _dropped[source].Token;

    public SourceWatch WatchOf(IBlockSource source) => _watches[source];

    /// <summary>Polls each source for its shards' newest blocks, until that source is dropped, or the read replica stops.</summary>
    /// <param name="answered">
    /// Called with each list of heads that a source returns, or with null if that source cannot list its heads.
    /// </param>
    /// <param name="stop">Stops the polling.</param>
    public Task WatchAsync(Action<IBlockSource, ShardHeights?> answered, CancellationToken stop) =>
        ForEachAsync((source, end) => WatchOf(source).RunAsync(heads => answered(source, heads), end), stop);

    /// <summary>Runs some work for each usable source. Its token is cancelled when that source is dropped.</summary>
    /// <remarks>A failure is reported at once, while the work for the other sources goes on.</remarks>
    public Task ForEachAsync(Func<IBlockSource, CancellationToken, Task> work, CancellationToken stop) =>
        Task.WhenAll(Usable.Select(async source =>
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, Dropped(source));
            await background.RunAsync(BackgroundWork.Following, token => work(source, token), end.Token);
        }));

    /// <summary>
    /// Records that a source has failed. Returns true if this is its first failure since a success, so that the caller logs an outage only
    /// once.
    /// </summary>
    public bool NoteFailure(IBlockSource source) => _failing.TryAdd(source, true);

    /// <summary>Notes that a source was followed or compared without a failure.</summary>
    public void NoteSuccess(IBlockSource source) => _failing.TryRemove(source, out _);

    /// <summary>Logs and saves evidence against a source, and stops all replication from that source.</summary>
    public async Task DropAsync(IBlockSource source, Discrepancy evidence)
    {
        LogDropped(log, evidence, evidence.Shard);
        var keeping = ports.Notes.KeepEvidenceAsync(evidence);
        _dropped[source].Cancel();
        try
        {
            await keeping;
        }
        catch (StoreException e)
        {
            LogEvidenceNotSaved(log, source.Name, e.Message, evidence.Shard);
        }
    }

    /// <summary>A source has sent false data or another history, and is no longer followed.</summary>
    /// <seealso href="docs/operate/followers.md#detect-a-forked-history"/>
    [LoggerMessage(EventId = 2408, Level = LogLevel.Error, Message = "{Evidence}")]
    private static partial void LogDropped(ILogger log, Discrepancy evidence, string Shard);

    /// <seealso href="docs/operate/runbooks.md#a-read-replica-cannot-keep-up"/>
    [LoggerMessage(
        EventId = 2409, Level = LogLevel.Error,
        Message = "The evidence against {Source} cannot be saved, and will be lost at a restart: {Reason}")]
    private static partial void LogEvidenceNotSaved(ILogger log, string source, string reason, string Shard);
}
