using System.Net;
using System.Text.RegularExpressions;
using Synod.Engine.Access;

namespace Synod.Cli.Tests.Accidents;

/// <summary>
/// A service with a fixed origin and a first key, and without <c>--must-exist</c>. By default its signing key is outside its store, and
/// survives every accident.
/// </summary>
internal abstract partial class Site(Scratch files, int size) : IAsyncDisposable
{
    public const string AdminKey = "the-first-key";
    public const string Origin = "example.com/ledgers";

    private Serving[] _running = [];

    /// <summary>Numbers the directories or the schema that it starts on. A restore goes to a new place.</summary>
    public int Place { get; set; }

    /// <summary>The option by which a command finds the store.</summary>
    public abstract string[] Location { get; }

    public virtual string Key => files["signing.key"];

    /// <summary>False for an embedded ledger, which has neither API keys nor read replicas.</summary>
    public virtual bool IsServer => true;

    /// <summary>The options by which a backup has the signing key, or goes without it.</summary>
    public virtual string[] BackupKeyOptions => ["--key-kept-elsewhere"];

    /// <summary>The options by which a restore gets the signing key.</summary>
    public virtual string[] RestoreKeyOptions => ["--key", Key];

    public string Url => UrlOf(0);

    protected Scratch Files => files;

    protected IPAddress[] Addresses { get; } = Loopback.Draw(size);

    protected virtual string[] ServeKeyOptions => ["--key", Key];

    /// <summary>Does what comes before the first start.</summary>
    public virtual Task PrepareAsync() => Books.RunAsync(Url, "signing-key", "create", Key);

    /// <summary>Starts all processes, and returns their output. If they refuse to serve, it stops them again.</summary>
    public virtual async Task<(bool Serves, string Output)> StartAsync()
    {
        string[] common = [.. ServeKeyOptions, "--origin", Origin, "--first-key", AccessKey.HashOf(AdminKey)];
        _running = [.. Addresses.Select((_, i) => new Serving([.. CommandOf(i), .. common, "--urls", UrlOf(i)]))];
        await Eventually.ReadAsync(
            () => Task.FromResult(ReadOutput()),
            output => _running.All(one => one.IsListening) || _running.Any(one => one.HasEnded) || LacksMajority(output));
        var outcome = (Serves: _running.All(one => one.IsListening), Output: ReadOutput());
        if (!outcome.Serves)
        {
            await StopAsync();
        }

        return outcome;
    }

    public virtual async Task StopAsync()
    {
        await Task.WhenAll(_running.Select(one => one.DisposeAsync().AsTask()));
        _running = [];
    }

    /// <summary>The command lines that restore a backup into the present place. They run at the same time.</summary>
    public abstract IEnumerable<string[]> RestoreLines(string backup);

    /// <summary>Saves the stopped store, for <see cref="SetBackAsync"/>.</summary>
    public abstract Task SnapshotAsync();

    /// <summary>Puts the last snapshot back, in a way that the random numbers choose.</summary>
    public abstract Task SetBackAsync(Random random);

    /// <summary>Leaves an empty volume or database in the store's place, and returns what would bring the store back.</summary>
    public abstract Task<Func<Task>> UnmountAsync();

    public async ValueTask DisposeAsync() => await StopAsync();

    protected abstract string[] CommandOf(int process);

    protected string[] PortsOf(int process) =>
        ["--advertise", $"{Addresses[process]}", "--silo-port", "21282", "--gateway-port", "21283"];

    // Nodes do not end if their acceptors are lost: they wait.
    private static bool LacksMajority(string output) => NodePromotion().Matches(output).DistinctBy(advice => advice.Value).Count() > 1;

    [GeneratedRegex("stop the node, and run '[^']+'")]
    private static partial Regex NodePromotion();

    private string UrlOf(int process) => $"http://{Addresses[process]}:21280";

    private string ReadOutput() => string.Concat(_running.Select(one => one.Output));
}

/// <summary>A single server, or three nodes.</summary>
internal class DirectorySite(Scratch files, int size) : Site(files, size)
{
    // As a disk's snapshot, which keeps the creation times of the acceptors' files; for a fresh copy; and for a copy over the files.
    private static readonly string[] Clearings =
        ["find \"$0\" -type f ! -name 'acceptor-*.db' -delete", "rm -r \"$0\" && mkdir \"$0\"", "true"];

    public override string[] Location => ["--data", DataOf(0)];

    private IEnumerable<int> All => Enumerable.Range(0, Addresses.Length);

    public override IEnumerable<string[]> RestoreLines(string backup) =>
        All.Select<int, string[]>(i => ["restore", backup, .. StoreOptionsOf(i)]);

    public override Task SnapshotAsync() => Task.WhenAll(All.Select(
        i => Tool.RunAsync("sh", "-c", "rm -rf \"$1\" && cp -a \"$0\" \"$1\"", DataOf(i), SnapshotOf(i))));

    public override async Task SetBackAsync(Random random)
    {
        var clear = Clearings[random.Next(Clearings.Length)];
        int[] struck = random.Next(2) == 0 ? [.. All] : [random.Next(Addresses.Length)];
        foreach (var i in struck)
        {
            await Tool.RunAsync("sh", "-c", clear + " && cp -r \"$1\"/. \"$0\"", DataOf(i), SnapshotOf(i));
        }
    }

    public override async Task<Func<Task>> UnmountAsync()
    {
        await ForAllAsync("mv \"$0\" \"$0.away\" && mkdir \"$0\"");
        return () => ForAllAsync("rm -r \"$0\" && mv \"$0.away\" \"$0\"");
    }

    protected override string[] CommandOf(int process) =>
        ["serve", .. StoreOptionsOf(process), .. Addresses.Length == 1 ? [] : PortsOf(process)[2..]];

    protected string DataOf(int process) => Files[$"data-{Place}-{process}"];

    private string[] StoreOptionsOf(int process) => Addresses.Length == 1
        ? ["--data", DataOf(process)]
        :
        [
            "--data", DataOf(process), "--machines", string.Join(',', Addresses.Select(address => $"{address}:21281")),
            .. PortsOf(process)[..2],
        ];

    private Task<string[]> ForAllAsync(string script) => Task.WhenAll(All.Select(i => Tool.RunAsync("sh", "-c", script, DataOf(i))));

    private string SnapshotOf(int process) => Files[$"snapshot-{process}"];
}

/// <summary>Two silos on one database, without <c>--data</c>.</summary>
internal sealed class PostgresSite(Scratch files, PostgresDatabase postgres) : Site(files, size: 2)
{
    public override string[] Location => ["--store", $"{postgres.Url}?schema={Schema}"];

    private string Schema => $"place_{Place}";

    public override IEnumerable<string[]> RestoreLines(string backup) => [["restore", backup, .. Location]];

    public override async Task SnapshotAsync()
    {
        await postgres.SqlAsync("drop schema if exists snapshot cascade; create schema snapshot");
        await ForEachTableAsync($"create table snapshot.%1$I as table {Schema}.%1$I");
    }

    // To the guard, reloaded rows look like the original database, as a disk's snapshot does.
    public override Task SetBackAsync(Random random) =>
        ForEachTableAsync($"delete from {Schema}.%1$I; insert into {Schema}.%1$I overriding system value table snapshot.%1$I");

    public override async Task<Func<Task>> UnmountAsync()
    {
        await postgres.SqlAsync($"alter schema {Schema} rename to {Schema}_away");
        return () => postgres.SqlAsync($"drop schema if exists {Schema} cascade; alter schema {Schema}_away rename to {Schema}");
    }

    protected override string[] CommandOf(int process) => ["silo", .. Location, .. PortsOf(process)];

    private Task<string> ForEachTableAsync(string sql) => postgres.SqlAsync($"""
        do $$ declare name text; begin
            for name in select tablename from pg_tables where schemaname = '{Schema}' loop execute format('{sql}', name); end loop;
        end $$
        """);
}
