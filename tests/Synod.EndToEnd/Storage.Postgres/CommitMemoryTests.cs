using Npgsql;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Storage.Contract;
using Synod.Storage.Tables;

namespace Synod.Storage.Postgres.Tests;

/// <summary>Databases that are set back while no process runs.</summary>
[Collection(nameof(SharedPostgres))]
[Trait("Tier", "Thorough")]
public sealed class CommitMemoryTests(SharedPostgres postgres) : IDisposable
{
    private readonly string _url = postgres.Server.NewUrl();
    private readonly Scratch _scratch = new();
    private ulong _slot;

    private string Schema => PostgresUrl.Parse(_url).Schema!;

    public void Dispose() => _scratch.Dispose();

    [FactIf(Has.Postgres)]
    public async Task A_lost_commit_closes_the_database_for_every_new_process_until_one_confirmation()
    {
        await LoseCommitAsync();

        await AssertRefusedAsync("kept", "lacks a commit that commits.json.*only down.*--after-loss");
        await AssertRefusedAsync("other", "another process has noted.*synod store confirm");
        await using (var backup = new PostgresBackend { ReadsClosed = true })
        {
            await backup.Connect(_url).Votes.HasVotesAsync(default);
            Assert.Contains("only with --after-loss", backup.Connect(_url).Warning, StringComparison.Ordinal);
        }

        Assert.True(await ConfirmAsync());
        await AssertRefusedAsync("kept", "commits.json");
        await ServeAsync("other", _url);
        File.Delete(_scratch["kept/commits.json"]);
        await ServeAsync("kept", _url);
    }

    [FactIf(Has.Postgres)]
    public async Task A_commit_from_another_address_closes_the_database_only_for_its_directory()
    {
        await LoseCommitAsync();

        var refusal = await Assert.ThrowsAsync<StoreException>(() => ServeAsync("kept", $"{postgres.Server.Connection};Schema={Schema}"));

        Assert.Contains("commits.json", refusal.Message, StringComparison.Ordinal);
        await ServeAsync("other", _url);
    }

    [FactIf(Has.Postgres)]
    public async Task A_process_that_cannot_notice_a_setback_says_so_until_another_vouches()
    {
        Assert.Empty(await WarningsAsync("kept"));
        Assert.Empty(await WarningsAsync("first"));

        await RestartAsync();
        Assert.Contains("began with an empty --data", Assert.Single(await WarningsAsync("second")), StringComparison.Ordinal);
        Assert.Empty(await WarningsAsync("kept"));
        Assert.Empty(await WarningsAsync("third"));

        await RestartAsync();
        Assert.False(await ConfirmAsync());
        Assert.Empty(await WarningsAsync("fourth"));

        // The rows are from before the server's start.
        Task RestartAsync() => postgres.Server.SqlAsync(
            $"update {Schema}.writer set written = '2000-01-01'; update {Schema}.item set version = 1 where kind = 'SynodRestart'");

        async Task<string[]> WarningsAsync(string directory)
        {
            await using var backend = new PostgresBackend();
            backend.RememberCommits(_scratch[directory]);
            await backend.Connect(_url).Table(SharedTables.StoreTable).CreateIfMissingAsync(default);
            await backend.Connect(_url).CheckCommitsAsync();
            return [.. backend.Warnings];
        }
    }

    [FactIf(Has.Postgres)]
    public async Task An_old_copy_of_the_directory_and_a_rebuilt_schema_are_no_loss()
    {
        await ServeAsync("kept", _url);
        Directory.CreateDirectory(_scratch["copy"]);
        File.Copy(_scratch["kept/commits.json"], _scratch["copy/commits.json"]);
        await ServeAsync("kept", _url);

        await ServeAsync("copy", _url);
        await postgres.Server.SqlAsync($"drop schema {Schema} cascade");
        await ServeAsync("kept", _url);
    }

    [FactIf(Has.Postgres)]
    public async Task A_cold_start_waits_for_each_last_writer_and_names_it()
    {
        foreach (var directory in new[] { "one", "two" })
        {
            await using var backend = new PostgresBackend();
            backend.RememberCommits(_scratch[directory]);
            await backend.Connect(_url).Table(SharedTables.StoreTable).CreateIfMissingAsync(default);
            await backend.Connect(_url).CheckCommitsAsync();
        }

        await PromoteAsync(isLossless: false);
        await AssertRefusedAsync("one", @"lost commits\. If the former server");
        await PromoteAsync(isLossless: true);

        await AssertRefusedAsync("one", @"Missing: [^;]*two\. .*synod store confirm");

        await ServeAsync("two", _url);
        await ServeAsync("one", _url);
    }

    [FactIf(Has.Postgres)]
    public async Task The_first_vote_of_a_process_withdraws_the_clean_stop_of_its_directory()
    {
        await ServeAsync("kept", _url);
        await SaveAsync();
        await using (var backend = new PostgresBackend())
        {
            backend.RememberCommits(_scratch["kept"]);
            await backend.Connect(_url).VoteAsync();
            Directory.CreateDirectory(_scratch["killed"]);
            File.Copy(_scratch["kept/commits.json"], _scratch["killed/commits.json"]);
        }

        await PromoteAsync(isLossless: true);
        await AssertRefusedAsync("killed", "was killed");
        await SetBackAsync();
        await AssertRefusedAsync("killed", "commits.json");
    }

    [FactIf(Has.Postgres)]
    public async Task A_lost_table_of_items_does_not_pass_for_a_missing_schema()
    {
        await ServeAsync("kept", _url);
        await postgres.Server.SqlAsync($"drop table {Schema}.item cascade");

        await AssertRefusedAsync("kept", "item.*in a new schema");
    }

    [FactIf(Has.Postgres)]
    public async Task A_process_without_a_disk_learns_of_a_loss_when_another_database_returns()
    {
        var other = postgres.Server.NewUrl();
        await ServeAsync(null, _url, other);
        await SaveAsync();
        Assert.All(await ServeAsync(null, _url, other), Assert.Null);
        await SetBackAsync();
        await ServeAsync(null, _url);

        for (var start = 0; start < 2; start++)
        {
            var warnings = await ServeAsync(null, _url, other);
            Assert.Contains("it was set back", warnings[0], StringComparison.Ordinal);
            Assert.Null(warnings[1]);
        }
    }

    [FactIf(Has.Postgres)]
    public async Task A_database_stops_voting_when_a_late_note_shows_its_loss()
    {
        var other = postgres.Server.NewUrl();
        await ServeAsync(null, _url, other);
        await postgres.Server.SqlAsync($"truncate {Schema}.writer");
        await using var backend = new PostgresBackend();
        backend.RememberCommits(_scratch["empty"]);
        var service = backend.Connect(_url);
        await service.VoteAsync();

        await backend.Connect(other).VoteAsync();
        await service.UntilWarnsAsync("it was set back");

        await Assert.ThrowsAsync<StoreException>(service.VoteAsync);
        await Assert.ThrowsAsync<StoreException>(() => service.Votes.HasVotesAsync(default).AsTask());
    }

    [TheoryIf(Has.Postgres)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task A_database_is_compared_with_a_later_one_before_its_next_request_and_does_not_stop_it(bool isSetBack, bool isVote)
    {
        var other = postgres.Server.NewUrl();
        await ServeAsync(null, _url, other);
        await postgres.Server.SqlAsync($"delete from {Schema}.writer where {isSetBack}");
        await using var backend = new PostgresBackend();
        var (first, late) = (backend.Connect(_url), backend.Connect(other));
        await first.CheckCommitsAsync();

        await postgres.Server.SqlAsync($"alter table {Schema}.item rename to away");
        await late.CheckCommitsAsync();
        await late.VoteAsync();
        await Assert.ThrowsAsync<StoreException>(AskAsync);
        await postgres.Server.SqlAsync($"alter table {Schema}.away rename to item");

        var failure = await Record.ExceptionAsync(AskAsync);
        Assert.Equal(isSetBack, failure is not null);
        Assert.Equal(first.LostCommits, failure?.Message);

        Task AskAsync() => isVote ? first.VoteAsync() : first.Votes.HasVotesAsync(default).AsTask();
    }

    [FactIf(Has.Postgres)]
    public async Task A_check_waits_for_a_second_of_three_databases_but_not_for_the_third()
    {
        string[] urls = [_url, postgres.Server.NewUrl(), postgres.Server.NewUrl()];
        await ServeAsync(null, urls);
        await postgres.Server.SqlAsync($"truncate {Schema}.writer");
        await using var backend = new PostgresBackend();
        await Task.WhenAll(urls.Select(url => backend.Connect(url).Votes.HasVotesAsync(default).AsTask()));
        await using var slow = await LockNotesAsync(urls[1]);
        await using var silent = await LockNotesAsync(urls[2]);

        var check = backend.Open(_url).CheckCommitsAsync(patience: TimeSpan.Zero);
        await Eventually.TrueAsync(async () => await postgres.Server.SqlAsync("select count(*) from pg_locks where not granted") == "2");
        await slow.CloseAsync();

        Assert.Contains("it was set back", (await Assert.ThrowsAsync<StoreException>(() => check)).Message, StringComparison.Ordinal);
        await backend.Open(urls[1]).CheckCommitsAsync(patience: TimeSpan.Zero);
    }

    [FactIf(Has.Postgres)]
    public async Task A_copy_needs_the_commits_of_its_original_unless_it_has_an_acceptor_of_its_own()
    {
        var (other, copy) = (postgres.Server.NewUrl(), postgres.Server.NewUrl());
        var items = PostgresUrl.Parse(copy).Schema + ".item";
        await ServeAsync(null, _url, other);
        await ServeAsync(null, copy);
        await postgres.Server.SqlAsync($"truncate {items}; insert into {items} table {Schema}.item");
        Assert.Contains("it was set back", (await ServeAsync(null, copy, other))[0], StringComparison.Ordinal);

        await postgres.Server.SqlAsync($"insert into {items} values ('SynodStore', 'store', 'acceptor-4', 1, now(), 'null')");

        Assert.All(await ServeAsync(null, copy, other), Assert.Null);
        Assert.All(await ServeAsync(null, _url, other), Assert.Null);
    }

    private async Task<NpgsqlConnection> LockNotesAsync(string url)
    {
        var connection = new NpgsqlConnection(postgres.Server.Connection);
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand($"begin; lock {PostgresUrl.Parse(url).Schema}.item", connection);
        await command.ExecuteNonQueryAsync();
        return connection;
    }

    private async Task AssertRefusedAsync(string directory, string pattern) =>
        Assert.Matches(pattern, (await Assert.ThrowsAsync<StoreException>(() => ServeAsync(directory, _url))).Message);

    private async Task<bool> ConfirmAsync()
    {
        await using var command = new PostgresBackend();
        return await command.ConfirmAsync(_url, default);
    }

    // All processes so far have written in the last seconds of an earlier timeline.
    private Task<string> PromoteAsync(bool isLossless) => postgres.Server.SqlAsync(
        $"update {Schema}.guard set lossless = {isLossless}, timeline = '00000000'; "
        + $"update {Schema}.writer set timeline = '00000000', written = now()");

    private async Task LoseCommitAsync()
    {
        await ServeAsync("kept", _url);
        await SaveAsync();
        await ServeAsync("kept", _url);
        await SetBackAsync();
    }

    private Task<string> SaveAsync() => postgres.Server.SqlAsync($"create table {Schema}.saved as table {Schema}.writer");

    private Task<string> SetBackAsync() =>
        postgres.Server.SqlAsync($"truncate {Schema}.writer; insert into {Schema}.writer table {Schema}.saved");

    // One run of a service, which votes in each database. Returns their warnings.
    private async Task<string?[]> ServeAsync(string? directory, params string[] urls)
    {
        ITableService[] services;
        await using (var backend = new PostgresBackend())
        {
            backend.RememberCommits(_scratch[directory ?? $"{Guid.NewGuid()}"]);
            services = Array.ConvertAll(urls, backend.Connect);
            foreach (var service in services)
            {
                await service.Table(SharedTables.StoreTable).CreateIfMissingAsync(default);
                var votes = service.Votes.Of("synod", 2);
                Assert.True((await votes.WriteAsync(Sample.Shard, new Slot(++_slot), Sample.Voted(1), SlotVersion.None, default)).Written);
            }
        }

        Assert.All(services, service => Assert.Equal(service.Warning, service.LostCommits));
        return Array.ConvertAll(services, service => service.Warning);
    }
}
