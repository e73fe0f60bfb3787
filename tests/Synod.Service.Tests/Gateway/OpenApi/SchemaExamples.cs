using System.Text.Json.Nodes;
using Microsoft.OpenApi;

namespace Synod.Gateway.Tests;

/// <summary>The document's examples, by the names of their schemas.</summary>
internal static class SchemaExamples
{
    private const string Transfers = """[{"debit": "cash", "credit": "customers:42", "amount": "2500"}]""";

    private const string All = $$$"""
        {
          "LedgerRequest": [{"shards": 1, "timeZone": "Europe/Prague"}],
          "NextMembersRequest": [{"members": "synod members 3\nledger trade.example/trade/0 2026-12-01T00:00:00Z\nmember acme ..."}],
          "ClosingRequest": [{"before": "2026-02"}],
          "AccountRequest": [
            {"id": "customers:42", "asset": "USD/2", "metadata": {"name": "Ada"}},
            {"id": "cash", "asset": "USD/2", "normalSide": "debit", "overdraft": "unlimited"}],
          "AccountChangeRequest": [{"status": "frozen", "revision": 0}],
          "ChartRequest": [{"rules": [{"accounts": "customers:*", "asset": "USD/2"}, {"accounts": "*"}]}],
          "TransactionRequest": [
            {"id": "t-1", "transfers": {{{Transfers}}}, "reference": "2026/0001"},
            {"id": "order-7", "transfers": {{{Transfers}}}, "pending": {"timeout": 3600}},
            {"id": "payout-1", "transfers": [{"debit": "customers:42", "credit": "cash", "amount": {"share": "1/2"}}]}],
          "PostRequest": [{"amounts": ["1000"]}],
          "SettleRequest": [{"price": "2400"}, {"price": "3100", "workIsDone": true}],
          "CorrectRequest": [{"transfers": {{{Transfers}}}, "revision": 0}],
          "ReverseRequest": [{"id": "refund-1", "amounts": ["500"]}],
          "MetadataChangeRequest": [{"metadata": {"reconciled": "2026-01", "note": null}}],
          "BatchRequest": [{"atomic": true, "items": [
            {"reverse": {"transaction": "t-1", "id": "t-1-undone"}}, {"submit": {"id": "t-2", "transfers": {{{Transfers}}} }}]}],
          "WebhookRequest": [{"url": "https://shop.example/synod", "prefix": "customers:", "kinds": ["posted"]}],
          "GrantExpiryRequest": [{"expiresAt": "now"}, {"expiresAt": "2099-06-01", "account": "customers:42"}],
          "WebhookChange": [{"url": "https://shop.example/new"}],
          "ReplayRequest": [{"after": "start"}],
          "KeyRequest": [{"may": ["bank/write"]}],
          "KeyImportRequest": [{"changes": [{"change": "revoked", "author": "5f0c1e7a9b3d4c6e8a2b7d9f1c3e5a70", "name": "shop"}]}],
          "ItemResult": [{"id": "t-1", "status": 201, "shard": 0, "height": 4, "index": 9}],
          "Event": [{
            "specversion": "1.0", "id": "0.9", "source": "/v1/ledgers/bank", "type": "synod.posted", "subject": "t-1",
            "time": "2026-01-31T12:00:00.000000Z", "datacontenttype": "application/json", "cursor": "AAECAw",
            "data": {"transaction": {
              "id": "t-1", "transfers": {{{Transfers}}}, "assets": ["USD/2"], "reference": "2026/0001", "metadata": {},
              "reverses": null, "partOf": null}} }]
        }
        """;

    public static void AddTo(OpenApiDocument document)
    {
        foreach (var (name, examples) in JsonNode.Parse(All)!.AsObject())
        {
            ((OpenApiSchema)document.Components!.Schemas![name]).Examples = [.. examples!.AsArray().OfType<JsonNode>()];
        }
    }
}
