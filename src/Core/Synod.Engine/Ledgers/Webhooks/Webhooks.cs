using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Manages the webhooks of a service's ledgers: their definitions, delivery progress and failed events. It sends no requests itself. All of
/// that state is stored as configuration entries on the chain of each ledger's first shard, so a new leader continues the delivery from the
/// saved progress. Secrets are not stored: they are derived from the service's signing key, as is the key that encrypts
/// the URLs.
/// </summary>
public sealed partial class Webhooks
{
    private readonly Func<LedgerName, CancellationToken, ValueTask<LedgerShards>> _find;
    private readonly Func<CancellationToken, ValueTask<IReadOnlyList<LedgerInfo>>> _list;
    private readonly Func<IEnumerable<Shard>> _ledHere;
    private readonly Func<ShardKey, bool> _leads;
    private readonly ICheckpointSigner _signer;

    internal Webhooks(
        Func<LedgerName, CancellationToken, ValueTask<LedgerShards>> find,
        Func<CancellationToken, ValueTask<IReadOnlyList<LedgerInfo>>> list, Func<IEnumerable<Shard>> ledHere, Func<ShardKey, bool> leads,
        ICheckpointSigner signer)
    {
        _find = find;
        _list = list;
        _ledHere = ledHere;
        _leads = leads;
        _signer = signer;
    }

    /// <summary>The ledgers that have a webhook, and whose first shard this process leads. It reads only this process's memory.</summary>
    public IReadOnlyList<LedgerName> LedgersSentHere =>
    [
        .. from shard in _ledHere()
           where shard.Key.Number == 0 && shard.Read(state => state.Settings).Keys.Any(WebhookSettings.IsDefinition)
           where AreSentHere(shard.Key.Ledger)
           select shard.Key.Ledger,
    ];

    /// <summary>
    /// Returns the ledgers whose first shard this process leads, whether or not they have a webhook. It queries the ledger list.
    /// </summary>
    public ValueTask<IReadOnlyList<LedgerName>> LedgersSentHereAsync(CancellationToken cancellationToken) =>
        ServiceAnswer.OfAsync<IReadOnlyList<LedgerName>>(async () =>
            [.. (await _list(cancellationToken)).Where(ledger => !ledger.IsDeleted).Select(ledger => ledger.Name).Where(AreSentHere)]);

    /// <summary>True if this process sends the events of a ledger: it leads the first shard.</summary>
    public bool AreSentHere(LedgerName ledger) => _leads(new ShardKey(ledger, 0));

    /// <summary>All webhooks of a ledger, by name.</summary>
    public ValueTask<IReadOnlyList<WebhookState>> ListAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        ServiceAnswer.OfAsync(async () => await ListAsync(await _find(ledger, cancellationToken), cancellationToken));

    /// <summary>A webhook of a ledger; null if there is none of that name.</summary>
    public ValueTask<WebhookState?> FindAsync(LedgerName ledger, string name, CancellationToken cancellationToken) =>
        ServiceAnswer.OfAsync(async () => await FindAsync(await _find(ledger, cancellationToken), name, cancellationToken));

    /// <summary>
    /// Refreshes the state of a webhook whose events this process is delivering. Returns <paramref name="known"/> if the ledger is
    /// temporarily unavailable. Returns null if the webhook was deleted, or if another process now delivers its events.
    /// </summary>
    /// <exception cref="UnavailableException">Another process leads the ledger.</exception>
    public async ValueTask<WebhookState?> LookAsync(LedgerName ledger, WebhookState known, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(known);
        WebhookState? now;
        try
        {
            now = await FindAsync(ledger, known.Webhook.Name, cancellationToken);
        }
        catch (Exception e) when (e is LedgerNotFoundException or UnavailableException { Reason: UnavailableReason.Deleted })
        {
            return null;
        }
        catch (UnavailableException e) when (e.Reason is not (UnavailableReason.Fenced or UnavailableReason.Standby))
        {
            now = known;
        }

        return now?.Created == known.Created && AreSentHere(ledger) ? now : null;
    }

    /// <summary>Creates a webhook for events from now on. Repeating the call changes nothing.</summary>
    public ValueTask<WebhookCreation> CreateAsync(LedgerName ledger, Webhook webhook, CancellationToken cancellationToken) =>
        ServiceAnswer.OfAsync(async () =>
        {
            var shards = await _find(ledger, cancellationToken);
            var isNew = false;
            if (shards.Info.Members is not null)
            {
                return new WebhookCreation(null, null, "A consortium ledger does not support webhooks. Read its events instead.");
            }

            while (true)
            {
                var (settings, urls) = await ReadSettingsAsync(shards, cancellationToken);
                var all = WebhookSettings.Read(settings, urls);
                if (all.FirstOrDefault(known => known.Webhook.Name == webhook.Name) is { } state)
                {
                    return state.Webhook != webhook
                        ? new WebhookCreation(state, null, ConflictWith(state.Webhook))
                        : new WebhookCreation(state, isNew ? WrittenSecretOf(ledger, state) : null, null);
                }

                if (ShardStage.In(settings).State != LedgerState.Open)
                {
                    throw new RefusedException(ShardStage.Sealed(ledger));
                }

                if (all.Count >= Webhook.MaxPerLedger)
                {
                    return new WebhookCreation(null, null, $"A ledger can have at most {Webhook.MaxPerLedger} webhooks. Delete one first.");
                }

                var url = urls.Encrypt(webhook.Name, webhook.Url);
                var text = WebhookSettings.Write(webhook, url, await shards.EndsAsync(cancellationToken));
                isNew = await ChangeAsync(shards, WebhookSettings.NameOf(webhook.Name), text, null, cancellationToken) is not null;
            }
        });

    /// <summary>Deletes a webhook, and returns its last state; null if there is no such webhook.</summary>
    public ValueTask<WebhookState?> DeleteAsync(LedgerName ledger, string name, CancellationToken cancellationToken) =>
        ServiceAnswer.OfAsync(async () =>
        {
            var shards = await _find(ledger, cancellationToken);
            while (await FindAsync(shards, name, cancellationToken) is { } state)
            {
                if (await ChangeAsync(shards, WebhookSettings.NameOf(name), "", state.Created, cancellationToken) is not null)
                {
                    var parts = (await shards.Shards[0].RunAsync(ListSettings.Instance, cancellationToken))
                        .Where(setting => WebhookSettings.IsPartOf(name, setting.Name));
                    await ChangeAsync(shards, parts.Select(part => new ChangeSetting(part.Name, "", part.Position)), cancellationToken);
                    return state;
                }
            }

            return null;
        });

    /// <summary>
    /// Resumes a webhook's delivery, even if it was given up, and returns the webhook; null if there is no such webhook. If the resumed
    /// delivery will resend an event that the receiver has refused, that event is removed from the webhook's list of failed events.
    /// </summary>
    /// <param name="name">The webhook.</param>
    /// <param name="from">The <see cref="ShardPositions"/> from which events are sent again; null for where it stopped.</param>
    /// <exception cref="HistoryLostException">
    /// These positions were lost in a recovery with data loss, or they are from another store.
    /// </exception>
    public ValueTask<WebhookState?> ReplayAsync(
        LedgerName ledger, string name, IReadOnlyList<ulong>? from, CancellationToken cancellationToken) =>
        ServiceAnswer.OfAsync(async () =>
        {
            var shards = await _find(ledger, cancellationToken);
            while (await FindAsync(shards, name, cancellationToken) is { } state)
            {
                var next = state.Progress.Next;
                if (from is not null)
                {
                    // With a limit of 0 this reads no events. It only makes the shards validate the positions.
                    var positions = shards.PositionsIn(from);
                    var read = await shards.ReadEventsAsync(state.Webhook.Filter, positions, limit: 0, mostLookedAt: 0, cancellationToken);
                    shards.RequireReached(positions, [.. read.Select(page => page.Position)]);
                    next = new(ShardPositions.Join(positions));
                }

                // Only an accepted event ends a failure. A dead webhook starts anew, and new positions may leave no event to send.
                var progress = from is null && !state.Progress.IsDead ? state.Progress : new WebhookProgress(next);
                if (await NoteAsync(shards, state, progress, cancellationToken) is { } replayed)
                {
                    var again = state.Failed.Where(failed => failed.Index >= next[failed.Shard]).ToArray();
                    await ChangeAsync(shards, again.Select(failed => Change(state, failed, null)), cancellationToken);
                    return replayed with { Failed = new([.. state.Failed.Except(again)]) };
                }
            }

            return null;
        });

    /// <summary>Saves a webhook's progress. Returns null, and saves nothing, if the webhook has changed meanwhile.</summary>
    public ValueTask<WebhookState?> NoteAsync(
        LedgerName ledger, WebhookState state, WebhookProgress progress, CancellationToken cancellationToken) =>
        ServiceAnswer.OfAsync(async () => await NoteAsync(await _find(ledger, cancellationToken), state, progress, cancellationToken));

    private static string ConflictWith(Webhook known) => known.Url.Length == 0
        ? $"The webhook '{known.Name}' exists, but this service is a restored copy, or lacks the signing key that decrypts its URL. "
            + "Change the URL, or delete it."
        : $"The webhook '{known.Name}' exists with other settings.";

    private async ValueTask<(IReadOnlyList<Setting> Settings, WebhookUrls Urls)> ReadSettingsAsync(
        LedgerShards ledger, CancellationToken cancellationToken)
    {
        var first = ledger.Shards[0];
        var settings = await first.RunAsync(ListSettings.Instance, cancellationToken);
        var copyStart = WebhookSettings.MayHavePlainUrl(settings) ? await first.RunAsync(new FindCopyStart(), cancellationToken) : 0;
        return (settings, new WebhookUrls(ledger.Info.Name, _signer.Keys.Cipher, copyStart));
    }

    private async ValueTask<IReadOnlyList<WebhookState>> ListAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var (settings, urls) = await ReadSettingsAsync(ledger, cancellationToken);
        return [.. WebhookSettings.Read(settings, urls).Select(state => WithIdMarks(state, ledger))];
    }

    private async ValueTask<WebhookState?> FindAsync(LedgerShards ledger, string name, CancellationToken cancellationToken)
    {
        var (settings, urls) = await ReadSettingsAsync(ledger, cancellationToken);
        return WebhookSettings.Find(settings, name, urls) is { } state ? WithIdMarks(state, ledger) : null;
    }

    private static WebhookState WithIdMarks(WebhookState state, LedgerShards ledger) =>
        state with { Failed = new([.. state.Failed.Select(failed => failed with { IdMark = LedgerStamp.Of(ledger.Info).IdMark })]) };

    private static async ValueTask<WebhookState?> NoteAsync(
        LedgerShards ledger, WebhookState state, WebhookProgress progress, CancellationToken cancellationToken)
    {
        var name = WebhookSettings.ProgressOf(state.Webhook.Name);
        var text = WebhookSettings.Write(state, progress);
        return await ChangeAsync(ledger, name, text, state.Noted, cancellationToken) is { } position
            ? state with { Noted = position, Progress = progress }
            : null;
    }

    /// <summary>
    /// Changes a setting by compare-and-swap, and returns the position of the new entry. Returns null if the setting's last change is no
    /// longer at the position <paramref name="after"/>.
    /// </summary>
    private static async ValueTask<ulong?> ChangeAsync(
        LedgerShards ledger, string name, string value, ulong? after, CancellationToken cancellationToken)
    {
        var results = await ChangeAsync(ledger, [new ChangeSetting(name, value, after)], cancellationToken);
        return (results[0] as CommandResult.Done)?.Place.Index;
    }

    /// <summary>Changes settings, each only if it is unchanged since it was read.</summary>
    private static async ValueTask<IReadOnlyList<CommandResult>> ChangeAsync(
        LedgerShards ledger, IEnumerable<ChangeSetting> changes, CancellationToken cancellationToken)
    {
        ChangeSetting[] all = [.. changes];
        var results = all.Length == 0 ? [] : await ledger.Shards[0].SubmitAsync(all, default, cancellationToken);
        return results.OfType<CommandResult.Failed>().FirstOrDefault() is { } failed ? throw failed.Why : results;
    }
}
