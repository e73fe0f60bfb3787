using Npgsql;
using Synod.Consensus;
using Synod.Runtime;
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
    public async Task A_lost_commit_closes_the_database_at_any_address_but_only_for_its_directory()
    {
        await ServeAsync("kept", _url);
        await SaveAsync();
        await ServeAsync("kept", _url);
        await SetBackAsync();

        foreach (var address in new[] { _url, $"{postgres.Server.Connection};Schema={Schema}", _url })
        {
            var refusal = await Assert.ThrowsAsync<StoreException>(() => ServeAsync("kept", address));
            Assert.Matches("lacks a commit that commits.json.*only down.*--after-loss", refusal.Message);
            await ServeAsync("other", _url);
        }

        File.Delete(_scratch["kept/commits.json"]);
        await ServeAsync("kept", _url);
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
    public async Task A_memory_does_not_accept_a_promotion()
    {
        await ServeAsync("kept", _url);
        await postgres.Server.SqlAsync(
            $"update {Schema}.guard set lossless = true, timeline = '00000000'; update {Schema}.writer set timeline = '00000000'");

        var refusal = await Assert.ThrowsAsync<StoreException>(() => ServeAsync("kept", _url));

        Assert.Contains("synod store confirm", refusal.Message, StringComparison.Ordinal);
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
        backend.RememberCommits(null);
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

    private Task<string> SaveAsync() => postgres.Server.SqlAsync($"create table {Schema}.saved as table {Schema}.writer");

    private Task<string> SetBackAsync() =>
        postgres.Server.SqlAsync($"truncate {Schema}.writer; insert into {Schema}.writer table {Schema}.saved");

    // One run of a service, which votes in each database. Returns their warnings.
    private async Task<string?[]> ServeAsync(string? directory, params string[] urls)
    {
        ITableService[] services;
        await using (var backend = new PostgresBackend())
        {
            backend.RememberCommits(directory is null ? null : _scratch[directory]);
            services = Array.ConvertAll(urls, backend.Connect);
            foreach (var service in services)
            {
                await service.Table(SharedTables.StoreTable).CreateIfMissingAsync(default);
                var votes = service.Votes.Of("synod", 1);
                Assert.True((await votes.WriteAsync(Sample.Shard, new Slot(++_slot), Sample.Voted(1), SlotVersion.None, default)).Written);
            }
        }

        Assert.All(services, service => Assert.Equal(service.Warning, service.LostCommits));
        return Array.ConvertAll(services, service => service.Warning);
    }
}
