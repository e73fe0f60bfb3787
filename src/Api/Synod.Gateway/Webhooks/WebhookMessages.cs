using System.Text.Json;

namespace Synod.Gateway;

/// <summary>An event, ready to be sent to a webhook.</summary>
/// <param name="Id">The message's id, which is the same for every attempt.</param>
/// <param name="MediaType">The media type of the body.</param>
/// <param name="Body">The event, JSON.</param>
internal sealed record WebhookMessage(string Id, string MediaType, byte[] Body);

/// <summary>Writes the events of a ledger as its webhooks send them.</summary>
internal sealed class WebhookMessages(ILedgerService ledgers, LedgerName ledger)
{
    private readonly ListCursor _cursors = new(ledger, "events");

    /// <summary>Writes an event.</summary>
    /// <param name="state">The webhook.</param>
    /// <param name="happened">The event.</param>
    /// <param name="next">For each shard, the position at which to continue after the event.</param>
    public async Task<WebhookMessage> WriteAsync(
        WebhookState state, LedgerEvent happened, IReadOnlyList<ulong> next, CancellationToken cancellationToken)
    {
        var of = happened.Entry switch
        {
            TransactionEntry => ReceiptOf.Creation,
            MetadataChanged => ReceiptOf.Metadata,
            _ => ReceiptOf.Latest,
        };
        var receipt = state.Webhook.HasReceipts && happened.Creation is { } creation
            ? await ledgers.RunAsync(ledger, new FindReceipt(creation.Id, of), cancellationToken)
            : null;
        var stamp = await ledgers.RunAsync(new ReadStamp(ledger), cancellationToken);
        var body = ResponseMapper.Of(happened, ledger, stamp, _cursors.Write(stamp.Bind(next))) with { Receipt = receipt };

        // The specification allows no dot in an id.
        return new WebhookMessage(
            $"{ledger}_{body.Id.Replace('.', '_')}", state.MediaType, JsonSerializer.SerializeToUtf8Bytes(body, GatewayJson.Written));
    }
}
