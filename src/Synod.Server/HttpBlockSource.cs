using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Synod.Gateway;
using Synod.Ledger;

namespace Synod.Server;

/// <summary>A follower's source, over the HTTP API.</summary>
/// <param name="http">The client, without a time-out of its own.</param>
/// <param name="source">The source's address and key.</param>
/// <param name="own">Where the follower listens; null if that is no http address.</param>
internal sealed class HttpBlockSource(HttpClient http, FollowedService source, string? own) : IBlockSource
{
    /// <summary>A full page, its last block, and room for the checkpoints.</summary>
    public const int LongestAnswer = 8 << 20;

    private const int LongestDetail = 300;

    public string Name { get; } = source.Url.GetLeftPart(UriPartial.Path).TrimEnd('/');

    public ValueTask<ReadOnlyMemory<byte>> ReadBlocksAsync(
        ShardKey shard, ulong from, TimeSpan wait, CancellationToken cancellationToken) => GetAsync(
        shard, string.Create(CultureInfo.InvariantCulture, $"blocks?from={from}&wait={(int)wait.TotalSeconds}"), wait, cancellationToken);

    public ValueTask<ReadOnlyMemory<byte>> ProveAsync(ShardKey shard, ulong oldSize, ulong? height, CancellationToken cancellationToken) =>
        GetAsync(shard, $"checkpoint?old={oldSize}" + (height is null ? "" : $"&height={height}"), TimeSpan.Zero, cancellationToken);

    private async ValueTask<ReadOnlyMemory<byte>> GetAsync(ShardKey shard, string rest, TimeSpan wait, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{Name}/v1/ledgers/{shard.Ledger}/shards/{shard.Number}/{rest}");
        request.Headers.Authorization = source.Key is null ? null : new AuthenticationHeaderValue("Bearer", source.Key);
        if (own is not null)
        {
            request.Headers.Add(FollowerEndpoints.AddressHeader, own);
        }

        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        end.CancelAfter(wait + Timeouts.SourceAnswer);
        try
        {
            using var answer = await http.SendAsync(request, end.Token);
            var body = await answer.Content.ReadAsByteArrayAsync(end.Token);
            return answer.StatusCode == HttpStatusCode.OK ? body : throw new SourceException(Describe(answer.StatusCode, body));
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
            return string.Concat(json.RootElement.GetProperty("detail").ToString().Where(c => !char.IsControl(c)).Take(LongestDetail));
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }
}
