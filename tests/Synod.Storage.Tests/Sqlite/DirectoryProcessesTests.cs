using Synod.Engine.Ports;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>How the processes on a data directory know of each other. Each object has a lock of its own, as a process has.</summary>
public sealed class DirectoryProcessesTests : StoreDirectoryTest
{
    [Fact]
    public async Task Each_process_has_a_higher_number_than_those_before_it_and_is_alive_until_it_ends()
    {
        await Open().DisposeAsync();
        var (first, second, third) = (Processes(), Processes(), Processes());
        Assert.Equal((1, 2), (await first.EnterAsync(default), await second.EnterAsync(default)));
        Assert.Equal(1, await first.EnterAsync(default));
        Assert.Equal([new StoreProcess(2, IsAlive: true)], await first.OthersAsync(default));

        await second.DisposeAsync();
        Assert.Equal([new StoreProcess(2, IsAlive: false)], await first.OthersAsync(default));

        // The files of processes that have ended are deleted, but for the newest.
        Assert.Equal(3, await third.EnterAsync(default));
        await third.DisposeAsync();
        Assert.Equal([new StoreProcess(3, IsAlive: false)], await first.OthersAsync(default));
        await first.DisposeAsync();
    }

    // As on a network share without locks. Taking the lead from a live process would make the two depose each other.
    [FactIf(Has.Unix)]
    public async Task Where_a_process_does_not_see_its_own_lock_all_others_count_as_alive()
    {
        await Open().DisposeAsync();
        await using var first = Processes();
        await first.EnterAsync(default);
        await using (var second = Processes())
        {
            await second.EnterAsync(default);
        }

        File.Delete(In("server-1.lock"));

        Assert.Equal([new StoreProcess(2, IsAlive: true)], await first.OthersAsync(default));
    }

    [Fact]
    public async Task Files_that_only_look_like_those_of_processes_are_left_alone()
    {
        await Open().DisposeAsync();
        File.WriteAllText(In("server-old.lock"), "");
        await using var process = Processes();
        Assert.Equal(1, await process.EnterAsync(default));
        Assert.Empty(await process.OthersAsync(default));
        Assert.True(File.Exists(In("server-old.lock")));
    }

    [Fact]
    public async Task A_directory_that_is_gone_is_a_failure_of_the_store()
    {
        await using var process = Processes();
        await Assert.ThrowsAsync<StoreException>(async () => await process.EnterAsync(default));
        await Assert.ThrowsAsync<StoreException>(async () => await process.OthersAsync(default));
    }

    private DirectoryProcesses Processes() => new(StoreFiles.In(Root));
}
