using Synod.Server;

namespace Synod.Scenarios;

/// <summary>Lets a scenario's ledger fall asleep before each of its requests.</summary>
/// <param name="sendAsync">Sends a request at once.</param>
internal sealed class Lull(Func<Request, Task<Answer>> sendAsync)
{
    // A ledger with several shards, a reservation, an unsent event or a waiting reader stays awake. So the looks are limited.
    private const int MostLooks = 20;

    private static readonly Request Look = new("GET", "/v1/status");

    public static TimeSpan SleepAfter { get; } = TimeSpan.FromMilliseconds(5);

    /// <summary>Most requests are looks. Only the scenarios' own reads of the status are checked against the API's document.</summary>
    public static bool IsLook(Answer answer) => ReferenceEquals(answer.Request, Look);

    /// <summary>Creates the oldest ledger, which stays awake, and checks that a second one does not.</summary>
    public async Task BeginAsync()
    {
        foreach (var ledger in new[] { "oldest", "second" })
        {
            await sendAsync(new Request("PUT", "/v1/ledgers/" + ledger)).Is(201);
        }

        // The status has no "sleep" until its silo knows the versions of the others.
        await Eventually.ReadAsync(ReadStatusAsync, status => status.Json.TryGetProperty("sleep", out _) && status["sleep.asleep"] == "1");
    }

    public async Task<Answer> SendAsync(Request request)
    {
        if (request.Path.Split('/', '?') is [_, "v1", "ledgers", var ledger, ..])
        {
            var looks = 0;
            await Eventually.ReadAsync(ReadStatusAsync, status => ++looks == MostLooks || !status.At("shards.*.ledger").Contains(ledger));
        }

        return await sendAsync(request);
    }

    private Task<Answer> ReadStatusAsync() => sendAsync(Look).Is(200);
}

/// <summary>A server with keys, whose ledgers fall asleep between requests.</summary>
public sealed class SleepingServer : Setting
{
    private Lull Lull => field ??= new(base.SendAsync);

    internal override bool LedgersSleep => true;

    public override async Task InitializeAsync()
    {
        Directory.CreateDirectory(Scratch.Data);
        await LockAsync(Scratch.Data);
        Url = await ServeAsync(new ServerOptions(Scratch.Data, AnyPort) { SleepAfter = Lull.SleepAfter });
        await Lull.BeginAsync();
    }

    internal override Task<Answer> SendAsync(Request request) => Lull.SendAsync(request);

    private protected override bool IsOutsideTheApi(Answer answer) => Lull.IsLook(answer);
}

/// <summary>Two silos on tables, whose ledgers fall asleep between requests. One silo gets the requests, whichever leads.</summary>
public sealed class SleepingTables : Silos
{
    private Lull Lull => field ??= new(base.SendAsync);

    internal override bool LedgersSleep => true;

    public override async Task InitializeAsync()
    {
        var tables = await TableServer.StartAsync();
        AtTheEnd(tables.DisposeAsync);
        await StartAsync(2, [tables.ConnectionString], (_, silo) => silo with { SleepAfter = Lull.SleepAfter });
        await Lull.BeginAsync();
    }

    internal override Task<Answer> SendAsync(Request request) => Lull.SendAsync(request);

    private protected override bool IsOutsideTheApi(Answer answer) => Lull.IsLook(answer);
}
