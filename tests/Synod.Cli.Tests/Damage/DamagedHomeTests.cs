namespace Synod.Cli.Tests;

/// <summary>A store with a home loses or garbles one row that describes it. Null expects a repair.</summary>
[Trait("Tier", "Long")]
public sealed class DamagedHomeTests(DamagedHomeTests.WithHome home) : IClassFixture<DamagedHomeTests.WithHome>
{
    [TheoryIf(Has.Azurite)]
    [InlineData("store/acceptor-1", "StoreId", "has no row that describes their store", "'StoreId'")]
    [InlineData("backup/last", "Began", null, null)]
    [InlineData("servers/", "Ended", null, null)]
    [InlineData("access/locked", "Text", null, null)]
    [InlineData("access/keys", "Text", "first slot is missing", "first slot is missing")]
    [InlineData("index/secret", "Secret", null, "index/secret")]
    public Task A_lost_or_garbled_row_is_repaired_or_named(string key, string property, string? ifLost, string? ifGarbled) =>
        home.Original.CheckRowAsync("SynodStore", key, property, ifLost, ifGarbled);

    /// <summary>The sound store.</summary>
    public sealed class WithHome : IAsyncLifetime, IDisposable
    {
        internal DamagedTablesTests.Original Original { get; } = new() { HasHome = true };

        public Task InitializeAsync() => Original.InitializeAsync();

        public Task DisposeAsync() => Original.DisposeAsync();

        public void Dispose() => Original.Dispose();
    }
}
