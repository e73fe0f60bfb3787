using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Replicas;

/// <summary>
/// Lets a read replica act as a witness by the C2SP tlog-witness protocol (docs/operate/witnesses.md): it cosigns the checkpoints of only
/// one history of each shard. It cosigns only trees that it has replicated, so its cosignature also says that it has executed and stored
/// every entry.
/// </summary>
public sealed partial class ReplicaWitness
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);
    private static readonly WitnessAnswer UnknownLog = new(HttpStatusCode.NotFound, "This witness does not know that log.\n");

    private readonly ReadReplica _follower;
    private readonly ICosignedNotes _notes;
    private readonly TimeProvider _time;
    private readonly Cosigner _cosigner;
    private readonly ILogger _log;
    private readonly OriginHashes _origins = new();
    private readonly ConcurrentDictionary<ShardKey, SemaphoreSlim> _cosignLocks = new();
    private readonly ConcurrentDictionary<ShardKey, string> _forks = new();

    internal ReplicaWitness(ReadReplica follower, Cosigner cosigner, ICosignedNotes notes, TimeProvider time, ILogger log)
    {
        _follower = follower;
        _cosigner = cosigner;
        _notes = notes;
        _time = time;
        _log = log;
    }

    /// <summary>The witness's public key, which verifiers put in the <c>witness</c> line of their policy file.</summary>
    public Ed25519Key Key => _cosigner.Key;

    /// <summary>
    /// Warnings about forks. For each shard, the warning has the first validly signed checkpoint since this process started that
    /// contradicts the replicated chain.
    /// </summary>
    internal IEnumerable<string> Forks => _forks.Values;

    /// <summary>
    /// Handles the witness protocol's <c>add-checkpoint</c> request: verifies the offered checkpoint, and cosigns or refuses it.
    /// </summary>
    public async Task<WitnessAnswer> AddCheckpointAsync(ReadOnlyMemory<byte> body, CancellationToken cancellationToken)
    {
        CheckpointProof request;
        Checkpoint offered;
        try
        {
            request = CheckpointProof.Parse(body.Span);
            offered = Checkpoint.ParseAny(request.Note.Text);
        }
        catch (Exception e) when (e is ProofException or FormatException)
        {
            return new(HttpStatusCode.BadRequest, e.Message + "\n");
        }

        return ShardOrigin.TryParse(offered.Origin, out var origin)
            ? await WithChainAsync(origin.Shard, chain => AnswerAsync(chain, request, offered, cancellationToken))
            : UnknownLog;
    }

    /// <summary>Handles a monitor's request for the checkpoint of a log that this witness has cosigned last.</summary>
    /// <param name="originHash">SHA-256 of the log's origin, in hex.</param>
    public async Task<WitnessAnswer> ShowCheckpointAsync(string originHash)
    {
        var shard = _follower.FollowedChains.FirstOrDefault(Fits)?.Shard.Key ?? _origins.Find(_follower.List, originHash);
        return shard is { } found ? await WithChainAsync(found, chain => GuardAsync(chain, ReadAsync(chain))) : UnknownLog;

        bool Fits(ReplicaChain chain) => OriginOf(chain) is { } origin && OriginHashes.Of(origin).ToString() == originHash;

        async Task<WitnessAnswer> ReadAsync(ReplicaChain chain) =>
            Fits(chain) && await LastAsync(chain) is { } note ? new(HttpStatusCode.OK, note.ToString()) : UnknownLog;
    }

    private async Task<WitnessAnswer> WithChainAsync(ShardKey shard, Func<ReplicaChain, Task<WitnessAnswer>> answerAsync)
    {
        try
        {
            using var use = await _follower.UseAsync(shard.Ledger);
            return _follower.FindChain(shard) is { } chain ? await answerAsync(chain) : UnknownLog;
        }
        catch (UnavailableException)
        {
            return new(HttpStatusCode.ServiceUnavailable, "This read replica cannot open its copy now.\n");
        }
    }

    private async Task<WitnessAnswer> AnswerAsync(
        ReplicaChain chain, CheckpointProof request, Checkpoint offered, CancellationToken cancellationToken)
    {
        if (OriginOf(chain) != offered.Origin)
        {
            return UnknownLog;
        }

        // Accept only the three-line checkpoints that the service sends to witnesses. Any reader can obtain four-line checkpoints, which
        // have a height. By submitting those, a reader could keep this witness ahead of the service, whose own requests would then be
        // refused.
        return chain.KeepTrusted(request.Note, offered.Origin) is not { } note
                ? new(HttpStatusCode.Forbidden, "No trusted key has signed this checkpoint.\n")
            : offered.Height > 0 ? new(HttpStatusCode.BadRequest, "This witness takes only checkpoints of three lines.\n")
            : request.OldSize > offered.TreeSize ? new(HttpStatusCode.BadRequest, "The old size is larger than the checkpoint's.\n")
            : await GuardAsync(chain, CheckAsync(chain, request with { Note = note }, offered, cancellationToken));
    }

    private async Task<WitnessAnswer> CheckAsync(
        ReplicaChain chain, CheckpointProof request, Checkpoint offered, CancellationToken cancellationToken)
    {
        var shard = chain.Shard;
        var refusal = await FindRefusalAsync(chain, request, offered);
        var isCopied = await chain.Copy.HasCopiedAsync(offered, refusal is null ? MaxWait : TimeSpan.Zero, cancellationToken);
        if (isCopied == false && _forks.TryAdd(
            shard.Key, $"The service's key has signed another history of {shard.Key}. This witness has refused:\n{request.Note}".TrimEnd()))
        {
            LogFork(_log, _forks[shard.Key], shard.Key);
        }

        return refusal ?? isCopied switch
        {
            true => await CosignAsync(chain, request, offered),
            false => new(HttpStatusCode.UnprocessableEntity, "This read replica has copied another tree.\n"),
            null => new(HttpStatusCode.ServiceUnavailable, "This read replica has not copied these entries yet.\n"),
        };
    }

    private async Task<WitnessAnswer> CosignAsync(ReplicaChain chain, CheckpointProof request, Checkpoint offered)
    {
        var turn = _cosignLocks.GetOrAdd(chain.Shard.Key, _ => new SemaphoreSlim(1));
        await turn.WaitAsync();
        try
        {
            await chain.RequireSoundAsync();

            // Checked again: another request, or a new timeline (the history after a recovery with data loss), may have come during the
            // wait for the block.
            if (await FindRefusalAsync(chain, request, offered) is { } refusal)
            {
                return refusal;
            }

            var line = _cosigner.Cosign(request.Note.Text, _time.GetUtcNow());
            await _notes.KeepCosignedAsync(chain.Shard.Key, new SignedNote(request.Note.Text, [.. request.Note.Signatures, line]));
            chain.Shard.NoteRound(BackgroundWork.Witnesses, null);
            return new(HttpStatusCode.OK, line + "\n");
        }
        finally
        {
            turn.Release();
        }
    }

    /// <summary>
    /// Returns the protocol's error response if the offered checkpoint does not provably extend the last cosigned one; otherwise null.
    /// </summary>
    private async Task<WitnessAnswer?> FindRefusalAsync(ReplicaChain chain, CheckpointProof request, Checkpoint offered)
    {
        var last = await LastAsync(chain) is { } note ? Checkpoint.ParseAny(note.Text) : null;
        var size = last?.TreeSize ?? 0;
        var root = last?.Root ?? MerkleHash.EmptyRoot;
        return OriginOf(chain) != offered.Origin ? UnknownLog
            : request.OldSize != size ? new(HttpStatusCode.Conflict, $"{size}\n")
            : ConsistencyProof.Verify(size, offered.TreeSize, root, offered.Root, request.Path) ? null
            : new(HttpStatusCode.UnprocessableEntity, "This tree does not continue the one that this witness has cosigned.\n");
    }

    // Returns the shard's last cosigned checkpoint, or null. A checkpoint from before a recovery with data loss is ignored, because such a
    // recovery starts a new log.
    private async Task<SignedNote?> LastAsync(ReplicaChain chain) =>
        await _notes.ReadCosignedAsync(chain.Shard.Key) is { } note && Checkpoint.ParseAny(note.Text).Origin == OriginOf(chain)
            ? note
            : null;

    // Turns a storage failure into a 503 response. The caller is not authenticated, so the details, which may name files, go only to the
    // replica's status.
    private static async Task<WitnessAnswer> GuardAsync(ReplicaChain chain, Task<WitnessAnswer> answer)
    {
        try
        {
            return await answer;
        }
        catch (Exception e) when (e is StoreException or UnavailableException)
        {
            chain.Shard.NoteRound(BackgroundWork.Witnesses, $"This read replica cannot cosign {chain.Shard.Key}. {e.Message}");
            return new(HttpStatusCode.ServiceUnavailable, "This read replica cannot use its copy now. Its status says why.\n");
        }
    }

    // Returns the shard's origin (its log name in checkpoints); null before the first block, and for a consortium ledger.
    private static string? OriginOf(ReplicaChain chain) =>
        chain.Shard.Read(state => state.Signers.Members is null ? state.Signers.Newest?.Origin : null);

    /// <summary>A read replica that is a witness was offered another history, and has refused it.</summary>
    /// <seealso href="docs/operate/followers.md#detect-a-forked-history"/>
    [LoggerMessage(EventId = 2712, Level = LogLevel.Warning, Message = "{Trouble}")]
    private static partial void LogFork(ILogger log, string trouble, ShardKey Shard);
}
