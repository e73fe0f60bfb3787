using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;

namespace Synod.Gateway;

/// <summary>Why a webhook did not accept an event.</summary>
/// <param name="Problem">A sentence.</param>
/// <param name="IsFinal">True if the receiver answered that it is gone.</param>
internal sealed record WebhookFailure(string Problem, bool IsFinal = false)
{
    /// <summary>How long the receiver gets no request; zero unless it is overloaded, or has asked for a pause.</summary>
    public TimeSpan Pause { get; init; }

    /// <summary>True if the receiver has asked for the event later. That says nothing against the event.</summary>
    public bool IsPostponed { get; init; }
}

/// <summary>Sends the events of one webhook as the Standard Webhooks specification says (version 1.0.0, symmetric signatures).</summary>
internal sealed class WebhookSender(HttpMessageInvoker http, TimeProvider time)
{
    // Error messages are stored in settings, whose size is limited.
    private const int MaxRunes = 200;

    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromDays(1);

    private static readonly WebhookFailure NoUrl = new(
        "This service is a restored copy, or lacks the signing key that decrypts the URL. Give a URL with 'synod webhook change --url'.");

    // By address, so that a late answer of an earlier address does not hold back the current one.
    private readonly ConcurrentDictionary<string, WebhookPace> _paces = new();

    /// <summary>How fast an address may be sent to.</summary>
    public WebhookPace PaceOf(string url) => _paces.GetOrAdd(url, _ => new WebhookPace(time));

    /// <summary>Forgets all answers so far, and so ends a pause.</summary>
    public void Reset() => _paces.Clear();

    /// <summary>Sends an event once; null if it was accepted.</summary>
    public async Task<WebhookFailure?> SendAsync(
        string url, IReadOnlyList<byte[]> secrets, WebhookMessage message, CancellationToken cancellationToken)
    {
        if (url.Length == 0)
        {
            return NoUrl;
        }

        var pace = PaceOf(url);
        var failure = await PostAsync(url, secrets, message, cancellationToken);
        pace.Heed(failure);
        return failure;
    }

    private async Task<WebhookFailure?> PostAsync(
        string url, IReadOnlyList<byte[]> secrets, WebhookMessage message, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(Timeouts.WebhookAnswer, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        try
        {
            using var request = Sign(url, secrets, message);
            using var response = await http.SendAsync(request, end.Token);
            return response.IsSuccessStatusCode ? null : FailureOf(response);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            return new WebhookFailure(late.IsCancellationRequested
                ? $"It did not answer within {Timeouts.WebhookAnswer.TotalSeconds} seconds."
                : string.Concat(e.GetBaseException().Message.EnumerateRunes().Take(MaxRunes)));
        }
    }

    private WebhookFailure FailureOf(HttpResponseMessage response)
    {
        var status = response.StatusCode;
        var retryAfter = response.Headers.RetryAfter;
        var problem = $"It answered with status {(int)status}.";
        if (status == HttpStatusCode.Gone)
        {
            return new WebhookFailure(problem, IsFinal: true);
        }

        if ((retryAfter?.Delta ?? (retryAfter?.Date - time.GetUtcNow())) is { } asked)
        {
            var pause = TimeSpan.FromTicks(Math.Clamp(asked.Ticks, MinPause.Ticks, MaxPause.Ticks));
            return new WebhookFailure(problem + " It asked for a pause.") { Pause = pause, IsPostponed = true };
        }

        return status switch
        {
            HttpStatusCode.TooManyRequests => new WebhookFailure(problem) { Pause = MinPause, IsPostponed = true },

            // Counts against the event: a proxy also sends these statuses when a single event crashes or hangs the receiver.
            HttpStatusCode.BadGateway or HttpStatusCode.GatewayTimeout => new WebhookFailure(problem) { Pause = MinPause },
            _ => new WebhookFailure(problem),
        };
    }

    private HttpRequestMessage Sign(string url, IReadOnlyList<byte[]> secrets, WebhookMessage message)
    {
        var seconds = time.GetUtcNow().ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        byte[] signed = [.. Encoding.ASCII.GetBytes($"{message.Id}.{seconds}."), .. message.Body];
        var request = new HttpRequestMessage(HttpMethod.Post, url) { Content = new ByteArrayContent(message.Body) };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue(message.MediaType);
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("Synod", null));
        request.Headers.Add("webhook-id", message.Id);
        request.Headers.Add("webhook-timestamp", seconds);

        // A receiver accepts the request if one of the signatures matches its secret.
        request.Headers.Add(
            "webhook-signature",
            string.Join(' ', secrets.Select(secret => "v1," + Convert.ToBase64String(HMACSHA256.HashData(secret, signed)))));
        return request;
    }
}
