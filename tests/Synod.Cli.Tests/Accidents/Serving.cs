namespace Synod.Cli.Tests.Accidents;

/// <summary>A command that serves, such as <c>synod serve</c>.</summary>
/// <remarks>It has a process of its own, since a silo that is stopped while it joins its cluster frees its ports only by exiting.</remarks>
internal sealed class Serving : IAsyncDisposable
{
    private readonly ServerProcess _process;

    // Completes when the process has exited and all of its output has been read.
    private readonly Task _end;

    public Serving(string[] arguments)
    {
        var start = ServerProcess.Program("synod.dll", arguments);
        start.Environment["SYNOD_API_KEY"] = Site.AdminKey;
        _process = ServerProcess.Start(start);
        _end = _process.EndAsync();
    }

    public string Output => _process.Output;

    public bool HasEnded => _end.IsCompleted;

    public bool IsListening => !HasEnded && Output.Contains(ServerProcess.Listening, StringComparison.Ordinal);

    public async ValueTask DisposeAsync()
    {
        _process.TrySend(ProcessSignal.Terminate);
        await _end;
        await _process.DisposeAsync();
    }
}
