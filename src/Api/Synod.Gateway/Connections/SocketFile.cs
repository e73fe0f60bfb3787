using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Synod.Gateway;

/// <summary>
/// Unix sockets (<c>http://unix:FILE</c>). A killed process leaves its socket file behind, which would keep the next process from listening
/// there.
/// </summary>
internal static class SocketFile
{
    // The system's error for an attempt to open a socket's file: ENXIO of Linux, EOPNOTSUPP of macOS.
    private const int NoDevice = 6;
    private const int NotSupported = 102;

    /// <summary>Binds a socket to an address. A socket file without a listener is replaced.</summary>
    /// <exception cref="SocketException">The address is taken, or cannot be bound.</exception>
    public static Socket Bind(EndPoint endPoint)
    {
        try
        {
            return SocketTransportOptions.CreateDefaultBoundListenSocket(endPoint);
        }
        catch (SocketException error) when (
            error.SocketErrorCode == SocketError.AddressAlreadyInUse && endPoint is UnixDomainSocketEndPoint file && IsLeft(file))
        {
            File.Delete(endPoint.ToString()!);
            return SocketTransportOptions.CreateDefaultBoundListenSocket(endPoint);
        }
    }

    private static bool IsLeft(UnixDomainSocketEndPoint file)
    {
        if (!IsSocket(file.ToString()))
        {
            return false;
        }

        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Connect(file);
            return false;
        }
        catch (SocketException error)
        {
            return error.SocketErrorCode == SocketError.ConnectionRefused;
        }
    }

    private static bool IsSocket(string path)
    {
        try
        {
            File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
            return false;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error.HResult is NoDevice or NotSupported;
        }
    }
}
