using System.Buffers.Text;
using System.Net.Sockets;
using System.Text;

namespace Synod.Benchmarks;

/// <summary>
/// A connection that posts over a plain socket (RFC 9112). A general HTTP client needs as much processor time for a
/// request as the measured server. This one understands only Synod's answers, and fails at any other. The socket is blocking: the
/// server reads what is sent, and the connection receives only when there is data.
/// </summary>
internal sealed class HttpConnection : IDisposable
{
    private const int FirstBuffer = 16 * 1024;
    private readonly ServerAddress _address;
    private readonly byte[] _afterPath;
    private readonly Socket _socket;
    private readonly AnswerSignal _answers;
    private byte[] _answer = new byte[FirstBuffer];
    private int _filled;
    private int _bodyStart;
    private int _bodyLength;

    /// <summary>Connects.</summary>
    /// <exception cref="BenchmarkException">The connection was refused.</exception>
    public HttpConnection(AnswerLoop loop, ServerAddress address, string path, string contentType, string accept)
    {
        _address = address;
        try
        {
            _socket = address.Connect();
        }
        catch (SocketException e)
        {
            throw Broken(e);
        }

        _answers = loop.On(_socket);
        Path = path;
        _afterPath = Encoding.ASCII.GetBytes(
            $" HTTP/1.1\r\nHost: {address.Url.Authority}\r\n"
            + (address.ApiKey is { } key ? $"Authorization: Bearer {key}\r\n" : "")
            + $"Content-Type: {contentType}\r\nAccept: {accept}\r\nContent-Length: ");
    }

    /// <summary>The path of the next request.</summary>
    public string Path { get; set; }

    /// <summary>The status of the last answer.</summary>
    public int Status { get; private set; }

    /// <summary>The body of the last answer.</summary>
    public ReadOnlySpan<byte> Body => _answer.AsSpan(_bodyStart, _bodyLength);

    /// <summary>Sends a request and reads its answer to the end.</summary>
    /// <param name="request">The body, with room for the head before it.</param>
    /// <param name="headRoom">The bytes of this room.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <exception cref="BenchmarkException">The connection broke, or the answer is unexpected.</exception>
    public async ValueTask SendAsync(Memory<byte> request, int headRoom, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            var rest = request[(headRoom - WriteHead(request.Span, headRoom))..];
            while (!rest.IsEmpty)
            {
                rest = rest[_socket.Send(rest.Span)..];
            }

            var reader = new HttpAnswer();
            _filled = 0;
            while (!reader.TryRead(_answer.AsSpan(0, _filled)))
            {
                if (_filled == _answer.Length)
                {
                    Array.Resize(ref _answer, 2 * _answer.Length);
                }

                await _answers.WaitAsync(cancellationToken);
                var read = _socket.Receive(_answer.AsSpan(_filled));
                _filled += read > 0 ? read : throw new BenchmarkException("The server closed a connection.");
            }

            (Status, _bodyStart, _bodyLength) = (reader.Status, reader.BodyStart, reader.BodyLength);
        }
        catch (SocketException e)
        {
            throw Broken(e);
        }
    }

    public void Dispose()
    {
        _answers.Dispose();
        _socket.Dispose();
    }

    private BenchmarkException Broken(SocketException e) => new($"A connection to {_address} broke: {e.Message}");

    // Writes the head right before the body, so that one call sends both.
    private int WriteHead(Span<byte> request, int headRoom)
    {
        Span<byte> length = stackalloc byte[16];
        Utf8Formatter.TryFormat(request.Length - headRoom, length, out var digits);
        var start = "POST "u8.Length + Path.Length;
        var size = start + _afterPath.Length + digits + 4;
        var head = request[(headRoom - size)..headRoom];
        "POST "u8.CopyTo(head);
        Encoding.ASCII.GetBytes(Path, head["POST "u8.Length..]);
        _afterPath.CopyTo(head[start..]);
        length[..digits].CopyTo(head[(start + _afterPath.Length)..]);
        "\r\n\r\n"u8.CopyTo(head[^4..]);
        return size;
    }
}
