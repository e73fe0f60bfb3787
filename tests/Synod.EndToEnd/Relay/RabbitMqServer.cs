using System.Diagnostics;

namespace Synod.EndToEnd;

/// <summary>A RabbitMQ on free ports of the loopback address, with its files in a folder of its own.</summary>
internal sealed class RabbitMqServer : IAsyncDisposable
{
    private readonly Scratch _scratch = new();
    private readonly Stack<Process> _processes = new();
    private readonly string _port = Ports.Free();
    private readonly string _mapperPort = Ports.Free();

    public string Url => "amqp://127.0.0.1:" + _port;

    public async Task StartAsync()
    {
        // Erlang would start its port mapper as a daemon, which outlives the test.
        await StartAsync("epmd -d -d", "entering the main select() loop");
        await StartAsync("rabbitmq-server", "Server startup complete");
    }

    public async ValueTask DisposeAsync()
    {
        while (_processes.TryPop(out var process))
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
        }

        _scratch.Dispose();
    }

    private async Task StartAsync(string command, string readyLine)
    {
        var log = _scratch.Write($"{_processes.Count}.log", "");
        var process = Process.Start(new ProcessStartInfo("sh", ["-c", $"exec {command} >\"$0\" 2>&1", log])
        {
            WorkingDirectory = _scratch.Root,
            Environment =
            {
                ["PATH"] = $"{ThisMachine.RabbitMqPrograms}:{Environment.GetEnvironmentVariable("PATH")}",
                ["HOME"] = _scratch.Root,
                ["ERL_EPMD_ADDRESS"] = "127.0.0.1",
                ["ERL_EPMD_PORT"] = _mapperPort,

                // One scheduler, and no spinning: other tests need the processors.
                ["ERL_FLAGS"] = "+S 1 +sbwt none +sbwtdcpu none +sbwtdio none -kernel inet_dist_use_interface {127,0,0,1}",
                ["RABBITMQ_NODENAME"] = "relay@localhost",
                ["RABBITMQ_NODE_IP_ADDRESS"] = "127.0.0.1",
                ["RABBITMQ_NODE_PORT"] = _port,
                ["RABBITMQ_DIST_PORT"] = Ports.Free(),
                ["RABBITMQ_MNESIA_BASE"] = _scratch.Data,
                ["RABBITMQ_LOG_BASE"] = _scratch.Root,
                ["RABBITMQ_LOGS"] = "-",
            },
        })!;
        _processes.Push(process);
        var output = await Eventually.ReadAsync(
            () => File.ReadAllTextAsync(log), text => process.HasExited || text.Contains(readyLine, StringComparison.Ordinal));
        Assert.False(process.HasExited, output);
    }
}
