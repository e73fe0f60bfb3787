using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Synod.Cli;
using Synod.Server;

namespace Synod.Scenarios;

/// <summary>The parts of the API that some setting lacks.</summary>
[Flags]
internal enum Feature
{
    None = 0,
    Closing = 1,
    Imports = 2,
    Keys = 4,
    Shards = 8,
    Status = 16,
    TimeZones = 32,
    Webhooks = 64,

    /// <summary>Atomic batches, previews, totals, bounds, dates to post at, grants, and the chart.</summary>
    Rules = 128,
    Witnesses = 256,
    Deletion = 512,
}

/// <summary>A way to run the product, inside this process. Scenarios reach it over HTTP.</summary>
public abstract class Setting : IAsyncLifetime
{
    private protected const string AnyPort = "http://127.0.0.1:0";

    private static readonly HttpClient Http = new() { Timeout = Timeout.InfiniteTimeSpan };

    private readonly Stack<Func<ValueTask>> _closings = new();

    /// <summary>The shards of a ledger whose scenario names no number.</summary>
    internal virtual int Shards => 1;

    /// <summary>True if a ledger may be asleep at any time, and so missing from the status.</summary>
    internal virtual bool LedgersSleep => false;

    /// <summary>The names of the scenarios that have run in it. They run one at a time.</summary>
    internal HashSet<string> Played { get; } = [];

    private protected Scratch Scratch { get; } = new();

    /// <summary>The file of its policy of witnesses, which lists no ledger at first.</summary>
    internal string Policy => field ??= TestWitness.WriteEmptyPolicy(Scratch["policy"]);

    /// <summary>The address that requests go to.</summary>
    private protected string Url { get; set; } = "";

    /// <summary>The secret of a key that may administer; null if the service has no keys.</summary>
    private protected string? Key { get; set; }

    public abstract Task InitializeAsync();

    public async Task DisposeAsync()
    {
        while (_closings.TryPop(out var close))
        {
            await close();
        }

        Scratch.Dispose();
    }

    /// <summary>The problem with which the setting refuses a feature, such as <c>403 forbidden</c>; null if it has the feature.</summary>
    internal virtual string? RefusalOf(Feature feature) => feature == Feature.Keys && Key is null ? "403 forbidden" : null;

    /// <summary>Creates a ledger.</summary>
    /// <param name="ledger">Its name.</param>
    /// <param name="terms">Fields of the request's body.</param>
    internal virtual Task<Answer> CreateAsync(string ledger, string terms)
    {
        var body = JsonNode.Parse($"{{{terms}}}")!;
        body["shards"] ??= Shards;
        return SendAsync(new Request("PUT", "/v1/ledgers/" + ledger, body.ToJsonString()));
    }

    internal virtual Task<Answer> SendAsync(Request request) => SendAsync(Url, request, Key);

    /// <summary>True for the answer to a route that the setting does not map.</summary>
    private protected virtual bool IsOutsideTheApi(Answer answer) => false;

    /// <summary>Sends a request, and fails if it or its answer contradicts the OpenAPI document.</summary>
    private protected async Task<Answer> SendAsync(string url, Request request, string? key)
    {
        using var message = new HttpRequestMessage(new HttpMethod(request.Method), url + request.Path);
        Array.ForEach(request.Headers, header => message.Headers.Add(header.Name, header.Value));
        message.Headers.Authorization ??= key is null ? null : new AuthenticationHeaderValue("Bearer", key);
        if ((request.Body is { } text ? Encoding.UTF8.GetBytes(text) : request.Bytes) is { } body)
        {
            message.Content = new ByteArrayContent(body) { Headers = { ContentType = MediaTypeHeaderValue.Parse(request.MediaType) } };
        }

        using var response = await Http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead);
        var headers = response.Headers.Concat(response.Content.Headers)
            .ToDictionary(header => header.Key, header => string.Join(", ", header.Value), StringComparer.OrdinalIgnoreCase);
        var answer = new Answer(request, (int)response.StatusCode, headers, await ReadAsync(response.Content));
        if (!IsOutsideTheApi(answer) && DocumentCheck.Errors(answer).ToArray() is [_, ..] errors)
        {
            Assert.Fail($"Against docs/openapi.json:\n{string.Join('\n', errors)}\n{answer}");
        }

        return answer;
    }

    private protected static int FreePort() => int.Parse(Ports.Free(), null);

    private protected static async Task<CliRun> TypeAsync(params string[] command)
    {
        var run = await CliRun.Of(command);
        Assert.True(run.Code == ExitCode.Ok, run.Out + run.Error);
        return run;
    }

    private protected void AtTheEnd(Func<ValueTask> close) => _closings.Push(close);

    /// <summary>Starts a server, and returns its address.</summary>
    private protected async Task<string> ServeAsync(ServerOptions options)
    {
        options = options with { AllowsPrivateWebhooks = true, DeletionGrace = default, Witnesses = options.IsFollower ? null : Policy };
        var server = await SynodServer.StartAsync(options, TextWriter.Null, default);
        AtTheEnd(async () =>
        {
            await server.StopAsync();
            await server.DisposeAsync();
        });
        return server.Addresses.Single();
    }

    /// <summary>Creates a store in a data directory, and gives it its first key.</summary>
    private protected async Task LockAsync(string data)
    {
        await Storage.Sqlite.DirectoryStore.Open(data, acceptors: null, origin: null).DisposeAsync();
        var created = await TypeAsync("key", "create", "first", "--may", "administer", "--data", data, "--json");
        Key = created.Json.GetProperty("secret").GetString();
    }

    // A stream of events has no end: it is read up to its first event.
    private static async Task<byte[]> ReadAsync(HttpContent content)
    {
        if (content.Headers.ContentType?.MediaType != "text/event-stream")
        {
            return await content.ReadAsByteArrayAsync();
        }

        using var reader = new StreamReader(await content.ReadAsStreamAsync());
        while (await reader.ReadLineAsync() is { } line)
        {
            if (line.StartsWith("data:", StringComparison.Ordinal))
            {
                return Encoding.UTF8.GetBytes(line["data:".Length..]);
            }
        }

        return [];
    }
}
