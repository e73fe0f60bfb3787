using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Synod.Storage.Sqlite;

namespace Synod.Silo;

/// <summary>The acceptor's end of a <see cref="VoteStream"/>. One thread reads a frame, stores its votes, and replies.</summary>
internal sealed class VoteStreamServer(PeerCertificates certificates, NodeRoutes routes)
{
    // Frees the thread of a peer that has vanished. A live one has closed its idle stream before.
    private static readonly TimeSpan MaxSilence = 2 * VoteStreamConnection.MaxRest;

    /// <summary>Serves a connection, and throws when it ends. It gets a thread only after the peer has proved the signing key.</summary>
    /// <param name="socket">The connection, after its mark.</param>
    /// <param name="handshake">Ends the handshake.</param>
    /// <param name="stop">Closes the connection.</param>
    public async Task ServeAsync(Socket socket, CancellationToken handshake, CancellationToken stop)
    {
        socket.ReceiveTimeout = (int)MaxSilence.TotalMilliseconds;
        socket.SendTimeout = socket.ReceiveTimeout;
        await using var stream = new SslStream(new UnwatchedStream(socket));
        await stream.AuthenticateAsServerAsync(NodePort.TlsOf(certificates), handshake);
        await using var closing = stop.Register(socket.Dispose);
        await Task.Factory.StartNew(() => AnswerAll(stream), stop, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    private static byte[] ReadFrame(SslStream stream)
    {
        Span<byte> head = stackalloc byte[sizeof(int)];
        stream.ReadExactly(head);
        var body = new byte[NodeWire.FrameLength(head)];
        stream.ReadExactly(body);
        return body;
    }

    private void AnswerAll(SslStream stream)
    {
        Thread.CurrentThread.Name = "Vote stream";
        var acceptor = Encoding.UTF8.GetString(ReadFrame(stream));

        // The first frame is answered like an empty list of votes.
        for (byte[] votes = []; ; votes = ReadFrame(stream))
        {
            var reply = BlockingThread.Run(() => routes.AnswerFrameAsync(acceptor, votes));
            stream.Write(NodeWire.Join([reply.ToBytes()]).AsSpan());
        }
    }
}
