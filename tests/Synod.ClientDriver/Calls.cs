using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.ClientDriver;

/// <summary>The calls of scenarios, on one ledger.</summary>
internal sealed class Calls(SynodClient client, LedgerName ledger)
{
    public async Task<object?> RunAsync(string call, JsonArray arguments)
    {
        var (first, second, third) = (arguments.ElementAtOrDefault(0), arguments.ElementAtOrDefault(1), arguments.ElementAtOrDefault(2));
        return call switch
        {
            "accounts.open" => Flat(await client.OpenAccountAsync(ledger, Commands.Open(first))),
            "accounts.openMany" => await client.SubmitBatchAsync(ledger, [.. first!.AsArray().Select(Commands.Open)]),
            "accounts.get" => await client.ReadAccountAsync(ledger, first.As<AccountId>()),
            "accounts.change" => await client.ChangeAccountAsync(ledger, Commands.AccountChange(first, second)),
            "accounts.list" =>
                await client.FindAccountsAsync(ledger, AccountQueryOf(first), first.Get<int?>("limit") ?? 1000).ToListAsync(),
            "chart" => await client.ReadChartAsync(ledger),
            "setChart" => await client.SetChartAsync(ledger, first.Get<ChartRule[]>("rules"), first.Get<int?>("revision")),
            "grants.list" => await client.ListGrantsAsync(ledger, GrantQueryOf(first), first.Get<int>("limit")).ToListAsync(),
            "grants.change" => await client.ChangeGrantAsync(ledger, Commands.Change(first, second)),
            "transactions.submit" or "transactions.reserve" => Flat(await client.SubmitAsync(ledger, Commands.Submit(first))),
            "transactions.submitMany" => await client.SubmitBatchAsync(ledger, [.. first!.AsArray().Select(Commands.Submit)]),
            "transactions.post" when second?["id"] is not null => Flat(await client.CaptureAsync(ledger, Commands.Capture(first, second))),
            "transactions.post" => Flat(await client.PostAsync(ledger, first.As<TransactionId>(), second.Get<Amount[]?>("amounts"))),
            "transactions.void" => Flat(await client.VoidAsync(ledger, first.As<TransactionId>())),
            "transactions.settle" => Flat(await client.SettleAsync(ledger, Commands.Settle(first, second))),
            "transactions.correct" =>
                await client.CorrectAsync(ledger, new(first.As<TransactionId>(), second.Get<Transfer[]>("transfers")!)),
            "transactions.reverse" => Flat(await client.ReverseAsync(ledger, Commands.Reverse(first, second))),
            "transactions.mark" => await client.ChangeMetadataAsync(ledger, new(first.As<TransactionId>(), Commands.MetadataOf(second))),
            "transactions.get" => await client.ReadTransactionAsync(ledger, first.As<TransactionId>()),
            "transactions.list" => await client.ListTransactionsAsync(ledger, QueryOf(first)).ToListAsync(),
            "transactions.receipt" => Encoding.UTF8.GetString(await client.ReadReceiptAsync(ledger, first.As<TransactionId>())),
            "batch" => await client.SubmitBatchAsync(
                ledger, [.. first!["items"]!.AsArray().Select(Commands.Item)], first.Get<bool>("atomic"), first.Get<bool>("preview")),
            "events" => await Watch(second).Take(first.As<int>()).ToListAsync(),
            "keys" => await client.ReadKeyHistoryAsync(ledger),
            "keyChanges" => await client.ReadKeyChangesAsync(ledger),
            "verifyWebhook" => SynodWebhook.Verify(second.As<Dictionary<string, string>>(), first.As<string>(), third.As<string[]>()),
            "verifyReceipt" => VerifyReceipt(Encoding.UTF8.GetBytes(first.As<string>()), KeysOf(second), third),
            "verifyStatement" => VerifyStatement(Encoding.UTF8.GetBytes(first.As<string>()), KeysOf(second), PolicyOf(third)),
            "verifyCheckpoint" => VerifyCheckpoint(first.As<string>(), TrustedKeys.Parse(second.As<string>())),
            "pay" => await PayAsync(first.As<string>(), second.As<int>(), third.As<int>()),
            _ => throw new NotSupportedException(call),
        };
    }

    private static JsonNode Flat<T>(Written<T> written)
    {
        var json = JsonSerializer.SerializeToNode(written.Value, JsonSerializerOptions.Web)!;
        json["isNew"] = written.IsNew;
        return json;
    }

    private static object Flat(GrantChange one) =>
        new { one.Transfer, one.Kind, one.Transaction, expiresAt = $"{one.ExpiresAt.Microseconds}", one.Giver, one.Amount };

    private static TransactionQuery QueryOf(JsonNode? json) => new()
    {
        Ids = json.Get<TransactionId[]?>("id"),
        Reference = json.Get<Reference>("reference"),
        Metadata = Commands.MetadataOf(json),
        Reversed = json.Get<bool?>("reversed"),
        MaxAmount = json.Get<Amount?>("maxAmount"),
        PostedAmounts = json.Get<bool?>("postedAmounts"),
    };

    private static AccountQuery AccountQueryOf(JsonNode? json) => new() { LimitUsedPercent = json.Get<int?>("limitUsedPercent") };

    private static GrantQuery GrantQueryOf(JsonNode? json) => new()
    {
        Prefix = json.Get<string?>("prefix") ?? "",
        ExpiresBefore = json.Get<DateTimeOffset?>("expiresBefore") is { } time ? Timestamp.From(time) : null,
    };

    private static IReadOnlyList<VerifierKey> KeysOf(JsonNode? files) => files is JsonArray
        ? TrustedKeys.ParseAll(files.As<string[]>().Select((text, i) => ($"File {i + 1}", text)))
        : TrustedKeys.Parse(files.As<string>());

    private static WitnessPolicy? PolicyOf(JsonNode? json) => json?["policy"] is { } text ? WitnessPolicy.Parse(text.As<string>()) : null;

    private static object VerifyReceipt(byte[] file, IReadOnlyList<VerifierKey> keys, JsonNode? expected)
    {
        var policy = PolicyOf(expected);
        var receipt = expected?["ledger"] is null
            ? LedgerReceipt.Verify(file, keys, policy)
            : TransactionReceipt.Verify(
                file, keys, policy, expected.Get<LedgerName>("ledger"), expected.Get<TransactionId>("transaction"),
                ReceiptSubject.Latest).Proven;
        var (proof, transfers) = (receipt.Subject.Proof, (receipt.Subject.Entry as TransactionEntry)?.Transfers.ToArray());
        var witnesses = proof.Witnesses.Select(one => $"{one.Name} {one.Time.ToUnixTimeSeconds()}");
        var replacedBy = (receipt.Subject.Entry as PendingVoided)?.ReplacedBy;
        var entry = new { transfers, replacedBy, grantChanges = receipt.Subject.Entry.Additions?.GrantChanges?.Select(Flat) };
        return new { proof.Checkpoint.Origin, proof.Index, proof.Signers, witnesses, legs = receipt.Legs.Count, entry };
    }

    private static object VerifyStatement(byte[] file, IReadOnlyList<VerifierKey> keys, WitnessPolicy? policy)
    {
        var (_, postings, end) = LedgerStatement.Verify(file, keys, policy);
        return new { end.Proof.Checkpoint.Origin, end.Proof.Index, postings = postings.Select(one => $"{one.Debits} {one.Credits}") };
    }

    private static bool VerifyCheckpoint(string note, IReadOnlyList<VerifierKey> keys)
    {
        CheckpointProof.Parse(Encoding.UTF8.GetBytes("old 0\n\n" + note)).Verify(keys);
        return true;
    }

    private IAsyncEnumerable<LedgerEvent> Watch(JsonNode? filter)
    {
        var types = filter.Get<string[]?>("kind")?.Select(kind => JsonValue.Create($"synod.{kind}").As<EventType>()).ToList();
        return client.WatchAsync(ledger, filter.Get<string?>("after"), types: types);
    }

    private async Task<bool> PayAsync(string prefix, int requests, int size)
    {
        for (var request = 0; request < requests; request++)
        {
            var payments = Enumerable.Range(request * size, size).Select(i => new SubmitTransaction(
                TransactionId.Parse($"{prefix}{i}"), new Transfer(AccountId.Parse("bank"), AccountId.Parse("ada"), new Amount(1))));
            await (size == 1 ? client.SubmitAsync(ledger, payments.Single()) : (Task)client.SubmitManyAsync(ledger, [.. payments]));
        }

        return true;
    }
}
