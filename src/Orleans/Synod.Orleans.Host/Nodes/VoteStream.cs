using System.Net;
using System.Text;

namespace Synod.Silo;

/// <summary>
/// Sends lists of votes to one acceptor as frames on a TLS connection (docs/reference/formats.md, "Vote streams"). That takes fewer system
/// calls and thread switches than HTTP.
/// It gains on the payments of a lone client on nodes.
/// </summary>
/// <remarks>
/// The connection is opened in the background, and is used only while it is idle and has answered lately. Otherwise the caller uses HTTP.
/// So votes wait for no handshake or DNS, and none waits behind a frame that hangs.
/// </remarks>
/// <param name="connect">Opens and authenticates a connection.</param>
/// <param name="acceptor">The acceptor, as <c>STORE/NUMBER</c>.</param>
/// <param name="closing">Closes the stream permanently.</param>
internal sealed class VoteStream(
    Func<CancellationToken, Task<Stream>> connect, string acceptor, TimeProvider time, CancellationToken closing)
{
    /// <summary>How long an answer counts, since a stream has no pings. It is also the least time between two openings.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();

    // All guarded by _lock.
    private VoteStreamConnection? _idle;
    private long? _idleSince;
    private long? _openedAt;

    /// <summary>The last attempt to open a connection. It does not fail.</summary>
    public Task Opening { get; private set; } = Task.CompletedTask;

    /// <summary>Sends a list of votes once; null if there is no connection for it now, and nothing was sent.</summary>
    public Task<FrameReply>? TrySend(byte[] votes) => TakeOrOpen() is { } connection ? ExchangeAsync(connection, votes) : null;

    private bool IsRecent(long? timestamp) => timestamp is { } then && time.GetElapsedTime(then) < Period;

    private VoteStreamConnection? TakeOrOpen()
    {
        lock (_lock)
        {
            var idle = _idle;
            _idle = null;
            if (idle is { IsOpen: true } && IsRecent(_idleSince))
            {
                return idle;
            }

            idle?.Dispose();
            if (!IsRecent(_openedAt))
            {
                _openedAt = time.GetTimestamp();
                Opening = Task.Run(OpenAsync, CancellationToken.None);
            }

            return null;
        }
    }

    private async Task<FrameReply> ExchangeAsync(VoteStreamConnection connection, byte[] frame)
    {
        var reply = await connection.ExchangeAsync(frame);
        if (reply.Status == HttpStatusCode.OK)
        {
            lock (_lock)
            {
                // Another connection may have been opened while this frame was slow.
                _idle?.Dispose();
                _idle = connection;
                _idleSince = time.GetTimestamp();
            }
        }

        return reply;
    }

    private async Task OpenAsync()
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(closing);
        limit.CancelAfter(Timeouts.NodeHandshake);
        try
        {
            await ExchangeAsync(new VoteStreamConnection(await connect(limit.Token), time, closing), Encoding.UTF8.GetBytes(acceptor));
        }
        catch (Exception)
        {
            // The votes stay on HTTP, and report a node that does not answer.
        }
    }
}
