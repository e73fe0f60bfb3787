using Xunit.Abstractions;

namespace Synod.Cli.Tests.Accidents;

/// <summary>
/// Takes a service through all accidents, in the order and in the variants that a seed chooses. No origin may sign two histories, and no
/// key may pay whose revocation is in a backup.
/// </summary>
[Trait("Lane", "Deadlines")]
public sealed class AccidentTests(ITestOutputHelper output) : IDisposable
{
    private readonly Scratch _files = new();
    private readonly Books _books = new();

    private enum Accident
    {
        Restart,
        UnmountedVolume,
        LostVolume,
        Setback,
        MoveAndReturn,
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range(3, Effort.Of(ci: 2, full: 30))];

    public void Dispose()
    {
        _books.Dispose();
        _files.Dispose();
    }

    [TheoryIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    [InlineData(1)]
    [InlineData(2)]
    public Task A_server_signs_one_history(int seed) => RunAsync(new DirectorySite(_files, size: 1), seed);

    [TheoryIf(Has.Linux)]
    [Trait("Tier", "Long")]
    [MemberData(nameof(Seeds))]
    public Task A_server_signs_one_history_with_more_seeds(int seed) => A_server_signs_one_history(seed);

    [TheoryIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    [InlineData(1)]
    public Task A_server_in_the_default_layout_signs_one_history(int seed) => RunAsync(new DefaultSite(_files), seed);

    [TheoryIf(Has.Linux)]
    [Trait("Tier", "Long")]
    [MemberData(nameof(Seeds))]
    public Task A_server_in_the_default_layout_signs_one_history_with_more_seeds(int seed) =>
        A_server_in_the_default_layout_signs_one_history(seed);

    [TheoryIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    [InlineData(1)]
    [InlineData(2)]
    public Task An_embedded_ledger_signs_one_history(int seed) => RunAsync(new EmbeddedSite(_files), seed);

    [TheoryIf(Has.Linux)]
    [Trait("Tier", "Long")]
    [MemberData(nameof(Seeds))]
    public Task An_embedded_ledger_signs_one_history_with_more_seeds(int seed) => An_embedded_ledger_signs_one_history(seed);

    [TheoryIf(Has.Linux)]
    [Trait("Tier", "Long")]
    [MemberData(nameof(Seeds))]
    public Task Three_nodes_sign_one_history(int seed) => RunAsync(new DirectorySite(_files, size: 3), seed);

    [TheoryIf(Has.Linux | Has.Postgres)]
    [Trait("Tier", "Long")]
    [MemberData(nameof(Seeds))]
    public async Task Silos_on_PostgreSQL_sign_one_history(int seed)
    {
        var postgres = await SharedPostgresServer.NewDatabaseAsync();
        await RunAsync(new PostgresSite(_files, postgres), seed);
    }

    private async Task RunAsync(Site site, int seed)
    {
        await using var running = site;
        var random = new Random(seed);
        var person = new Operator(site, _files, output.WriteLine);
        await site.PrepareAsync();
        await person.StartAsync();
        await _books.PayAsync(site.Url);

        var accidents = Enum.GetValues<Accident>();
        random.Shuffle(accidents);
        foreach (var accident in accidents)
        {
            output.WriteLine($"== {accident}");
            await StrikeAsync(site, person, accident, random);
            await _books.AssertRevokedKeysDoNotPayAsync(site.Url);
            await _books.PayAsync(site.Url);
        }

        if (!site.IsServer)
        {
            // The first one, and those after the lost volume and the snapshot.
            Assert.Equal(3, _books.OriginCount);
            return;
        }

        output.WriteLine("== Promotion");
        await PromoteReplicaAsync(site, person);

        // The first one, and at least those after the lost volume and the promotion. In the default layout the promoted replica shares the
        // memory of its source, which therefore needs a timeline for its return.
        var (least, most) = site is DefaultSite ? (5, 5) : (3, 4);
        Assert.InRange(_books.OriginCount, least, most);
    }

    // The snapshot has a key that the backup knows as revoked, and both lack the last payment.
    private async Task StrikeAsync(Site site, Operator person, Accident accident, Random random)
    {
        var name = $"leaver-{(int)accident}";
        var created = site.IsServer ? await Books.RunAsync(site.Url, "key", "create", name, "--may", "write", "--json") : null;
        if (accident == Accident.Setback)
        {
            await site.StopAsync();
            await site.SnapshotAsync();
            await person.StartAsync();
        }

        if (created is not null)
        {
            await Books.RunAsync(site.Url, "key", "revoke", name);
            _books.RevokedInBackup.Add(created.Json.GetProperty("secret").GetString()!);
        }

        await person.BackUpAsync();
        await _books.PayAsync(site.Url);
        if (accident == Accident.MoveAndReturn)
        {
            await person.MoveAsync();
            await _books.PayAsync(site.Url);
        }

        await site.StopAsync();
        switch (accident)
        {
            case Accident.Setback:
                await site.SetBackAsync(random);
                break;
            case Accident.LostVolume:
                await site.UnmountAsync();
                break;
            case Accident.MoveAndReturn:
                site.Place--;
                break;
        }

        await person.StartAsync(accident == Accident.UnmountedVolume ? await site.UnmountAsync() : null);
    }

    // The replica lacks the last payment. The replaced service returns while the promoted one is away, and so cannot be fenced.
    private async Task PromoteReplicaAsync(Site site, Operator person)
    {
        var url = $"http://127.0.0.1:{Ports.Free()}";
        string[] serve = ["serve", "--data", _files["replica"], "--urls", url];
        await Books.RunAsync(site.Url, "signing-key", "history", "--ledger", "synod", "-o", _files["service.keys"]);
        await using (var replica = await ServeAsync([.. serve, "--follow", site.Url, "--trust", _files["service.keys"]]))
        {
            await Eventually.ReadAsync(() => Books.TryRunAsync(url, "health"), run => run.Code == ExitCode.Ok);
        }

        await _books.PayAsync(site.Url);
        await site.StopAsync();
        await Books.RunAsync(url, "promote", "--data", _files["replica"], "--after-loss", "--key", site.Key);
        await using (var promoted = await ServeAsync([.. serve, "--first-key", Engine.Access.AccessKey.HashOf(Site.AdminKey)]))
        {
            await _books.AssertRevokedKeysDoNotPayAsync(url);
            await _books.PayAsync(url);
        }

        await person.StartAsync();
        await _books.AssertRevokedKeysDoNotPayAsync(site.Url);
        await _books.PayAsync(site.Url);
    }

    private static async Task<Serving> ServeAsync(string[] arguments)
    {
        var server = new Serving(arguments);
        await Eventually.TrueAsync(() => server.IsListening || server.HasEnded);
        Assert.True(server.IsListening, server.Output);
        return server;
    }
}
