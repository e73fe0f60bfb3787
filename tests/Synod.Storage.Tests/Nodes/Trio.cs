using System.Net;
using System.Threading.Channels;
using Synod.Engine.Votes;
using Synod.Hosting;

namespace Synod.Silo.Tests;

/// <summary>Three machines in this process, on real sockets and files.</summary>
internal sealed class Trio : IAsyncDisposable
{
    public const int Port = 21_181;

    private readonly Scratch _scratch = new();
    private readonly IPAddress[] _addresses = Loopback.Draw(4);
    private readonly NodeStore?[] _open = new NodeStore?[4];

    public Trio() => PemCheckpointSigner.Create(Key).Dispose();

    public string Key => _scratch["signing.key"];

    public string List => string.Join(',', _addresses.Take(3).Select(address => $"{address}:{Port}"));

    /// <summary>All that the machines have said they wait for.</summary>
    public Channel<NodeWait> Waits { get; } = Channel.CreateUnbounded<NodeWait>();

    /// <summary>An open machine, from 1. Number 4 is not in the list.</summary>
    public NodeStore this[int number] => _open[number - 1]!;

    /// <summary>Gives a machine another address from its next start on.</summary>
    public void Move(int number) => _addresses[number - 1] = Loopback.Draw(1)[0];

    /// <summary>The limit on the store's format, for each machine that has one.</summary>
    public Dictionary<int, int?> MaxFormats { get; } = [];

    public string PathOf(string name) => _scratch[name];

    public NodeLocation LocationOf(int number) =>
        new(NodeList.Parse(List), new IPEndPoint(_addresses[number - 1], Port), _scratch[$"{number}"], Key)
        {
            // The deadlines of connections grow with it.
            FailoverAfter = TimeSpan.FromHours(1),
            MaxFormat = MaxFormats.GetValueOrDefault(number),
        };

    public Task StartAsync(params int[] numbers) => Task.WhenAll(numbers.Select(
        async number => _open[number - 1] = await OpenAsync(LocationOf(number), default)));

    public Task<NodeStore> OpenAsync(NodeLocation location, CancellationToken stop) =>
        NodeStore.OpenAsync(location, wait => Waits.Writer.TryWrite(wait), stop);

    public async Task StopAsync(params int[] numbers)
    {
        foreach (var number in numbers)
        {
            await (Interlocked.Exchange(ref _open[number - 1], null)?.DisposeAsync() ?? default);
        }
    }

    /// <summary>Starts a machine that cannot start, and stops it when it gives a cause that contains a text.</summary>
    public async Task<NodeWait> WaitingAsync(NodeLocation location, string cause)
    {
        using var stop = new CancellationTokenSource();
        var opening = OpenAsync(location, stop.Token);
        var wait = await Waits.Reader.ReadAllAsync(stop.Token).FirstAsync(wait => wait.Causes.Contains(cause, StringComparison.Ordinal));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => opening);
        return wait;
    }

    /// <summary>Decides the next version of the list of silos, through one machine.</summary>
    public async Task WriteAsync(int number, string text)
    {
        var silos = this[number].Acceptors.TextOf(ReplicatedValue.Silos);
        Assert.True(await silos.TryReplaceAsync(await silos.ReadAsync(default), text, default));
    }

    public async Task<string?> ReadAsync(int number) =>
        (await this[number].Acceptors.TextOf(ReplicatedValue.Silos).ReadAsync(default)).Text;

    public async ValueTask DisposeAsync()
    {
        await StopAsync(1, 2, 3, 4);
        _scratch.Dispose();
    }
}
