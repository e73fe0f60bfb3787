using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Synod.Client;

/// <summary>Asks Linux which user owns the other end of a connection on this machine.</summary>
/// <remarks>For TCP it uses sock_diag(7), which finds one socket by its addresses. Reading /proc/net/tcp would scan all sockets.</remarks>
internal static class SocketOwners
{
    private const int NetlinkFamily = 16;
    private const int DatagramsClosedOnExec = 0x80002;
    private const int SockDiagProtocol = 4;
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;

    private const ushort SocketMessage = 20;
    private const ushort FindOne = 0x001;
    private const ushort FindAll = 0x301;
    private const byte Internet4 = 2;
    private const byte Internet6 = 10;
    private const byte Listening = 10;

    /// <summary>False on other systems, and where a sandbox or the kernel's configuration hides the owners.</summary>
    /// <remarks>Under WSL, a program of Windows can connect from 127.0.0.1 without a socket in Linux.</remarks>
    public static bool AreKnown { get; } =
        OperatingSystem.IsLinux() && Environment.GetEnvironmentVariable("WSL_DISTRO_NAME") is null && AnswersQueries();

    /// <summary>The effective user id of this process.</summary>
    public static uint OwnUser => GetEffectiveUser();

    /// <summary>The user whose TCP socket at <paramref name="remote"/> is connected to <paramref name="local"/>; null for none.</summary>
    public static uint? FindPeer(IPEndPoint remote, IPEndPoint local)
    {
        // A socket that its program has closed has no inode, and is reported as root's. Without a match, the kernel offers a listener.
        return Ask(QueryFor(remote, local)) is { Type: SocketMessage, State: not Listening, Inode: not 0 } peer ? peer.User : null;
    }

    /// <summary>The user at the other end of a Unix socket.</summary>
    public static uint OfUnixPeer(Socket socket)
    {
        // struct ucred: the process, the user and the group.
        Span<uint> credentials = stackalloc uint[3];
        socket.GetRawSocketOption(SocketLevel, PeerCredentials, MemoryMarshal.AsBytes(credentials));
        return credentials[1];
    }

    // The query selects no state, so its list is empty.
    private static bool AnswersQueries() => Ask(NewQuery(FindAll, Internet4)) is { Error: 0 };

    private static Query NewQuery(ushort flags, byte family) => new()
    {
        Length = (uint)Marshal.SizeOf<Query>(),
        Type = SocketMessage,
        Flags = flags,
        Family = family,
        Protocol = (byte)ProtocolType.Tcp,
        AnyCookie = ulong.MaxValue,
    };

    // The kernel also finds an IPv4 connection by its IPv4-mapped addresses.
    private static Query QueryFor(IPEndPoint source, IPEndPoint destination)
    {
        var isVersion6 = source.AddressFamily == AddressFamily.InterNetworkV6;
        var query = NewQuery(FindOne, isVersion6 ? Internet6 : Internet4);
        query.Interface = isVersion6 ? (uint)source.Address.ScopeId : 0;
        var bytes = MemoryMarshal.AsBytes(new Span<Query>(ref query));
        BinaryPrimitives.WriteUInt16BigEndian(bytes[Query.SourcePortAt..], (ushort)source.Port);
        BinaryPrimitives.WriteUInt16BigEndian(bytes[Query.DestinationPortAt..], (ushort)destination.Port);
        source.Address.GetAddressBytes().CopyTo(bytes[Query.SourceAt..]);
        destination.Address.GetAddressBytes().CopyTo(bytes[Query.DestinationAt..]);
        return query;
    }

    private static Reply? Ask(Query query)
    {
        var descriptor = OpenSocket(NetlinkFamily, DatagramsClosedOnExec, SockDiagProtocol);
        if (descriptor < 0)
        {
            return null;
        }

        try
        {
            using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
            using var kernel = new FileStream(handle, FileAccess.ReadWrite, bufferSize: 0);
            kernel.Write(MemoryMarshal.AsBytes(new Span<Query>(ref query)));

            // The kernel has queued its reply during the write, so this does not block.
            var reply = default(Reply);
            return kernel.Read(MemoryMarshal.AsBytes(new Span<Reply>(ref reply))) > 0 ? reply : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    [DllImport("libc", EntryPoint = "socket")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int OpenSocket(int family, int type, int protocol);

    [DllImport("libc", EntryPoint = "geteuid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern uint GetEffectiveUser();

    /// <summary><c>struct nlmsghdr</c>, followed by <c>struct inet_diag_req_v2</c>.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 72)]
    private struct Query
    {
        // The offsets of the fields in network byte order.
        public const int SourcePortAt = 24;
        public const int DestinationPortAt = 26;
        public const int SourceAt = 28;
        public const int DestinationAt = 44;

        [FieldOffset(0)] public uint Length;
        [FieldOffset(4)] public ushort Type;
        [FieldOffset(6)] public ushort Flags;
        [FieldOffset(16)] public byte Family;
        [FieldOffset(17)] public byte Protocol;
        [FieldOffset(60)] public uint Interface;
        [FieldOffset(64)] public ulong AnyCookie;
    }

    /// <summary><c>struct nlmsghdr</c>, followed by an error number or by <c>struct inet_diag_msg</c>.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 88)]
    private struct Reply
    {
        [FieldOffset(4)] public ushort Type;
        [FieldOffset(16)] public int Error;
        [FieldOffset(17)] public byte State;
        [FieldOffset(80)] public uint User;
        [FieldOffset(84)] public uint Inode;
    }
}
