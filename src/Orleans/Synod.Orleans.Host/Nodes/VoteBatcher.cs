using System.Net;
using System.Text;
using Synod.Consensus;
using Synod.Ledger;

namespace Synod.Silo;

/// <summary>Small votes of all shards for one acceptor. They share messages, and so reach its group commit together.</summary>
/// <param name="link">The connection.</param>
/// <param name="store">The store's id.</param>
/// <param name="acceptor">The acceptor's number.</param>
internal sealed class VoteBatcher(NodeLink link, string store, int acceptor)
{
    private const int MaxRecordBytes = 32 << 10;

    // With their places, so many records stay under the port's limit.
    private const int MaxVotes = 100;

    private static readonly TimeSpan Timeout = Timeouts.Acceptor;

    private readonly VoteStream _stream = link.StreamTo(store, acceptor, TimeProvider.System);

    private VoteQueue<(byte[] Place, byte[] Record), VoteOutcome> Requests => field ??= new(SendAsync, TimeProvider.System, MaxVotes);

    /// <summary>
    /// True if a record may share a request. The values that nodes decide go alone: a node of another version knows that request,
    /// and learns from them that it does not fit.
    /// </summary>
    public static bool Takes(ShardKey shard, byte[] record) => record.Length <= MaxRecordBytes && shard.Ledger != LedgerName.Directory;

    /// <inheritdoc cref="ISlotStore.WriteAsync"/>
    public async ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, byte[] record, SlotVersion expected, CancellationToken cancellationToken) =>
        await Requests.CallAsync((Encoding.UTF8.GetBytes($"{shard}/{slot}/{expected.Value}"), record), cancellationToken) switch
        {
            (HttpStatusCode.OK, var version) => new SlotWrite(true, new SlotVersion(version)),
            (HttpStatusCode.PreconditionFailed, _) => SlotWrite.Conflict,
            var (status, message) => throw link.Failure(status, message),
        };

    private async Task<VoteOutcome[]> SendAsync((byte[] Place, byte[] Record)[] votes)
    {
        var list = NodeWire.Join([.. votes.SelectMany(vote => new[] { vote.Place, vote.Record })]);
        var answer = await SendAsync(list);
        try
        {
            return NodeWire.Split(answer) is var parts && parts.Count == votes.Length
                ? [.. parts.Select(VoteOutcome.Read)]
                : throw new FormatException("It has no outcome for each vote.");
        }
        catch (FormatException e)
        {
            throw link.Failure(HttpStatusCode.BadGateway, $"Its response cannot be read. {e.Message}");
        }
    }

    // A list is never sent twice: the second write of a vote would be reported as a conflict.
    private async Task<byte[]> SendAsync(byte[] list)
    {
        if (_stream.TrySend(list) is not { } sending)
        {
            return await PostAsync(list);
        }

        var (status, body) = await sending;
        return status == HttpStatusCode.OK ? body : throw link.Failure(status, Encoding.UTF8.GetString(body));
    }

    private async Task<byte[]> PostAsync(byte[] list)
    {
        var request = link.Request(HttpMethod.Post, $"{store}/votes", acceptor);
        request.Content = new ByteArrayContent(list);
        using var limit = new CancellationTokenSource(Timeout);
        try
        {
            return await link.SendAsync(request, answer => answer.Body, limit.Token);
        }
        catch (OperationCanceledException)
        {
            throw link.Failure(HttpStatusCode.GatewayTimeout, "It did not answer in time.");
        }
    }
}
