using System.Net;
using System.Net.Sockets;

namespace Synod.Benchmarks;

/// <summary>
/// Carries the connections between machines, and cuts one machine off as a pulled cable would: its connections stay open, and nothing
/// arrives on them in either direction. It needs Linux, whose <c>/proc</c> tells which process a connection comes from.
/// </summary>
/// <param name="processes">The process id of each machine; 0 for one that does not run.</param>
internal sealed class CutProxy(Func<int[]> processes) : IDisposable
{
    private readonly List<TcpListener> _listeners = [];
    private volatile Cut? _cut;

    /// <summary>Forwards the connections to one port of a machine.</summary>
    public void Forward(int machine, IPEndPoint from, IPEndPoint to)
    {
        var listener = new TcpListener(from);
        _listeners.Add(listener);
        listener.Start();
        _ = AcceptAsync(listener, machine, to);
    }

    public void CutOff(int machine) => _cut = new Cut(machine, new(TaskCreationOptions.RunContinuationsAsynchronously));

    public void Mend() => Interlocked.Exchange(ref _cut, null)?.Mended.SetResult();

    public void Dispose()
    {
        Mend();
        _listeners.ForEach(listener => listener.Dispose());
    }

    private static bool HasSocket(int process, string link)
    {
        try
        {
            return Directory.EnumerateFiles($"/proc/{process}/fd").Any(descriptor => new FileInfo(descriptor).LinkTarget == link);
        }
        catch (IOException)
        {
            return false;
        }
    }

    // The machine that has the other end of a connection; -1 for another program.
    private int SourceOf(Socket accepted)
    {
        var (from, to) = ($":{((IPEndPoint)accepted.RemoteEndPoint!).Port:X4}", $":{((IPEndPoint)accepted.LocalEndPoint!).Port:X4}");
        var links = File.ReadLines("/proc/net/tcp").Concat(File.Exists("/proc/net/tcp6") ? File.ReadLines("/proc/net/tcp6") : [])
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(row => row[1].EndsWith(from, StringComparison.Ordinal) && row[2].EndsWith(to, StringComparison.Ordinal))
            .Select(row => $"socket:[{row[9]}]").ToArray();
        return Array.FindIndex(processes(), process => links.Any(link => HasSocket(process, link)));
    }

    private async Task AcceptAsync(TcpListener listener, int machine, IPEndPoint to)
    {
        try
        {
            while (true)
            {
                var accepted = await listener.AcceptSocketAsync();
                _ = Task.Run(() => CarryAsync(accepted, machine, to));
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The proxy has ended.
        }
    }

    private async Task CarryAsync(Socket accepted, int target, IPEndPoint to)
    {
        using var near = accepted;
        using var far = new Socket(to.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            near.NoDelay = true;
            var source = SourceOf(near);
            await PassAsync();
            await far.ConnectAsync(to);
            await Task.WhenAny(PumpAsync(near, far), PumpAsync(far, near));

            // A cut holds back the end of a connection too.
            await PassAsync();

            Task PassAsync() =>
                _cut is { } cut && (cut.Machine == source) != (cut.Machine == target) ? cut.Mended.Task : Task.CompletedTask;

            async Task PumpAsync(Socket from, Socket into)
            {
                var buffer = new byte[64 << 10];
                while (await from.ReceiveAsync(buffer.AsMemory()) is > 0 and var count)
                {
                    await PassAsync();
                    await into.SendAsync(buffer.AsMemory(0, count));
                }
            }
        }
        catch (SocketException)
        {
            // The machine does not run. Its caller sees the connection end.
        }
    }

    private sealed record Cut(int Machine, TaskCompletionSource Mended);
}
