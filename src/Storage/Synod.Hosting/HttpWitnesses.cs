using System.Text;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Hosting;

/// <summary>The witnesses of a policy file, over HTTP. The file may be replaced while the host runs.</summary>
public sealed class HttpWitnesses : IWitnesses
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // Lazy, since most services have no witnesses. Witnesses are other people's, and get no trace ids.
    private static readonly Lazy<HttpClient> Http = new(() => new HttpClient(new SocketsHttpHandler
    {
        ActivityHeadersPropagator = null,
        AllowAutoRedirect = false,
        MaxConnectionsPerServer = 64,
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        UseCookies = false,
    })
    {
        MaxResponseContentBufferSize = 1 << 16,
        Timeout = Timeouts.Witness,
    });

    private readonly string _path;
    private readonly Action<string> _warn;
    private readonly Lock _looking = new();

    // Written under _looking.
    private volatile Content _content;
    private long _looked;

    private HttpWitnesses(string path, Action<string> warn, TimeProvider time)
    {
        _path = path;
        _warn = warn;
        Time = time;
        _looked = time.GetTimestamp();
        _content = Read(null);
    }

    /// <summary>The policy of the file, at most a second old. While the file is unusable, the last good policy stays.</summary>
    public WitnessPolicy Policy => LookAgain().Policy;

    /// <inheritdoc/>
    public string? Warning => LookAgain().Warning;

    /// <inheritdoc/>
    public TimeProvider Time { get; }

    /// <summary>Reads a policy; null without a path.</summary>
    /// <param name="path">The file.</param>
    /// <param name="warn">Gets a warning when the file becomes unusable.</param>
    /// <param name="time">The clock; null for the system's.</param>
    /// <exception cref="FormatException">The file cannot be read, or is not a policy that a service can satisfy.</exception>
    public static HttpWitnesses? Open(string? path, Action<string> warn, TimeProvider? time = null) =>
        path is null ? null : new(path, warn, time ?? TimeProvider.System);

    /// <inheritdoc/>
    public async Task<WitnessAnswer> AddCheckpointAsync(Witness witness, CheckpointProof request, CancellationToken cancellationToken)
    {
        try
        {
            using var body = new StringContent(request.ToString());
            using var answer = await Http.Value.PostAsync(UrlOf(witness), body, cancellationToken);

            // A server completes sockets on the thread that also reads its callers' requests.
            await Task.Yield();
            return new(answer.StatusCode, Encoding.UTF8.GetString(await answer.Content.ReadAsByteArrayAsync(cancellationToken)));
        }
        catch (HttpRequestException e)
        {
            return new(null, e.GetBaseException().Message.TrimEnd('.') + ".");
        }
        catch (OperationCanceledException)
        {
            return new(null, $"It did not answer within {Http.Value.Timeout.TotalSeconds} seconds.");
        }
    }

    private Content LookAgain()
    {
        if (Time.GetElapsedTime(Volatile.Read(ref _looked)) >= Pause && _looking.TryEnter())
        {
            try
            {
                Volatile.Write(ref _looked, Time.GetTimestamp());
                _content = Read(_content);
            }
            catch (FormatException e)
            {
                var before = _content.Warning;
                _content = _content with { Warning = e.Message + " The policy that was read before stays in use." };
                if (_content.Warning != before)
                {
                    _warn(_content.Warning);
                }
            }
            finally
            {
                _looking.Exit();
            }
        }

        return _content;
    }

    // Compares the text, not the file's time: a swapped link may lead to a file of the same age.
    private Content Read(Content? known)
    {
        try
        {
            using (var file = InputFile.Open(_path))
            {
                if (!file.CanSeek)
                {
                    throw new IOException("It is a pipe, which cannot be read again.");
                }
            }

            var text = InputFile.ReadAllText(_path);
            var policy = text == known?.Text ? known.Policy : WitnessPolicy.Parse(text);
            return policy.HasQuorum(policy.Witnesses.Where(witness => UrlOf(witness) is not null))
                ? new Content(text, policy, null)
                : throw new FormatException("The witnesses that have a URL are too few for a quorum.");
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new FormatException($"'{_path}' cannot be used as a policy of witnesses. {e.Message}", e);
        }
    }

    private static Uri? UrlOf(Witness witness) => witness.Address is null ? null
        : Uri.TryCreate(witness.Address.TrimEnd('/') + "/add-checkpoint", UriKind.Absolute, out var url)
            && url is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" } ? url
        : throw new FormatException($"The URL of {witness.Name} is not like https://witness.example/path, without a user or a query.");

    private sealed record Content(string Text, WitnessPolicy Policy, string? Warning);
}
