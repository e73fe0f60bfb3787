namespace Synod.Cli.Tests;

/// <summary>A store in which shard 1 has settled a closing, and shard 0 has no step of it.</summary>
public sealed class HalfClosedStoreTests : IAsyncLifetime, IDisposable
{
    private const string Close = "ledger close bank --before 2025-02-01T00:00:00Z";

    private static readonly string Cash = TwoShards.On(0, "cash").Value, Shop = TwoShards.On(1, "shop").Value;
    private static readonly string Pay = $"transfer --debit {Cash} --credit {Shop} --amount 2500 --minor-units";
    private static readonly string PayInJanuary = $"{Pay} --id late --effective 2025-01-31T00:00:00Z";

    private readonly Scratch _directory = new();

    private string Data => _directory["data"];

    private string Copy => _directory["copy"];

    public async Task InitializeAsync()
    {
        await using (var server = await RunningServer.StartAsync(Data))
        {
            Expect(ExitCode.Ok, await server.RunAsync("ledger create bank --shards 2"));
            Expect(ExitCode.Ok, await server.RunAsync($"account open {Cash} --asset USD/2 --overdraft unlimited"));
            Expect(ExitCode.Ok, await server.RunAsync($"account open {Shop} --asset USD/2"));
            Expect(ExitCode.Ok, await server.RunAsync(Close));
        }

        DamagedStore.ForgetIndex(Data);
        DamagedStore.ForgetSlot(Data, acceptor: 1, slot: 4);
        DamagedStore.ForgetSlot(Data, acceptor: 1, slot: 3);
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_audit_finds_it_until_the_books_are_closed_again()
    {
        await using var server = await RunningServer.StartAsync(Data);
        Expect(ExitCode.VerificationFailed, await CliRun.Of(["audit", Data]), "FAULT  Shard bank/0 has not closed the books");
        Expect(ExitCode.VerificationFailed, await CliRun.Of(["audit", server.Url]), "FAULT  Shard bank/0 has not closed the books");

        Expect(ExitCode.Ok, await server.RunAsync(Close));

        Expect(ExitCode.Ok, await CliRun.Of(["audit", Data]));
    }

    [Fact]
    public async Task A_backup_that_ends_in_the_closing_is_restored_only_with_a_cut()
    {
        Expect(ExitCode.VerificationFailed, await BackUpAndRestoreAsync(), "--cut");
        Expect(ExitCode.Ok, await BackUpAndRestoreAsync("--cut"), "Shard bank/1 ends with block 3.");

        Expect(ExitCode.Ok, await CliRun.Of(["audit", Copy]));
    }

    [Theory]
    [InlineData]
    [InlineData("--cut")]
    public async Task A_refused_commit_is_a_fault_that_is_backed_up_and_restored(params string[] options)
    {
        const string Refusal = "Shard bank/1 refuses its leg of 'late'";
        await using (var server = await RunningServer.StartAsync(Data))
        {
            Expect(ExitCode.Ok, await server.RunAsync(PayInJanuary));
        }

        Expect(ExitCode.Ok, await BackUpAndRestoreAsync(options), "Warning: " + Refusal);

        await using var copy = await RunningServer.StartCopyAsync(Copy);
        Expect(ExitCode.Ok, await copy.RunAsync(Close));
        Expect(ExitCode.Ok, await copy.RunAsync($"{Pay} --id correction"));
        Expect(ExitCode.Ok, await copy.RunAsync($"account show {Shop}"), "25.00");
        Expect(ExitCode.VerificationFailed, await CliRun.Of(["audit", Copy]), "FAULT  " + Refusal);
    }

    private static void Expect(ExitCode code, CliRun run, string text = "") =>
        Assert.True(run.Code == code && (run.Out + run.Error).Contains(text, StringComparison.Ordinal), run.Out + run.Error);

    private async Task<CliRun> BackUpAndRestoreAsync(params string[] options)
    {
        Expect(ExitCode.Ok, await CliRun.Of(["backup", "--data", Data, "-o", _directory["backup"], "--key-kept-elsewhere"]));
        return await CliRun.Of(["restore", _directory["backup"], "--data", Copy, .. options]);
    }
}
