using System.Text;

namespace Synod.Cli.Tests.Accidents;

/// <summary>A command that serves, such as <c>synod serve</c>, in this process.</summary>
internal sealed class Serving : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Transcript _output = new();
    private readonly Task<int> _run;

    public Serving(string[] arguments)
    {
        var host = new CliHost { Out = _output, Error = _output, Environment = name => name == "SYNOD_API_KEY" ? Site.AdminKey : null };
        _run = Task.Run(() => SynodCli.RunAsync(arguments, host, _stop.Token));
    }

    public string Output => _output.ToString();

    public bool HasEnded => _run.IsCompleted;

    public bool IsListening => !HasEnded && Output.Contains(ServerProcess.Listening, StringComparison.Ordinal);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _run;
        _stop.Dispose();
        await _output.DisposeAsync();
    }

    private sealed class Transcript : TextWriter
    {
        private readonly StringBuilder _text = new();

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => Write($"{value}");

        public override void Write(string? value)
        {
            lock (_text)
            {
                _text.Append(value);
            }
        }

        public override string ToString()
        {
            lock (_text)
            {
                return _text.ToString();
            }
        }
    }
}
