using Synod.Engine.Ports;

namespace Synod.Engine.Ledgers;

/// <content>Changing a webhook's URL or secret, without losing the events that wait for delivery.</content>
public sealed partial class Webhooks
{
    // Each secret adds a signature to every request, and receivers limit the size of headers.
    private const int MaxNewSecrets = 20;

    private static readonly TimeSpan SecretOverlap = TimeSpan.FromDays(1);

    /// <summary>
    /// Changes a webhook's URL, and returns the webhook; null if there is no such webhook. A new URL also resumes a dead webhook, whose
    /// delivery was given up. Repeating the call changes nothing.
    /// </summary>
    public ValueTask<WebhookState?> ChangeUrlAsync(LedgerName ledger, string name, string url, CancellationToken cancellationToken) =>
        ServiceAnswer.OfAsync(async () =>
        {
            var shards = await _find(ledger, cancellationToken);
            while (true)
            {
                var (settings, urls) = await ReadSettingsAsync(shards, cancellationToken);
                var state = WebhookSettings.Find(settings, name, urls);
                if (state is null || state.Webhook.Url == url)
                {
                    return state;
                }

                var moved = state with
                {
                    Webhook = state.Webhook with { Url = url },
                    Moves = state.Moves + 1,
                    Progress = new WebhookProgress(state.Progress.Next),
                };
                if (await SaveChangesAsync(shards, settings, moved, urls.Encrypt(name, url), cancellationToken))
                {
                    return moved;
                }
            }
        });

    /// <summary>
    /// Gives a webhook a new secret; returns null if there is no such webhook. For one day, deliveries are also signed with the replaced
    /// secret.
    /// </summary>
    public ValueTask<WebhookCreation?> ChangeSecretAsync(LedgerName ledger, string name, CancellationToken cancellationToken) =>
        ServiceAnswer.OfAsync<WebhookCreation?>(async () =>
        {
            var shards = await _find(ledger, cancellationToken);
            while (true)
            {
                var (settings, urls) = await ReadSettingsAsync(shards, cancellationToken);
                if (WebhookSettings.Find(settings, name, urls) is not { } state)
                {
                    return null;
                }

                // Keep every secret that is still in use, and not only the newest. If the response to an earlier change was lost, the
                // receiver never got the newest secret.
                var now = shards.Time.GetUtcNow();
                Timestamp[] signing = [.. SigningAt(state, now)];
                if (signing.Length > MaxNewSecrets)
                {
                    return new WebhookCreation(state, null, $"A webhook's secret can be changed at most {MaxNewSecrets} times a day.");
                }

                // A secret is derived from its creation time, so the new time must be later than the previous one, even if the clock has
                // gone back.
                var made = new Timestamp(Math.Max(Timestamp.From(now).Microseconds, signing[0].Microseconds + 1));
                var changed = state with { SecretTimes = new([made, .. signing]) };

                // An encrypted URL is copied as it is, since this process may lack its key.
                var url = WebhookSettings.UrlOf(settings, name, urls);
                if (await SaveChangesAsync(shards, settings, changed, url.Encrypted ?? urls.Encrypt(name, url.Plain!), cancellationToken))
                {
                    return new WebhookCreation(changed, WrittenSecretOf(ledger, changed), null);
                }
            }
        });

    /// <summary>
    /// Returns the variants of a webhook's current secret, one derived from each of the service's signing keys. The current key's variant
    /// comes first. The receiver knows only the variant from the key that was current when the secret was created.
    /// </summary>
    public IReadOnlyList<byte[]> SecretsOf(LedgerName ledger, WebhookState state)
    {
        ArgumentNullException.ThrowIfNull(state);
        return Derive(ledger, state, state.SecretTimes[0]);
    }

    /// <summary>
    /// Returns all secrets with which a webhook's deliveries are signed at a time: the current secrets, and those replaced less than a day
    /// earlier.
    /// </summary>
    public IReadOnlyList<byte[]> SecretsAt(LedgerName ledger, WebhookState state, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(state);
        return [.. SigningAt(state, now).SelectMany(made => Derive(ledger, state, made))];
    }

    private static IEnumerable<Timestamp> SigningAt(WebhookState state, DateTimeOffset now) =>
        state.SecretTimes.Where((_, i) => i == 0 || now - state.SecretTimes[i - 1].ToDateTimeOffset() < SecretOverlap);

    // The format of this string must never change, because receivers already have secrets that were derived from it.
    private IReadOnlyList<byte[]> Derive(LedgerName ledger, WebhookState state, Timestamp made) => _signer.Keys.SecretsFor(
        $"webhook {ledger} {state.Webhook.Name} {state.Created}" + (made == default ? "" : $" {made.Microseconds}"));

    private string WrittenSecretOf(LedgerName ledger, WebhookState state) => "whsec_" + Convert.ToBase64String(SecretsOf(ledger, state)[0]);

    /// <summary>Saves a webhook's address and secrets; false if they have changed since the settings were read.</summary>
    private static async ValueTask<bool> SaveChangesAsync(
        LedgerShards ledger, IReadOnlyList<Setting> read, WebhookState state, string encryptedUrl, CancellationToken cancellationToken)
    {
        var name = WebhookSettings.ChangesOf(state.Webhook.Name);
        var after = read.FirstOrDefault(setting => setting.Name == name)?.Position;
        return await ChangeAsync(ledger, name, WebhookSettings.WriteChanges(state, encryptedUrl), after, cancellationToken) is not null;
    }
}
