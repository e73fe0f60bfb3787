using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Synod.Client;
using Synod.Gateway;
using Synod.Ledger;

namespace Synod.Server;

/// <summary>A read replica's source, over the HTTP API.</summary>
/// <param name="http">The client, without a timeout of its own.</param>
/// <param name="source">The source's address and key.</param>
/// <param name="own">Where the read replica listens; null if that is not an http address.</param>
/// <param name="inherited">Learns whether the source admits the replica.</param>
/// <param name="registration">Learns whether the source has registered the replica.</param>
internal sealed class HttpBlockSource(
    HttpClient http, FollowedService source, string? own, InheritedLock inherited, ReplicaRegistration registration) : IBlockSource
{
    // A full page, its last block, and room for the checkpoints.
    private const int MaxPage = 8 << 20;

    // The heads of a million shards.
    private const int MaxHeads = 256 << 20;
    private const int LedgersPerPage = 1_000;

    private const int MaxDetail = 300;
    private const int MaxAttempts = 10;

    private static readonly TimeSpan OverloadPause = TimeSpan.FromSeconds(1);

    private volatile bool _isUnregistered;

    public string Name { get; } = source.Url.GetLeftPart(UriPartial.Path).TrimEnd('/');

    /// <summary>A warning if the source has declined to register the replica; otherwise null.</summary>
    public string? Warning => _isUnregistered
        ? $"{Name} does not register this replica, so it would not stop serving after the replica's promotion. "
            + $"Put a key with the permission 'follow' into {source.KeyVariable}, and restart the replica."
        : null;

    public ValueTask<ReadOnlyMemory<byte>> ReadBlocksAsync(
        ShardKey shard, ulong from, TimeSpan wait, CancellationToken cancellationToken) => GetAsync(
        shard, string.Create(CultureInfo.InvariantCulture, $"blocks?from={from}&wait={(int)wait.TotalSeconds}"), wait, cancellationToken);

    public ValueTask<ReadOnlyMemory<byte>> ProveAsync(ShardKey shard, ulong oldSize, ulong? height, CancellationToken cancellationToken) =>
        GetAsync(shard, $"checkpoint?old={oldSize}" + (height is null ? "" : $"&height={height}"), TimeSpan.Zero, cancellationToken);

    public ValueTask<ShardHeights?> ReadHeadsAsync(Timestamp? since, CancellationToken cancellationToken) =>
        ListHeadsAsync(since is null ? "heads" : $"heads?since={since}", cancellationToken);

    public ValueTask<ShardHeights?> ReadChangedHeadsAsync(Timestamp since, CancellationToken cancellationToken) =>
        ListHeadsAsync($"heads?changedSince={since}", cancellationToken);

    public ValueTask<ShardHeights?> ReadHeadPageAsync(LedgerName? after, CancellationToken cancellationToken) =>
        ListHeadsAsync($"heads?limit={LedgersPerPage}" + (after is null ? "" : $"&cursor={after}"), cancellationToken);

    public ValueTask<ShardHeights?> ReadHeadsOfAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        ListHeadsAsync($"heads?ledger={ledger}", cancellationToken);

    private async ValueTask<ShardHeights?> ListHeadsAsync(string path, CancellationToken cancellationToken) =>
        await SendAsync(path, TimeSpan.Zero, MaxHeads, cancellationToken) switch
        {
            (HttpStatusCode.OK, var body) => ParseHeads(body),

            // An application that serves no heads, or a key that names each ledger.
            (HttpStatusCode.NotFound or HttpStatusCode.Forbidden, _) => null,
            var (status, body) => throw new SourceException(Describe(status, body)),
        };

    // An application that embeds the ledger may answer every unknown path with a page of its own.
    private static ShardHeights? ParseHeads(byte[] body)
    {
        try
        {
            return JsonSerializer.Deserialize(body, SynodJson.Default.HeadList) is (var now, { } heads) list
                && heads.All(one => one is not null)
                ? new ShardHeights(now, heads.ToDictionary(head => new ShardKey(head.Ledger, head.Shard), head => head.Height))
                {
                    Hashes = heads.Where(head => head.Hash is not null)
                        .ToDictionary(head => new ShardKey(head.Ledger, head.Shard), head => head.Hash!.Value),
                    Sleeps = list.Sleeps == true,
                    HasAllChanges = list.Complete == true,
                    Next = LedgerName.TryParse(list.Next, out var next) ? next : null,
                }
                : null;
        }
        catch (Exception e) when (e is JsonException or ArgumentException)
        {
            return null;
        }
    }

    private async ValueTask<ReadOnlyMemory<byte>> GetAsync(ShardKey shard, string rest, TimeSpan wait, CancellationToken cancellationToken)
    {
        var (status, body) = await SendAsync($"ledgers/{shard.Ledger}/shards/{shard.Number}/{rest}", wait, MaxPage, cancellationToken);
        return status == HttpStatusCode.OK ? body : throw new SourceException(Describe(status, body));
    }

    // A source's rate limit only slows the read replica down. As a failure it would have all ledgers compared, with still more requests.
    private async Task<(HttpStatusCode Status, byte[] Body)> SendAsync(
        string path, TimeSpan wait, int longest, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var answer = await SendOnceAsync(path, wait, longest, cancellationToken);
            if (answer.Status != HttpStatusCode.TooManyRequests || wait > TimeSpan.Zero || attempt == MaxAttempts)
            {
                return answer;
            }

            await Task.Delay(OverloadPause, cancellationToken);
        }
    }

    private async Task<(HttpStatusCode Status, byte[] Body)> SendOnceAsync(
        string path, TimeSpan wait, int longest, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{Name}/v1/{path}");
        request.Headers.Authorization = source.Key is null ? null : new AuthenticationHeaderValue("Bearer", source.Key);
        if (own is not null)
        {
            request.Headers.Add(ReplicaEndpoints.AddressHeader, own);
        }

        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        end.CancelAfter(wait + Timeouts.SourceAnswer);
        try
        {
            using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, end.Token);
            await answer.Content.LoadIntoBufferAsync(longest, end.Token);
            var body = await answer.Content.ReadAsByteArrayAsync(end.Token);
            await NoteRegistrationAsync(answer);
            await NoteAccessAsync(path, answer, body);
            return (answer.StatusCode, body);
        }
        catch (HttpRequestException e)
        {
            throw new SourceException($"It does not answer: {e.GetBaseException().Message.TrimEnd('.')}.", e);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new SourceException("It does not answer in time.", e);
        }
    }

    private async Task NoteRegistrationAsync(HttpResponseMessage answer)
    {
        try
        {
            if (answer.Headers.Contains(ReplicaEndpoints.UnregisteredHeader))
            {
                _isUnregistered = true;
                await registration.NoteDeclinedAsync();
            }
            else if (answer.Headers.TryGetValues(ReplicaEndpoints.RegisteredHeader, out var addresses)
                && Uri.TryCreate(Uri.UnescapeDataString(addresses.First()), UriKind.Absolute, out var polled))
            {
                await registration.NoteRegisteredAsync(source.Url, polled);
            }
        }
        catch (StoreException e)
        {
            throw new SourceException($"The replica cannot record whether it is registered: {e.Message}", e);
        }
    }

    private async Task NoteAccessAsync(string path, HttpResponseMessage answer, byte[] body)
    {
        // Only a ledger's own routes count, since an application may answer every unknown path with a page of its own.
        var isAdmitted = answer.IsSuccessStatusCode && path.StartsWith("ledgers/", StringComparison.Ordinal);

        // A service without keys also answers 401 to other hosts, and advises --open. It has no lock to inherit.
        var isRefused = answer.StatusCode == HttpStatusCode.Unauthorized && body.AsSpan().IndexOf("--open"u8) < 0;
        if (!isAdmitted && !isRefused)
        {
            return;
        }

        try
        {
            await inherited.NoteAnswerAsync(source, isAdmitted);
        }
        catch (StoreException e)
        {
            throw new SourceException($"The replica cannot record whether it requires a key: {e.Message}", e);
        }
    }

    private string Describe(HttpStatusCode status, byte[] body) =>
        $"It answers {(int)status}{(DetailIn(body) is { } detail ? ": " + detail : ".")}"
        + (status is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
            ? $" Put a key that may read all ledgers into {source.KeyVariable}."
            : "");

    // The text goes into the log, and comes from a source that is not trusted.
    private static string? DetailIn(byte[] problem)
    {
        try
        {
            using var json = JsonDocument.Parse(problem);
            return string.Concat(json.RootElement.GetProperty("detail").ToString().Where(c => !char.IsControl(c)).Take(MaxDetail));
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }
}
