using Synod.Storage.Memory;

namespace Synod.Engine.Tests;

/// <summary>Two processes on one store. Neither reloads its keys periodically.</summary>
public class NewKeyTests
{
    private readonly CountingStore _store = new();

    [Fact]
    public async Task A_key_is_found_although_an_earlier_read_is_still_under_way()
    {
        var maker = await OpenAsync(1);
        var other = await OpenAsync(2);
        var slowAnswer = _store.Inner.HoldNextAnswer();
        var earlier = other.LookUpAsync("wrong");
        await Simulated.RunUntilIdleAsync();
        var secret = (await maker.CreateAsync("tenant", [new Permission(Right.Write, null, null)], default))!.Value.Secret;

        Assert.True(other.MayBeNew(secret));
        var lookUp = other.LookUpAsync(secret);
        slowAnswer.SetResult();

        Assert.True(await earlier && await lookUp);
        Assert.Equal("tenant", other.Find(secret)?.Name);
        Assert.False(other.MayBeNew(secret));
    }

    [Fact]
    public async Task A_flood_of_unknown_keys_causes_ten_reads_a_second_and_a_repeated_one_none()
    {
        var access = await OpenAsync(1);
        var before = _store.Reads;
        var lookUps = new List<Task<bool>>();

        for (var millisecond = 0; millisecond < 1_000; millisecond++)
        {
            lookUps.AddRange(Enumerable.Range(0, 5).Select(number => access.LookUpAsync($"wrong-{millisecond}-{number}")));
            await Simulated.AdvanceAsync(TimeSpan.FromMilliseconds(1));
        }

        Assert.All(await Task.WhenAll(lookUps), Assert.True);
        Assert.InRange(_store.Reads - before, 10, 11);
        await access.LookUpAsync("again");
        Assert.False(access.MayBeNew("again"));
    }

    [Fact]
    public async Task A_key_is_not_taken_for_wrong_while_the_store_fails_or_hangs()
    {
        var access = await OpenAsync(1);

        _store.Fails = true;
        Assert.False(await access.LookUpAsync("new"));

        _store.Fails = false;
        _store.Inner.HoldNextAnswer();
        Assert.False(await access.LookUpAsync("new"));
        Assert.True(access.MayBeNew("new"));
    }

    private async Task<AccessControl> OpenAsync(int seed)
    {
        var access = new AccessControl(new SeededEntropy(seed), Simulated.Time);
        await access.OpenAsync(_store, default);
        return access;
    }

    private sealed class CountingStore : IAccessStore
    {
        public AccessControlTests.SlowStore Inner { get; } = new();

        public int Reads { get; private set; }

        public bool Fails { get; set; }

        public TimeSpan Patience => TimeSpan.FromSeconds(10);

        public ValueTask<string?> ReadAsync(CancellationToken cancellationToken)
        {
            Reads++;
            return Fails ? throw new StoreException("It is down.") : Inner.ReadAsync(cancellationToken);
        }

        public ValueTask<bool> ReplaceAsync(string? read, string text, CancellationToken cancellationToken) =>
            Inner.ReplaceAsync(read, text, cancellationToken);
    }
}
