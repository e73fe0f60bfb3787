namespace Synod.Storage.Tables.Tests;

/// <summary>An account that comes back empty.</summary>
public sealed class StoreMemoryTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private MemoryAccount _account = new("a");
    private bool _isEmulator;

    private static CreationRules WithoutData => new(Data: null, MustExist: false);

    private CreationRules WithData => new(_scratch.Data, MustExist: false);

    private string Memory => Path.Combine(_scratch.Data, "store.json");

    private string KeyMemory => _scratch["signing.key.memory"];

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_store_gets_no_successor_until_the_key_and_the_directory_have_forgotten_it()
    {
        await LoseStoreAsync(WithData);

        await AssertRefusedAsync(WithoutData, $"delete '{KeyMemory}'");
        await AssertRefusedAsync(WithData, $"delete '{KeyMemory}' and '{Memory}'");
        Directory.Delete(KeyMemory, recursive: true);
        await AssertRefusedAsync(WithData, $"delete '{Memory}'");
        File.Delete(Memory);

        await using var next = await OpenAsync(WithData);
        Assert.True(next.IsNew);
        Assert.Empty(next.Warnings);
    }

    [Fact]
    public async Task A_store_that_nothing_can_remember_is_created_only_on_request()
    {
        await File.WriteAllTextAsync(KeyMemory, "No folder can be made here.");
        await File.WriteAllTextAsync(_scratch[".synod-state"], "Nor here.");

        await AssertRefusedAsync(WithoutData, "pass --create once");
        await AssertRefusedAsync(WithoutData with { Create = true, MustExist = true }, "--must-exist");

        await using var store = await OpenAsync(WithoutData with { Create = true });
        Assert.True(store.IsNew);
    }

    [Fact]
    public async Task An_emulator_may_start_empty()
    {
        _isEmulator = true;
        await LoseStoreAsync(WithData);

        await using var next = await OpenAsync(WithData);

        Assert.True(next.IsNew);
        Assert.False(Directory.Exists(KeyMemory));
    }

    [Theory]
    [InlineData("UseDevelopmentStorage=true", true)]
    [InlineData("AccountName=dev;AccountKey=ZGV2;TableEndpoint=http://127.0.0.1:1/dev", true)]
    [InlineData("AccountName=books;AccountKey=ZGV2;EndpointSuffix=core.windows.net", false)]
    public void Only_tables_on_this_machine_are_an_emulator(string connection, bool isEmulator) =>
        Assert.Equal(isEmulator, new AzureTables.AzureBackend().IsEmulator(connection));

    [Fact]
    public async Task MustExist_creates_no_store_and_opens_any_that_exists()
    {
        await LoseStoreAsync(WithData);
        Directory.Delete(KeyMemory, recursive: true);
        await AssertRefusedAsync(WithoutData with { MustExist = true }, "--must-exist");
        await (await OpenAsync(WithoutData)).DisposeAsync();

        await using var other = await OpenAsync(WithData with { MustExist = true });

        Assert.Contains(other.Id, await File.ReadAllTextAsync(Memory), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_memory_refuses_a_creation_and_otherwise_only_warns()
    {
        await LoseStoreAsync(WithData);
        Directory.Delete(KeyMemory, recursive: true);
        await File.WriteAllTextAsync(Memory, "{");
        await AssertRefusedAsync(WithData, "remembers one");
        await (await OpenAsync(WithoutData)).DisposeAsync();
        Directory.CreateDirectory(Memory + ".new");

        await using var store = await OpenAsync(WithData);

        Assert.Contains("cannot be written", Assert.Single(store.IndexWarnings), StringComparison.Ordinal);
    }

    private Task<TablesStore> OpenAsync(CreationRules rules) => TablesStore.OpenAsync(
        new MemoryBackend([_account]) { IsEmulated = _isEmulator }, ["a"], null, null, null, _scratch["signing.key"], id => _scratch[id],
        ownsIndex: false, new IndexSettings(), null, rules, default);

    private async Task LoseStoreAsync(CreationRules rules)
    {
        await (await OpenAsync(rules)).DisposeAsync();
        _account = new MemoryAccount("a");
    }

    private async Task AssertRefusedAsync(CreationRules rules, string why)
    {
        var refusal = await Assert.ThrowsAsync<TableStoreException>(() => OpenAsync(rules));
        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
        Assert.False(_account.HasVoteTable);
    }
}
