using Synod.Proofs;

namespace Synod.Client;

/// <summary>The options of a <see cref="SynodClient"/>.</summary>
public sealed record SynodClientOptions
{
    /// <summary>
    /// The addresses of a service on several nodes, instead of the HTTP client's base address. The client prefers each ledger's
    /// leader. If a node fails or hangs, it repeats the request at another one, under the same id.
    /// </summary>
    public IReadOnlyList<Uri> Addresses { get; init; } = [];

    /// <summary>How often and how long a call is retried.</summary>
    public RetryPolicy Retry { get; init; } = new();

    /// <summary>
    /// The most calls that are sent and not answered yet; null for 1,024, or 65,536 with an embedded ledger. Further calls wait in the
    /// client, in no fixed order. Reads that wait for events or witnesses do not count.
    /// </summary>
    /// <remarks>
    /// The wait counts towards <see cref="RetryPolicy.TotalTime"/>, but not <see cref="RetryPolicy.AttemptTime"/>. A call that was never
    /// sent ends with a <see cref="SynodUnavailableException"/>: after nine tenths of that time, or at once if the waiting calls hold a
    /// quarter of the heap.
    /// </remarks>
    public int? MaxCallsInFlight { get; init; }

    /// <summary>
    /// The public keys against which receipts and statements are verified. Pin them in your configuration: a key that comes from the
    /// service proves nothing about it.
    /// </summary>
    public IReadOnlyList<VerifierKey> TrustedKeys { get; init; } = [];

    /// <summary>The witnesses that must have cosigned a verified receipt or statement; null to rely on the keys alone.</summary>
    public WitnessPolicy? Witnesses { get; init; }

    /// <summary>
    /// Whether receipts, proofs and statements wait until the service's witnesses have cosigned them. Always true with
    /// <see cref="Witnesses"/>.
    /// </summary>
    public bool Witnessed { get => field || Witnesses is not null; init; }

    /// <summary>The API key, from <c>synod key create</c>; null for a service without access control.</summary>
    /// <remarks>White space around it is removed, such as the line break that ends a file.</remarks>
    /// <exception cref="ArgumentException">It has a character that no key has.</exception>
    public string? ApiKey
    {
        get;
        init => field = value is null || CanBeKey(value.Trim())
            ? value?.Trim()
            : throw new ArgumentException("The API key has a character that no key has, such as a space within it.", nameof(value));
    }

    /// <summary>The clock for timeouts and waits.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>A source of random numbers from 0 to 1, which keep many clients from retrying at the same time.</summary>
    public Func<double> Jitter { get; init; } = Random.Shared.NextDouble;

    /// <summary>True if a text has only the characters of a key or a token: printable ASCII without spaces.</summary>
    internal static bool CanBeKey(string text) => !text.AsSpan().ContainsAnyExceptInRange('!', '~');

    /// <summary>Begins the count of a call's attempts and time.</summary>
    internal RetrySchedule BeginRetries() => new(Retry, Clock, Jitter);

    /// <summary>The keys that a receipt is verified against.</summary>
    /// <exception cref="InvalidOperationException">No key is trusted.</exception>
    internal IReadOnlyList<VerifierKey> KeysOr(IReadOnlyList<VerifierKey>? trusted) =>
        (trusted ?? TrustedKeys) is { Count: > 0 } keys
            ? keys
            : throw new InvalidOperationException(
                "Verifying a receipt or a statement needs trusted keys. Pass them to this call, or set them in the client's options.");
}
