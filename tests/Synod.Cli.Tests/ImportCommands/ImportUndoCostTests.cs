namespace Synod.Cli.Tests;

/// <summary>An undo reads and reverses in batches.</summary>
public sealed class ImportUndoCostTests : IDisposable
{
    private const int Lines = 1_200;

    private readonly Scratch _directory = new();
    private int _requests;

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_undo_sends_at_most_one_request_for_thirty_lines(bool hasMapping)
    {
        await using var server = await RunningServer.StartAsync(_directory.Data);
        var lines = Enumerable.Range(1, Lines).Select(n => $"2025-03-02,Invoice {n},-{n}.50\n");
        var file = _directory.Write("file", "Date,Text,Amount (EUR)\n" + string.Concat(lines));
        await server.RunAsync("import", file, "--suggest", _directory["map"], "--yes");
        await server.RunAsync("import", file, "--map", _directory["map"], "--create-ledger");
        string[] mapping = hasMapping ? ["--map", _directory["map"]] : [];

        var undo = await CliRun.Of(
            ["import", "undo", file, .. mapping, "--ledger", "bank", "--server", server.Url], () => new Counter(this));

        Assert.StartsWith("1,200 undone, 0 undone before, 0 never imported, 0 refused", undo.Out, StringComparison.Ordinal);
        Assert.InRange(_requests, 1, Lines / 30);
    }

    private sealed class Counter(ImportUndoCostTests tests) : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref tests._requests);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
