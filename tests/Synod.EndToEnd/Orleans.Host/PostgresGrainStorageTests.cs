using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;

namespace Synod.Silo.Tests;

[Trait("Tier", "Thorough")]
public sealed class PostgresGrainStorageTests : IAsyncLifetime
{
    private static readonly GrainId Ada = GrainId.Create("notebook", "ada");

    private PostgresServer _server = null!;
    private IGrainStateStore _place = null!;
    private IHost _silo = null!;

    private IGrainStorage Storage => _silo.Services.GetRequiredService<IGrainStorage>();

    public async Task InitializeAsync()
    {
        _server = await PostgresServer.CreateAsync();
        _place = IGrainStateStore.Of(_server.Url);

        // Silos may start at the same time.
        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => _place.PrepareAsync(Assert.Fail, default)));
        _silo = new HostBuilder().UseOrleans(silo => _place.AddAsDefault(silo.UseLocalhostClustering())).Build();
    }

    public async Task DisposeAsync()
    {
        _silo.Dispose();
        await _place.DisposeAsync();
        await _server.DisposeAsync();
    }

    [FactIf(Has.Postgres)]
    public async Task Only_an_activation_that_has_read_the_newest_state_can_write_or_clear_it()
    {
        var first = await ReadAsync(Ada);
        var rival = await ReadAsync(Ada);
        Assert.False(first.RecordExists);
        await WriteAsync(first, "one");
        await Assert.ThrowsAsync<InconsistentStateException>(() => WriteAsync(rival, "rival"));

        var outdated = await ReadAsync(Ada);
        await WriteAsync(first, "two");
        await Assert.ThrowsAsync<InconsistentStateException>(() => WriteAsync(outdated, "rival"));
        await Assert.ThrowsAsync<InconsistentStateException>(() => Storage.ClearStateAsync("notes", Ada, outdated));
        Assert.Equal(["one", "two"], (await ReadAsync(Ada)).State);
        Assert.Empty((await ReadAsync(GrainId.Create("notebook", "ada'"))).State!);

        await Storage.ClearStateAsync("notes", Ada, first);
        Assert.False((await ReadAsync(Ada)).RecordExists);
        await WriteAsync(first, "anew");
        await Assert.ThrowsAsync<InconsistentStateException>(() => WriteAsync(outdated, "rival"));
        Assert.Equal(["anew"], (await ReadAsync(Ada)).State);
    }

    [FactIf(Has.Postgres)]
    public async Task An_outage_fails_a_call_and_holds_up_a_start_but_a_wrong_password_ends_it()
    {
        await using var wrong = IGrainStateStore.Of(_server.Url.Replace(PostgresServer.Password, "guess", StringComparison.Ordinal));
        var refusal = await Assert.ThrowsAsync<GrainStateException>(() => wrong.PrepareAsync(Assert.Fail, default));
        Assert.Contains("password authentication failed", refusal.Message, StringComparison.Ordinal);

        await _server.StopAsync();
        await Assert.ThrowsAsync<OrleansException>(() => ReadAsync(Ada));
        var waits = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var start = _place.PrepareAsync(_ => waits.TrySetResult(), default);
        await Task.WhenAny(waits.Task, start);
        await _server.StartAsync();

        await start;
    }

    private async Task<GrainState<List<string>>> ReadAsync(GrainId grain)
    {
        var state = new GrainState<List<string>>();
        await Storage.ReadStateAsync("notes", grain, state);
        return state;
    }

    private Task WriteAsync(GrainState<List<string>> state, string note)
    {
        state.State!.Add(note);
        return Storage.WriteStateAsync("notes", Ada, state);
    }
}
