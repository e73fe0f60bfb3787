using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using System.Text.Json;
using Synod.Ledger;

namespace Synod.Silo;

/// <summary>
/// The connections to the port of one node: HTTP and vote streams over TLS, on which both ends prove that they have the signing key.
/// </summary>
/// <param name="address">The node, as <c>HOST:PORT</c>.</param>
/// <param name="certificates">The proofs.</param>
/// <param name="maxSilence">A connection that is silent for so long is closed.</param>
/// <param name="own">This node's IP address, if the link leads to this node. It stands in while the name does not resolve.</param>
internal sealed class NodeLink(string address, PeerCertificates certificates, TimeSpan maxSilence, IPAddress? own = null)
    : INodePeer, IDisposable
{
    private readonly Uri _base = new($"https://{address}/");
    private readonly ConcurrentDictionary<(string Store, int Acceptor), NodeSlotStore> _votes = [];
    private readonly CancellationTokenSource _closing = new();

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        ActivityHeadersPropagator = null,
        InitialHttp2StreamWindowSize = NodeWire.WindowBytes,
        ConnectCallback = (context, token) => NamedConnection.OpenAsync(context.DnsEndPoint, own, token),

        // After a long cut, TCP waits up to two minutes before it sends again, and a new connection does not.
        ConnectTimeout = maxSilence,
        KeepAlivePingDelay = maxSilence / 3,
        KeepAlivePingTimeout = maxSilence * 2 / 3,
        SslOptions = TlsOf(certificates),
    })
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    public ValueTask<NodeDescription> DescribeAsync(CancellationToken cancellationToken) =>
        AskAsync<NodeDescription>(Request(HttpMethod.Get, "machine"), cancellationToken);

    public ValueTask<IReadOnlyDictionary<ShardKey, VoteMark>> HeardAsync(string store, int acceptor, CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyDictionary<ShardKey, VoteMark>>(Request(HttpMethod.Get, $"{store}/heard/{acceptor}"), cancellationToken);

    public ValueTask<ObservedChanges> HeardAfterAsync(string store, int acceptor, string? position, CancellationToken cancellationToken) =>
        SendAsync(
            Request(HttpMethod.Get, $"{store}/heard/{acceptor}?after={Uri.EscapeDataString(position ?? "")}"),
            answer => new ObservedChanges(Parse<IReadOnlyDictionary<ShardKey, VoteMark>>(answer), answer.Tag?.Trim('"')),
            cancellationToken);

    public ValueTask<CopyNote?> ReadProgressAsync(string store, CancellationToken cancellationToken) => SendAsync(
        Request(HttpMethod.Get, $"{store}/progress"), answer => JsonSerializer.Deserialize<CopyNote>(answer.Body, NodeJson.Options),
        cancellationToken);

    public ISlotStore VotesOf(string store, int acceptor) =>
        _votes.GetOrAdd((store, acceptor), static (key, link) => new NodeSlotStore(link, key.Store, key.Acceptor), this);

    public ValueTask KeepPlanAsync(string store, AcceptorPlan plan, CancellationToken cancellationToken) =>
        PostAsync($"{store}/plan", plan, cancellationToken);

    public ValueTask CreateAcceptorAsync(string store, int acceptor, AcceptorPlan requested, CancellationToken cancellationToken) =>
        PostAsync($"{store}/acceptor/{acceptor}", requested, cancellationToken);

    /// <inheritdoc cref="NodeAcceptors.Expect"/>
    public ValueTask ExpectAsync(string store, AcceptorPlan renamed, CancellationToken cancellationToken) =>
        PostAsync($"{store}/names", renamed, cancellationToken);

    /// <summary>Reports a silo as alive, and reads the age in milliseconds of each silo's last sign of life.</summary>
    /// <param name="silo">A silo that is alive; null to tell of none.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public ValueTask<IReadOnlyDictionary<string, long>> AliveAsync(string store, string? silo, CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyDictionary<string, long>>(
            silo is null
                ? Request(HttpMethod.Get, $"{store}/alive")
                : Request(HttpMethod.Post, $"{store}/alive/{Uri.EscapeDataString(silo)}"),
            cancellationToken);

    /// <summary>The newest format that the node's program reads.</summary>
    public ValueTask<int> NewestFormatAsync(string store, int place, CancellationToken cancellationToken) =>
        AskAsync<int>(Request(HttpMethod.Get, $"{store}/format", place), cancellationToken);

    /// <summary>Makes the node at a place of the list raise its format.</summary>
    public async ValueTask RaiseFormatAsync(string store, int place, int format, CancellationToken cancellationToken) =>
        await SendAsync(Request(HttpMethod.Post, $"{store}/format/{format}", place), answer => answer, cancellationToken);

    public HttpRequestMessage Request(HttpMethod method, string path, int? acceptor = null)
    {
        var request = new HttpRequestMessage(method, new Uri(_base, path))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        if (acceptor is { } number)
        {
            request.Headers.TryAddWithoutValidation(NodeWire.AcceptorHeader, number.ToString(CultureInfo.InvariantCulture));
        }

        return request;
    }

    /// <summary>Sends a request, disposes of it, and reads its answer as JSON.</summary>
    public ValueTask<T> AskAsync<T>(HttpRequestMessage request, CancellationToken cancellationToken) =>
        SendAsync(request, Parse<T>, cancellationToken);

    /// <summary>Sends a request, disposes of it, and reads an answer of 200 or 412.</summary>
    /// <exception cref="StoreException">There is no such answer.</exception>
    public async ValueTask<T> SendAsync<T>(HttpRequestMessage request, Func<NodeReply, T> read, CancellationToken cancellationToken)
    {
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            if (response.StatusCode is HttpStatusCode.OK or HttpStatusCode.PreconditionFailed)
            {
                var tag = response.Headers.NonValidated.TryGetValues("ETag", out var values) ? values.ToString() : null;
                return read(new NodeReply(tag, body));
            }

            throw Failure(response.StatusCode, Encoding.UTF8.GetString(body));
        }
        catch (Exception e) when (
            e is HttpRequestException or IOException or SocketException or OperationCanceledException or ObjectDisposedException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new StoreException(
                e.InnerException is AuthenticationException
                    ? $"The node {address} has a different signing key from this node. Copy the same key file to all nodes."
                    : $"The node {address} does not answer: {e.GetBaseException().Message.TrimEnd('.')}.",
                e);
        }
        catch (Exception e) when (e is FormatException or JsonException)
        {
            throw new StoreException($"The response of the node {address} cannot be read: {e.Message}", e);
        }
        finally
        {
            request.Dispose();
        }
    }

    /// <summary>The exception for a status of an error, and its sentence.</summary>
    public StoreException Failure(HttpStatusCode status, string sentence)
    {
        var message = $"The node {address}: {(sentence.Length > 0 ? sentence : $"{status}.")}";
        return status == NodeWire.Damaged ? new CorruptRecordException(message) : new StoreException(message);
    }

    /// <summary>A new vote stream to an acceptor of the node. It connects at its first use, and closes with this link.</summary>
    public VoteStream StreamTo(string store, int acceptor, TimeProvider time) =>
        new(ConnectStreamAsync, string.Create(CultureInfo.InvariantCulture, $"{store}/{acceptor}"), time, _closing.Token);

    /// <summary>Opens and authenticates a connection for a vote stream.</summary>
    public async Task<Stream> ConnectStreamAsync(CancellationToken cancellationToken)
    {
        var connection = await NamedConnection.OpenAsync(new DnsEndPoint(_base.IdnHost, _base.Port), own, cancellationToken);
        var stream = new SslStream(connection);
        try
        {
            await connection.WriteAsync(new[] { NodeWire.StreamMark }, cancellationToken);
            await stream.AuthenticateAsClientAsync(TlsOf(certificates), cancellationToken);
            return stream;
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    public void Dispose()
    {
        _closing.Cancel();
        _http.Dispose();
    }

    private static SslClientAuthenticationOptions TlsOf(PeerCertificates certificates) => new()
    {
        LocalCertificateSelectionCallback = (_, _, _, _, _) => certificates.Create(),
        RemoteCertificateValidationCallback = (_, certificate, _, _) => certificates.IsOfPeer(certificate),
        AllowTlsResume = false,
    };

    private async ValueTask PostAsync(string path, AcceptorPlan plan, CancellationToken cancellationToken)
    {
        var request = Request(HttpMethod.Post, path);
        request.Content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(plan, NodeJson.Options));
        await SendAsync(request, answer => answer, cancellationToken);
    }

    private static T Parse<T>(NodeReply answer) =>
        JsonSerializer.Deserialize<T>(answer.Body, NodeJson.Options) ?? throw new JsonException("It is null.");
}

/// <summary>A node's answer.</summary>
/// <param name="Tag">Its <c>ETag</c>; null for none.</param>
internal readonly record struct NodeReply(string? Tag, byte[] Body);
