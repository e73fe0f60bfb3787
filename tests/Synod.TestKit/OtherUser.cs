using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Synod.TestKit;

/// <summary>Connections that Linux attributes to another user. They need root.</summary>
internal static partial class OtherUser
{
    private const uint Nobody = 65534;

    /// <summary>A client whose connections belong to the other user.</summary>
    public static HttpClient ClientOf(Uri address) =>
        new(new SocketsHttpHandler { ConnectCallback = ConnectAsync }) { BaseAddress = address };

    public static void Give(Socket socket)
    {
        if (ChangeOwner((int)socket.Handle, Nobody, Nobody) != 0)
        {
            throw new IOException(Marshal.GetLastPInvokeErrorMessage());
        }
    }

    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
        Give(socket);
        return new NetworkStream(socket, ownsSocket: true);
    }

    [LibraryImport("libc", EntryPoint = "fchown", SetLastError = true)]
    private static partial int ChangeOwner(int descriptor, uint user, uint group);
}
