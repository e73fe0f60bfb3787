using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Simulation;

/// <summary>The durable text of a store's keys.</summary>
internal sealed class KeyDisk
{
    public string? Text { get; set; }
}

/// <summary>A process's access to it. A call may fail before or after its effect, and a write may end the process.</summary>
internal sealed class SimKeyStore(KeyDisk disk, StoreAcceptors acceptors, SimProcess process, SimRandom random, Func<FaultMix> faults)
    : IAccessStore
{
    public TimeSpan Patience => TimeSpan.FromSeconds(10);

    public IStoreAcceptors Acceptors => acceptors;

    public ValueTask<string?> ReadAsync(CancellationToken cancellationToken) => CallAsync(() => disk.Text, writes: false);

    public ValueTask<bool> ReplaceAsync(string? read, string text, CancellationToken cancellationToken) => CallAsync(
        () =>
        {
            var isUnchanged = disk.Text == read;
            disk.Text = isUnchanged ? text : disk.Text;
            return isUnchanged;
        },
        writes: true);

    private async ValueTask<T> CallAsync<T>(Func<T> call, bool writes)
    {
        await PassAsync(writes);
        var result = call();
        await PassAsync(writes);
        return result;
    }

    private async Task PassAsync(bool mayCrash)
    {
        if (mayCrash && faults().Crashes > 0 && random.Chance(0.1))
        {
            process.Crash();
        }

        await process.PassAsync(TimeSpan.FromMilliseconds((random.Chance(3 * faults().SlowStore) ? 2000 : 20) * random.Fraction()));
        if (random.Chance(faults().StoreFailure))
        {
            throw new StoreException("The keys' store is busy.");
        }
    }
}
