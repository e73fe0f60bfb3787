using System.Collections.Concurrent;
using System.Text;

namespace Synod.Cli.Tests;

/// <summary><c>synod mirror --ledger 'tenant-*'</c> in this process. It polls without its pause, and its requests are recorded.</summary>
internal sealed class RunningMirror : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly SharedWriter _output = new();
    private readonly ConcurrentQueue<string> _requests = new();
    private readonly Task<int> _run;

    /// <param name="intercept">May delay a request with this path and query, or answer it in place of the service.</param>
    public RunningMirror(RunningServer server, string[] options, Func<string, Task<HttpResponseMessage?>>? intercept = null)
    {
        var host = new CliHost
        {
            Out = _output,
            Error = _output,
            Clock = new HastyClock(),
            Environment = _ => null,
            Retry = Patient.Retry,
            Transport = () => new Recorder(_requests, intercept),
        };
        _run = SynodCli.RunAsync(["mirror", "--ledger", "tenant-*", "--server", server.Url, .. options], host, _stop.Token);
    }

    /// <summary>Its standard output and error so far.</summary>
    public string Output => _output.ToString();

    /// <summary>The path and query of each request so far.</summary>
    public string[] Requests => [.. _requests];

    /// <summary>Waits for a condition, and fails if the mirror ends first.</summary>
    public Task UntilAsync(Func<Task<bool>> condition) => Eventually.TrueAsync(() =>
    {
        Assert.False(_run.IsCompleted, Output);
        return condition();
    });

    public Task UntilPrintedAsync(string words) => UntilAsync(() => Task.FromResult(Output.Contains(words, StringComparison.Ordinal)));

    /// <summary>Waits for two more lists of changes, and so for all polls between them.</summary>
    public Task UntilAMinuteOfPollsAsync()
    {
        var before = CountListsOfChanges();
        return UntilAsync(() => Task.FromResult(CountListsOfChanges() >= before + 2));

        int CountListsOfChanges() => _requests.Count(request => request.Contains("changedSince", StringComparison.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _run;
        _stop.Dispose();
        await _output.DisposeAsync();
    }

    private sealed class Recorder(ConcurrentQueue<string> requests, Func<string, Task<HttpResponseMessage?>>? intercept)
        : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            requests.Enqueue(request.RequestUri!.PathAndQuery);
            var answer = intercept is null ? null : await intercept(request.RequestUri.PathAndQuery).WaitAsync(cancellationToken);
            return answer ?? await base.SendAsync(request, cancellationToken);
        }
    }

    /// <summary>Ends a delay of one second after a few milliseconds.</summary>
    private sealed class HastyClock : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime == TimeSpan.FromSeconds(1) ? TimeSpan.FromMilliseconds(3) : dueTime, period);
    }

    private sealed class SharedWriter : TextWriter
    {
        private readonly ConcurrentQueue<char> _characters = new();

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => _characters.Enqueue(value);

        public override string ToString() => new([.. _characters]);
    }
}
