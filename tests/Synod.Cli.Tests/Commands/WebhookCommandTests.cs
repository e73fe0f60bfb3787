namespace Synod.Cli.Tests;

public sealed class WebhookCommandTests : IDisposable
{
    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    // Nothing happens in the ledger after it is created, and so nothing is sent.
    [Fact]
    public async Task A_webhook_is_created_listed_changed_replayed_and_deleted()
    {
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await server.OpenBankAsync();

        var created = await server.RunAsync("webhook create orders --url https://shop.example/hook --kind posted reserved --receipts");
        var listed = await server.RunAsync("webhook list --json");
        var moved = await server.RunAsync("webhook change orders --url https://new.example/hook");
        var renewed = await server.RunAsync("webhook change orders --url https://third.example/hook --new-secret");
        var replayed = await server.RunAsync("webhook replay orders");
        var failed = await server.RunAsync("webhook failed orders --json");
        var retried = await server.RunAsync("webhook retry orders");
        var forgotten = await server.RunAsync("webhook forget orders 0.12");
        var deleted = await server.RunAsync("webhook delete orders");
        var again = await server.RunAsync("webhook delete orders");

        Assert.Contains("\nsecret   whsec_", created.Out, StringComparison.Ordinal);
        Assert.Contains("https://new.example/hook", moved.Out, StringComparison.Ordinal);
        Assert.Matches("(?s)https://third.example/hook.*\nsecret   whsec_", renewed.Out);
        Assert.Equal(ExitCode.Usage, (await server.RunAsync("webhook change orders")).Code);
        var webhook = Assert.Single(listed.Json.EnumerateArray());
        Assert.Equal("https://shop.example/hook", webhook.GetProperty("url").GetString());
        Assert.Equal(["posted", "reserved"], webhook.GetProperty("kinds").EnumerateArray().Select(kind => kind.GetString()));
        Assert.Equal(
            [ExitCode.Ok, ExitCode.Ok, ExitCode.Refused], new[] { replayed, deleted, again }.Select(run => run.Code));
        Assert.Empty(failed.Json.EnumerateArray());
        Assert.Equal((ExitCode.Ok, ExitCode.Refused), (retried.Code, forgotten.Code));
        Assert.Equal(ExitCode.Usage, (await server.RunAsync("webhook delete ..")).Code);
        Assert.Equal(ExitCode.Usage, (await server.RunAsync("webhook retry orders ..")).Code);
        Assert.DoesNotContain("whsec_", listed.Out + moved.Out + replayed.Out + deleted.Out, StringComparison.Ordinal);
    }
}
