using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Synod.Engine.Access;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Runtime;

namespace Synod.Storage.Tables.Tests;

/// <summary>The accounts a to f in memory, and the processes that use them. A string of letters stands for their connections.</summary>
internal sealed class SixAccounts : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly PemCheckpointSigner _signer;
    private readonly MemoryAccount[] _accounts;

    public SixAccounts()
    {
        _signer = SigningKeyFile.Open(_scratch["signing.key"], storeIsNew: true);
        _accounts = [.. Of("abcdef").Select(name => new MemoryAccount(name) { Clock = Clock })];
        Backend = new MemoryBackend(_accounts);
    }

    public FakeTimeProvider Clock { get; } = new();

    public MemoryBackend Backend { get; }

    public MemoryAccount this[char name] => _accounts[name - 'a'];

    public static string[] Of(string letters) => [.. letters.Select(letter => $"{letter}")];

    public static async Task<string> CreateKeyAsync(AccessControl access, string name) =>
        (await access.CreateAsync(name, [new(Right.Read, null, null)], default))!.Value.Key.Hash;

    /// <summary>Carries out a change of the acceptors, in a store without ledgers.</summary>
    public static async Task ChangeAsync(StoreAcceptors sets, int[] removed, string added)
    {
        await sets.RequestChangeAsync(removed, Of(added), default);
        var clock = new FakeTimeProvider();
        using var stop = new CancellationTokenSource();
        var change = new AcceptorChange(
            sets, _ => AsyncEnumerable.Empty<IMovingChain>(), TimeSpan.FromDays(30), new CryptographicEntropy(), clock);
        var run = change.RunAsync(() => true, NullLogger.Instance, stop.Token);
        await Eventually.TrueAsync(() =>
        {
            clock.Advance(sets.PollInterval);
            return sets.Plan.Stage == ChangeStage.None;
        });
        await stop.CancelAsync();
        await run;
    }

    /// <summary>Fails every write after so many, in all accounts together.</summary>
    public void AllowWrites(int count) => Array.ForEach(_accounts, account => account.BeforeWrite = () =>
    {
        if (Interlocked.Decrement(ref count) < 0)
        {
            throw new StoreException("The write is refused.");
        }
    });

    public Task<SharedTables> OpenAsync(string letters = "abc", int? maxFormat = null, bool isRestore = false) =>
        SharedTables.OpenOrCreateAsync(Backend, Of(letters), null, null, null, _ => _signer, Clock, default, isRestore, maxFormat);

    public Task<SharedTables> OpenWithHomeAsync(string letters = "abc", bool isRestore = false) =>
        HomeStore.OpenAsync(Backend, Of(letters), _ => _signer, Clock, isRestore: isRestore);

    public Task<SharedTables> ReadAsync(string letters = "abc") => SharedTables.ReadAsync(Backend, Of(letters), null, default);

    public StoreUpgrade Upgrade(string letters = "abc") => new(Backend, Of(letters), null, Clock);

    public async Task<AccessControl> KeysOfAsync(SharedTables store)
    {
        var access = new AccessControl(new CryptographicEntropy(), Clock);
        await access.OpenAsync(store.Access, default);
        return access;
    }

    public void Dispose()
    {
        _signer.Dispose();
        _scratch.Dispose();
    }
}
