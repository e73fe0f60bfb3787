using Synod.Client;
using Synod.Ledger;
using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>A running server with a ledger of four shards, whose account a0 has a name to erase.</summary>
public abstract class BackedUpBank : IAsyncLifetime
{
    private int _paid;

    private protected Scratch Files { get; } = new();

    private protected RunningServer Server { get; private set; } = null!;

    private protected string Data => Files["data"];

    private protected static ReadOnlySpan<byte> Secret => "Lovelace"u8;

    private protected static Timestamp Now => Timestamp.From(TimeProvider.System.GetUtcNow());

    public async Task InitializeAsync()
    {
        Server = await RunningServer.StartAsync(WithoutGrace(Data) with { Origin = "synod/test" });
        await DoAsync("ledger create bank --shards 4");
        for (var i = 0; i < 4; i++)
        {
            await DoAsync($"account open a{i} --asset USD/2 --overdraft unlimited --metadata name={(i == 0 ? "Lovelace" : "Babbage")}");
        }

        await PayAsync(3);
    }

    public async Task DisposeAsync()
    {
        await Server.DisposeAsync();
        Files.Dispose();
    }

    private protected static ServerOptions WithoutGrace(string data) => new(data, "http://127.0.0.1:0") { DeletionGrace = TimeSpan.Zero };

    private protected static CliRun Expect(CliRun run, ExitCode code = ExitCode.Ok, string words = "")
    {
        Assert.True(run.Code == code && run.Error.Contains(words, StringComparison.Ordinal), run.ToString());
        return run;
    }

    internal static bool Holds(string folder, byte[] text) =>
        Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Where(file => Path.GetExtension(file) != ".lock")
            .Any(file => LiveFile.Read(file).AsSpan().IndexOf(text) >= 0);

    private protected static async Task PurgeAsync(RunningServer server)
    {
        Expect(await server.RunAsync("ledger delete bank"));
        Expect(await server.RunAsync("ledger purge bank --yes"));
        await Eventually.TrueAsync(async () =>
            Expect(await server.RunAsync("ledger show --json")).Json.GetProperty("state").GetString() == "purged");
    }

    private protected async Task<CliRun> DoAsync(string line, ExitCode code = ExitCode.Ok, string words = "") =>
        Expect(await Server.RunAsync(line), code, words);

    /// <summary>Posts the next of the payments p1, p2 and so on.</summary>
    private protected async Task PayAsync(int count)
    {
        using var http = new HttpClient();
        var client = new SynodClient(http, new SynodClientOptions { Addresses = [new Uri(Server.Url)], Retry = Patient.Retry });
        for (var i = 0; i < count; i++)
        {
            Transfer[] cent = [new(AccountId.Parse("a0"), AccountId.Parse($"a{1 + (_paid % 3)}"), new Amount(1))];
            await client.SubmitAsync(
                LedgerName.Parse("bank"), new SubmitTransaction(TransactionId.Parse($"p{++_paid}"), cent, null, Metadata.None, default));
        }

        await Server.WhenIdleAsync();
    }

    /// <summary>Serves a restored store, which must end with a payment, take a new one, and pass the audit.</summary>
    private protected static async Task AssertEndsWithAsync(string data, int payment)
    {
        await using (var copy = await RunningServer.StartCopyAsync(data))
        {
            Expect(await copy.RunAsync($"transaction show p{payment}"));
            Expect(await copy.RunAsync($"transaction show p{payment + 1}"), ExitCode.Refused);
            Expect(await copy.RunAsync("transfer --debit a0 --credit a1 --amount 1 --minor-units --id new"));
            await copy.StopAsync();
        }

        await CliRun.AssertAuditAsync(data);
    }
}
