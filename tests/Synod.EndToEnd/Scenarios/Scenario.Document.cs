using System.Text.Json;
using System.Text.Json.Nodes;
using Synod.Storage.Contract;

namespace Synod.Scenarios;

// docs/reference/api/README.md, "OpenAPI": requests as generated clients write them.
public partial class Scenario
{
    [ContractFact]
    public Task Null_stands_for_every_field_that_the_document_allows_it_for() => RunAsync(async bank =>
    {
        await bank.PostAsync("accounts", WithNulls("AccountRequest", """{"id": "my:eve", "asset": "USD/2"}""")).Is(201);
        await bank.PatchAsync("accounts/my:eve", WithNulls("AccountChangeRequest", """{"overdraft": "5"}""")).Is(200);
        await bank.SubmitAsync(WithNulls("TransactionRequest", Bank.Payment("my:1", 7))).Is(201, "status=posted");
        await bank.PayAsync("my:2", 7, """ "pending": {"timeout": 600}""").Is(201, "status=pending");
        await bank.PostAsync("transactions/my:2/post", WithNulls("PostRequest", "{}")).Is(201);
        await bank.PostAsync("transactions/my:2/reverse", WithNulls("ReverseRequest", """{"id": "my:3"}""")).Is(201);

        var sweep = Bank.Transaction("my:4", "", Bank.Transfer("my:ada", "my:bob", """{"share": "1"}"""));
        await bank.PostAsync("batches", WithNulls("BatchRequest", $$"""{"items": [{"open": null, "submit": {{sweep}}}]}"""))
            .Is(200, "failed=0");
    });

    [ContractFact]
    public Task Every_read_with_an_ETag_takes_a_condition() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:1", 7).Is(201);

        await bank.GetAsync("transactions/my:1", ("If-None-Match", "*")).Is(304);
        await bank.GetAsync("accounts/my:bob/entries", ("If-None-Match", "*")).Is(304);
    });

    [ContractFact]
    public Task A_list_without_accounts_is_a_page() =>
        RunAsync(bank => bank.GetAsync("accounts?prefix=none").Is(200, "accounts=[]", "next=null"));

    private static string WithNulls(string schema, string json)
    {
        var body = JsonNode.Parse(json)!.AsObject();
        var fields = ApiDocument.Resolve($"#/components/schemas/{schema}/properties").Fields();
        foreach (var field in fields.Where(field => field.Value.GetProperty("type").ValueKind == JsonValueKind.Array))
        {
            body.TryAdd(field.Name, null);
        }

        return body.ToJsonString();
    }
}
