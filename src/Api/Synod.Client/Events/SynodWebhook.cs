using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Synod.Client;

/// <summary>Verifies the requests that a webhook receives (Standard Webhooks 1.0.0, symmetric signatures).</summary>
public static class SynodWebhook
{
    private const string IdHeader = "webhook-id";
    private const string TimeHeader = "webhook-timestamp";
    private const string SignatureHeader = "webhook-signature";
    private const string SecretPrefix = "whsec_";
    private const string SignaturePrefix = "v1,";

    /// <summary>How far the time of a request may be from the receiver's clock. The service signs each attempt anew.</summary>
    public static TimeSpan Tolerance { get; } = TimeSpan.FromMinutes(5);

    /// <summary>Verifies a request's signature and time, and returns its event or the reason why it is invalid.</summary>
    /// <remarks>
    /// Signatures are compared in constant time. The same event may come twice: its <see cref="LedgerEvent.Source"/> and
    /// <see cref="LedgerEvent.Id"/> are then the same.
    /// </remarks>
    /// <typeparam name="TValue">
    /// The type of a header's value: a string, or several. The headers of ASP.NET Core, of <c>HttpClient</c> and dictionaries all fit.
    /// </typeparam>
    /// <param name="headers">The request's headers. Their names are not case-sensitive.</param>
    /// <param name="body">The request's body, exactly as it came.</param>
    /// <param name="secrets">The webhook's secret (<c>whsec_…</c>); during a change the old and the new one.</param>
    /// <param name="time">The receiver's clock; null for the machine's.</param>
    /// <exception cref="ArgumentException">There is no secret, or one is not <c>whsec_</c> and base64.</exception>
    public static WebhookVerification Verify<TValue>(
        IEnumerable<KeyValuePair<string, TValue>> headers, ReadOnlySpan<byte> body, IEnumerable<string> secrets, TimeProvider? time = null)
    {
        ArgumentNullException.ThrowIfNull(headers);
        var keys = KeysOf(secrets);
        var id = Find(headers, IdHeader);
        var sent = Find(headers, TimeHeader);
        var signatures = Find(headers, SignatureHeader);
        if ((id.Length == 0 ? IdHeader : sent.Length == 0 ? TimeHeader : signatures.Length == 0 ? SignatureHeader : null) is { } missing)
        {
            return new(WebhookFault.Malformed, $"The header {missing} is missing.");
        }

        if (!long.TryParse(sent, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds))
        {
            return new(WebhookFault.Malformed, $"The header {TimeHeader} is not a number of seconds.");
        }

        if (!IsSigned([.. Encoding.UTF8.GetBytes($"{id}.{sent}."), .. body], signatures, keys))
        {
            return new(
                WebhookFault.WrongSignature, "No signature matches. Check the secret, and pass the body exactly as it was received.");
        }

        var age = (time ?? TimeProvider.System).GetUtcNow().ToUnixTimeSeconds() - seconds;
        return Math.Abs((double)age) > Tolerance.TotalSeconds
            ? new(age > 0 ? WebhookFault.TooOld : WebhookFault.TooNew, age > 0
                ? $"The delivery was signed {age} seconds ago. It is a replay, or one of the two clocks is wrong."
                : $"The delivery is dated {-age} seconds ahead. One of the two clocks is wrong.")
            : Read(body);
    }

    /// <summary>Verifies a request whose body was read as UTF-8 text.</summary>
    /// <inheritdoc cref="Verify{T}(IEnumerable{KeyValuePair{string, T}}, ReadOnlySpan{byte}, IEnumerable{string}, TimeProvider)"/>
    public static WebhookVerification Verify<TValue>(
        IEnumerable<KeyValuePair<string, TValue>> headers, string body, IEnumerable<string> secrets, TimeProvider? time = null) =>
        Verify(headers, Encoding.UTF8.GetBytes(body), secrets, time);

    private static List<byte[]> KeysOf(IEnumerable<string> secrets)
    {
        ArgumentNullException.ThrowIfNull(secrets);
        var keys = new List<byte[]>();
        foreach (var secret in secrets)
        {
            // The message may be logged, so it does not quote the secret.
            var key = new byte[secret?.Length ?? 0];
            keys.Add(secret?.StartsWith(SecretPrefix, StringComparison.Ordinal) == true
                && Convert.TryFromBase64Chars(secret.AsSpan(SecretPrefix.Length), key, out var length) && length > 0
                ? key[..length]
                : throw new ArgumentException($"Secret {keys.Count + 1} must be {SecretPrefix} followed by base64.", nameof(secrets)));
        }

        return keys.Count > 0 ? keys : throw new ArgumentException("Give at least one secret to verify the webhook with.", nameof(secrets));
    }

    // Joins several values of one header with spaces, the separator of signatures.
    private static string Find<TValue>(IEnumerable<KeyValuePair<string, TValue>> headers, string name) => string.Join(' ', headers
        .Where(header => name.Equals(header.Key, StringComparison.OrdinalIgnoreCase))
        .SelectMany(header => header.Value as IEnumerable<string?> ?? [header.Value?.ToString()])).Trim();

    private static bool IsSigned(byte[] signed, string signatures, List<byte[]> keys)
    {
        var expected = keys.ConvertAll(key => HMACSHA256.HashData(key, signed));
        Span<byte> sent = stackalloc byte[HMACSHA256.HashSizeInBytes];
        var isSigned = false;
        foreach (var signature in signatures.Split(' '))
        {
            if (signature.StartsWith(SignaturePrefix, StringComparison.Ordinal)
                && Convert.TryFromBase64Chars(signature.AsSpan(SignaturePrefix.Length), sent, out var length))
            {
                foreach (var own in expected)
                {
                    isSigned |= CryptographicOperations.FixedTimeEquals(own, sent[..length]);
                }
            }
        }

        return isSigned;
    }

    private static WebhookVerification Read(ReadOnlySpan<byte> body)
    {
        try
        {
            return new(JsonSerializer.Deserialize(body, SynodJson.Default.LedgerEvent) ?? throw new JsonException("The body is null."));
        }
        catch (JsonException e)
        {
            return new(
                WebhookFault.UnknownEvent, $"The signature is valid, but this version of the client does not know the event. {e.Message}");
        }
    }
}

/// <summary>The result of verifying a webhook's request: its event, or the reason why it is invalid.</summary>
public sealed class WebhookVerification
{
    internal WebhookVerification(LedgerEvent happened) => Event = happened;

    internal WebhookVerification(WebhookFault fault, string problem)
    {
        Fault = fault;
        Problem = problem;
    }

    /// <summary>True if the request has a valid signature, a recent time and a readable event.</summary>
    [MemberNotNullWhen(true, nameof(Event))]
    [MemberNotNullWhen(false, nameof(Problem))]
    public bool IsValid => Event is not null;

    /// <summary>The event; null for an invalid request.</summary>
    public LedgerEvent? Event { get; }

    /// <summary>The fault; null for a valid request.</summary>
    public WebhookFault? Fault { get; }

    /// <summary>The fault as a sentence, which contains no secret.</summary>
    public string? Problem { get; }
}

/// <summary>The reasons why a webhook's request can be invalid.</summary>
public enum WebhookFault
{
    /// <summary>A header is missing, or cannot be read.</summary>
    Malformed,

    /// <summary>No signature matches one of the secrets.</summary>
    WrongSignature,

    /// <summary>It was signed more than <see cref="SynodWebhook.Tolerance"/> ago.</summary>
    TooOld,

    /// <summary>Its time is more than <see cref="SynodWebhook.Tolerance"/> ahead.</summary>
    TooNew,

    /// <summary>Its signature is valid, but this version cannot read its body as an event.</summary>
    UnknownEvent,
}
