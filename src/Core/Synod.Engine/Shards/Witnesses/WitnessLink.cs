using System.Globalization;
using System.Net;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>
/// Asks one witness to cosign one shard's checkpoints, by the C2SP tlog-witness protocol. It makes one request at a time.
/// </summary>
internal sealed class WitnessLink(Witness witness, ShardReads shard, IWitnesses port)
{
    private const int MaxQuote = 200;

    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(2);

    // How long the warning about a witness that has lost its state is shown. Such a witness cosigns again at once, so an operator would
    // otherwise never see the warning.
    private static readonly TimeSpan LossWarningDuration = TimeSpan.FromHours(1);

    // The tree size (number of entries) that the witness last reported, and the tree size that it last cosigned.
    private ulong _size;
    private ulong _cosigned;
    private int _failures;
    private long _askedAt;
    private long _lossAt;
    private volatile Trouble? _failure;
    private volatile Trouble? _loss;

    public Witness Witness => witness;

    public IEnumerable<Trouble> Troubles =>
        new[] { _failure, port.Time.GetElapsedTime(_lossAt) < LossWarningDuration ? _loss : null }.OfType<Trouble>();

    /// <summary>A sentence for the status if the witness was slow to give its last cosignature; otherwise empty.</summary>
    public string Slowness { get; private set; } = "";

    /// <summary>
    /// True if the witness may be asked now. After a failure there is a backoff, which starts at one second and doubles up to
    /// <paramref name="maxPause"/>.
    /// </summary>
    public bool IsDue(TimeSpan maxPause) => _failures == 0
        || port.Time.GetElapsedTime(_askedAt).TotalSeconds >= Math.Min(Math.Pow(2, _failures - 1), maxPause.TotalSeconds);

    /// <summary>
    /// Asks the witness for a cosignature, and verifies it. Returns null if the witness gives no valid one. It throws only if reading the
    /// shard fails.
    /// </summary>
    public async Task<NoteSignature?> AskAsync(WitnessRound round, CancellationToken stop)
    {
        _askedAt = port.Time.GetTimestamp();
        Slowness = "";

        // Counts as a failure until a valid cosignature arrives.
        _failures++;
        var answer = await PostAsync(round, stop);
        if (SizeIn(answer) is { } size && size <= round.Size)
        {
            NoteSize(size, round.Checkpoint.Origin);
            answer = await PostAsync(round, stop);
        }

        var line = CosignatureIn(answer, round.Offered.Text);
        if (line is null)
        {
            _failure = await ExplainAsync(answer, round);
            return null;
        }

        var took = port.Time.GetElapsedTime(_askedAt);
        _failure = null;
        _failures = 0;
        _size = round.Size;
        _cosigned = round.Size;
        Slowness = took < Slow ? "" : $" {witness.Name} is slow: it took {took.TotalSeconds:0} seconds.";
        return line;
    }

    private async Task<WitnessAnswer> PostAsync(WitnessRound round, CancellationToken stop)
    {
        var oldSize = _size;
        var proof = await shard.ProveGrowthAsync(oldSize, round.Size, CancellationToken.None);
        return await port.AddCheckpointAsync(witness, new CheckpointProof(oldSize, proof, round.Offered), stop);
    }

    private void NoteSize(ulong size, string origin)
    {
        if (size < _cosigned)
        {
            _lossAt = port.Time.GetTimestamp();
            _loss = TroubleOf(
                "loss", $"has lost its state: it had cosigned {_cosigned} entries of {origin}, and then knew {size}. Tell its operator.");
        }

        _size = size;
    }

    private NoteSignature? CosignatureIn(WitnessAnswer answer, string text)
    {
        if (answer.Status != HttpStatusCode.OK || !SignedNote.TryParse($"{text}\n{answer.Body}", out var note))
        {
            return null;
        }

        var line = note.Signatures.FirstOrDefault(witness.Key.IsNamedBy);
        return line is not null && witness.Verify(text, line) is not null ? line : null;
    }

    private async Task<Trouble?> ExplainAsync(WitnessAnswer answer, WitnessRound round)
    {
        const string Fork = "Another service signs under this origin, this one has lost entries, or the witness lies.";
        var origin = round.Checkpoint.Origin;
        var register = $"Give it the lines of 'synod witness logs --ledger {shard.Key.Ledger}'.";
        if (SizeIn(answer) is { } size && size > round.Size)
        {
            // Another leader of this shard may have offered a newer checkpoint. That is not a fault, and the next round covers it.
            await shard.ReadyAsync(ReadConsistency.Strong, CancellationToken.None);
            var own = shard.Read(state => state.TreeSize);
            return size > own
                ? TroubleOf("larger", $"has a larger tree of {origin}: {size} entries, and this service has {own}. {Fork}")
                : null;
        }

        var quote = string.Concat(answer.Body.Take(MaxQuote).Select(c => c is >= ' ' and <= '~' ? c : ' ')).Trim();
        return TroubleOf($"{answer.Status}", answer.Status switch
        {
            null => $"does not answer for {origin}: {quote}",
            HttpStatusCode.OK => $"has answered for {origin} without a valid cosignature. It lies, or the policy has a wrong key for it.",
            HttpStatusCode.NotFound => $"does not know the log {origin}, or its URL is wrong. {register}",
            HttpStatusCode.Forbidden => $"knows none of the keys that sign {origin}. {register}",

            // The witness has a different root hash for the same tree size. Older versions of the protocol report that as 409 Conflict,
            // with that size as the body or with no body.
            var status when status == HttpStatusCode.UnprocessableEntity || SizeIn(answer) == _size
                || (status == HttpStatusCode.Conflict && answer.Body.Length == 0) =>
                $"has another tree of {origin}. {Fork}",
            var status => $"has answered for {origin} with status {(int)status}: \"{quote}\"",
        });
    }

    private Trouble TroubleOf(string cause, string text) =>
        new(BackgroundWork.Witnesses, $"The witness {witness.Name} {text}") { Cause = $"{witness.Name} {cause}" };

    private static ulong? SizeIn(WitnessAnswer answer)
    {
        if (answer.Status != HttpStatusCode.Conflict)
        {
            return null;
        }

        return ulong.TryParse(answer.Body, NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out var size) ? size : null;
    }
}
