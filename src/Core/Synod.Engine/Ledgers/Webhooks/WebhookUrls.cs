using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Encrypts and decrypts the URLs of a ledger's webhooks. A URL may hold the receiver's token, and every reader of a ledger can read its
/// chain.
/// </summary>
/// <param name="cipher">The store's cipher; null to leave encrypted URLs empty.</param>
/// <param name="copyStart">The result of <see cref="FindCopyStart"/> for the ledger's first shard.</param>
internal sealed class WebhookUrls(LedgerName ledger, StoreCipher? cipher, ulong copyStart = 0)
{
    /// <summary>For callers that need only the delivery state of webhooks.</summary>
    public static WebhookUrls Undecrypted { get; } = new(default, null);

    /// <summary>Returns the stored form of a webhook's URL.</summary>
    public string Encrypt(string webhook, string url) => cipher!.Encrypt(url, ContextOf(webhook));

    /// <summary>Returns a webhook's URL; empty if it was encrypted under a signing key that this process lacks.</summary>
    public string Read(string webhook, StoredUrl url) =>
        url.Encrypted is { } encrypted ? cipher?.Decrypt(encrypted, ContextOf(webhook)) ?? "" : url.Plain!;

    /// <summary>
    /// Empties a plain URL that a restored copy has from its original, so that the copy calls none of the original's receivers. An
    /// encrypted URL needs no such care, since a copy has another signing key.
    /// </summary>
    /// <param name="url">The stored URL.</param>
    /// <param name="position">The position of the entry that stored it.</param>
    public StoredUrl WithoutInherited(StoredUrl url, ulong position) =>
        url.Plain is not null && position < copyStart ? url with { Plain = "" } : url;

    private string ContextOf(string webhook) => $"webhook {ledger} {webhook}";
}

/// <summary>A webhook's URL as a setting holds it: encrypted, or plain if it was given before store format 12.</summary>
internal readonly record struct StoredUrl(string? Encrypted, string? Plain);
