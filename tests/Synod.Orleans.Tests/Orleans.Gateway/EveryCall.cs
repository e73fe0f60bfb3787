using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Orleans.Tests;

/// <summary>Calls any method of <see cref="ISynodClient"/>, with arguments that fit a small ledger. A copy may spoil some.</summary>
internal sealed record EveryCall(LedgerName Ledger, IReadOnlyList<VerifierKey> Keys)
{
    private const string Url = "http://127.0.0.1:1/never-sent";

    private static readonly Asset Euro = Asset.Parse("EUR/2");
    private static readonly AccountId World = AccountId.Parse("world");
    private static readonly Timestamp Closed = Timestamp.From(new DateTimeOffset(2020, 2, 1, 0, 0, 0, TimeSpan.Zero));
    private static readonly Timestamp Expiry = Timestamp.From(new DateTimeOffset(2099, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private static readonly MemberList Members = MemberList.Parse(
        "synod members 2\nledger example.com/club/0 2026-01-01T00:00:00Z\n" + string.Concat(Enumerable.Range(1, 4).Select(MemberLine)));

    public static IEnumerable<MethodInfo> Methods => typeof(ISynodClient).GetMethods().OrderBy(method => method.MetadataToken);

    /// <summary>Added to the ids of accounts, transactions and webhooks.</summary>
    public string Suffix { get; init; } = "";

    /// <summary>The size of pages, and the amount of payments.</summary>
    public int Size { get; init; } = 2;

    private AccountId Ada => AccountId.Parse("wallets:a/da" + Suffix);

    public static async Task<EveryCall> OpenAsync(ISynodClient owner, string name)
    {
        var ledger = (await owner.CreateLedgerAsync(LedgerName.Parse(name))).Value.Name;
        var calls = new EveryCall(ledger, await owner.ReadKeysAsync(ledger));
        await owner.OpenAccountsAsync(ledger, [new(World, Euro) { Overdraft = Overdraft.Unlimited }, new(calls.Ada, Euro)]);
        await owner.SubmitManyAsync(ledger, [calls.Pay("paid"), Hold("PostAsync"), Hold("VoidAsync"), Hold("CaptureAsync")]);
        await owner.SubmitManyAsync(ledger, [Hold("SettleAsync"), calls.Pay("CorrectAsync")]);
        await owner.SubmitAsync(ledger, calls.Pay("granted") with { Expiries = [new(0, Expiry)] });

        // The embedded client takes no batch as JSON. So that batch repeats a void, and gets the same result whichever client is first.
        await owner.SubmitAsync(ledger, Hold("voided"));
        await owner.VoidAsync(ledger, calls.Id("voided"));
        return calls;

        SubmitTransaction Hold(string id) => calls.Pay(id) with { Pending = new(null) };
    }

    /// <summary>"ok" with the result as JSON, a problem's status and code with its detail, or "unsupported".</summary>
    public async Task<(string Outcome, string Text)> RunAsync(ISynodClient client, MethodInfo method, ISynodClient owner)
    {
        var isOfWebhook = method.GetParameters().Any(parameter => parameter.Name == "id" && parameter.ParameterType == typeof(string));
        if (isOfWebhook && await owner.FindLedgersAsync().AnyAsync(known => known.Name == Ledger))
        {
            foreach (var used in await owner.ListWebhooksAsync(Ledger))
            {
                await owner.DeleteWebhookAsync(Ledger, used.Id);
            }

            await owner.CreateWebhookAsync(Ledger, new("hook", Url));
        }

        try
        {
            var called = method.Invoke(client, BindingFlags.DoNotWrapExceptions, null, [.. method.GetParameters().Select(ValueOf)], null)!;
            called = called is Task<IReadOnlyList<ItemResult>> batch ? batch.IncludingFailures() : called;
            object? result = await (called is Task task ? ReadAsync(task) : ListAsync((dynamic)called, method.ReturnType.IsClass));
            return ("ok", JsonSerializer.Serialize(result switch
            {
                WebhookDetails hook => new { hook.Id, hook.Url, HasSecret = hook.Secret is not null },
                ServiceDetails status => status.Shards.Count,
                HeadList cached => cached.Heads.Single(head => head.Ledger == LedgerName.Directory).Shard,
                TransactionReceipt receipt => receipt.Entry.ToString(),
                VerifiedStatement statement => $"{statement.Opening} {statement.Postings} {statement.Closing}",
                byte[] file => Unsigned(Encoding.UTF8.GetString(file)),
                List<byte[]> files => Unsigned(string.Concat(files.Select(Encoding.UTF8.GetString))),
                string or CheckpointProof => Unsigned(result.ToString()!),
                _ => result,
            }));
        }
        catch (SynodProblemException e)
        {
            return ($"{e.Status} {e.Problem.Code}", e.Detail);
        }
        catch (Exception e) when (e is NotSupportedException or ArgumentException)
        {
            return (e is NotSupportedException ? "unsupported" : e.GetType().Name, e.Message);
        }
    }

    private static async Task<object?> ReadAsync(Task task)
    {
        await task;
        return task.GetType().GetProperty("Result")?.GetValue(task);
    }

    // Events have no end.
    private static async Task<object?> ListAsync<T>(IAsyncEnumerable<T> items, bool hasCsv) => hasCsv && items is ApiList<T> list
        ? new { Items = await list.ToListAsync(), Csv = await list.ReadCsvAsync().ToListAsync() }
        : await items.Take(3).ToListAsync();

    // Two signatures of one checkpoint differ.
    private static string Unsigned(string note) => Regex.Replace(note, "\n— .*", "");

    private static string MemberLine(int number)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return MemberList.LineOf($"m{number}", $"127.0.0.1:{number}", key.ExportSubjectPublicKeyInfo()) + "\n";
    }

    private TransactionId Id(string id) => TransactionId.Parse(id + Suffix);

    private SubmitTransaction Pay(string id) => new(Id(id), new Transfer(World, Ada, new Amount((uint)Size)));

    private object? ValueOf(ParameterInfo parameter) => parameter.Name switch
    {
        "limit" or "pageSize" => Size,
        "changes" => Array.Empty<KeyLogChange>(),
        "trusted" => Keys,
        "period" when parameter.Member.Name == nameof(ISynodClient.ReadStatementFilesAsync) => new LedgerPeriod(default, Closed),
        _ when parameter.ParameterType == typeof(LedgerQuery) => new LedgerQuery { Prefix = Ledger.Value },
        _ when parameter.HasDefaultValue => parameter.DefaultValue,
        "after" or "effectiveFrom" or "effectiveBefore" or "declaration" => null,

        // DeclareChartAsync repeats the rules of SetChartAsync, so an older revision is accepted.
        "revision" => 0,
        "shard" => Suffix.Length,
        "url" => Url,
        "eventId" => "0.1",
        "member" => "m1",
        "force" => false,
        _ => ValuesFor(parameter.Member.Name).First(parameter.ParameterType.IsInstanceOfType),
    };

    private object[] ValuesFor(string method) =>
    [
        Ledger, new CreateLedger(Ledger, 1), Closed, new DateOnly(2020, 1, 1), default(LedgerPeriod), 1UL, "hook" + Suffix, Members,
        Ada, new[] { Ada, World }, Id(method is "PostAsync" or "VoidAsync" ? method : "paid"), Pay(method), new[] { Pay(method) },
        new OpenAccount(AccountId.Parse(method), Euro), new[] { new OpenAccount(AccountId.Parse(method), Euro) },
        new ChangeAccount(Ada, null) { Overdraft = Overdraft.Unlimited },
        new AccountQuery { Prefix = "wallets:" }, new EventQuery { Prefix = "wallets:" }, new BalanceQuery { Match = "wallets:*" },
        new PostPending(Id(method), null), new CapturePending(Id("part"), Id(method), null), new ReverseTransaction(Id("back"), Id("paid")),
        new ChangeMetadata(Id("paid"), Metadata.TryCreate([new("seen", "yes")], out var pairs, out _) ? pairs : Metadata.None),
        new SettlePending(Id(method), new Amount(3)), new CorrectTransaction(Id(method), [new(World, Ada, new Amount(3))]),
        new MetadataOwner(Ada), new NewWebhook("new", Url), StatementOrder.OldestFirst,
        new[] { new ChartRule("*"), new ChartRule("wallets:*") }, new NewKey("new", ["read"]),
        new ChangeGrant(Id("granted"), new Timestamp(Expiry.Microseconds + 1)),
        JsonNode.Parse("""{"items":[{"void":{"transaction":"voided"}}]}""")!,
    ];
}
