using System.Formats.Tar;
using System.IO.Compression;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Synod.Cli;
using Synod.Cli.Tests;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;
using Synod.Orleans.Testing;

namespace Synod.Orleans.Tests;

/// <summary>
/// Crosses every way into the ledger "bank" with every caller who should get little or nothing. ways-in.txt says whom each way admits. A
/// new route or method fails until a person has given it a line there.
/// </summary>
[Trait("Tier", "Thorough")]
public sealed class WaysInTests : IDisposable
{
    private static readonly Dictionary<string, string[]> Rules = File
        .ReadLines(Checkout.PathOf("tests/Synod.Orleans.Tests/Access/ways-in.txt"))
        .Where(line => line.Length > 0 && !line.StartsWith('#'))
        .Select(line => line.Split(" -> "))
        .ToDictionary(parts => parts[0], parts => CallersOf(parts[1]));

    private readonly Scratch _scratch = new();

    // By the name of the caller.
    private readonly Dictionary<string, string?> _secrets = new() { ["keyless"] = null };

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Every_way_of_a_silo_admits_just_the_callers_of_its_rule()
    {
        await using var silo = await GuardedSilo.StartAsync(new ClusterStore(slotGrains: true).AddTo);
        await Bank.OpenAsync(silo.Services.GetRequiredService<IGrainFactory>());
        await silo.Services.GetRequiredService<ClusterPorts>().Access!.EnsureFirstAsync(Engine.Access.AccessKey.HashOf("first"), default);
        _secrets["revoked"] = (await silo.Ledger.CreateKeyAsync(new NewKey("revoked", ["administer"]))).Secret;
        _secrets["tenant"] = (await silo.Ledger.CreateKeyAsync(new NewKey("tenant", ["other/administer"]))).Secret;
        _secrets["reader"] = (await silo.Ledger.CreateKeyAsync(new NewKey("reader", ["read"]))).Secret;
        await silo.Ledger.RevokeKeyAsync("revoked");

        await AssertRulesAsync([.. silo.Routes, .. silo.RoutesOverGrains, .. WaysIn.GrainInterfaces.SelectMany(silo.MethodsOf)]);
    }

    [Fact]
    public async Task Every_route_of_a_server_admits_just_the_callers_of_its_rule()
    {
        await CreateLockedStoreAsync();
        await using var server = await RunningServer.StartCopyAsync(_scratch.Data);
        using var http = new HttpClient { BaseAddress = new Uri(server.Url), Timeout = Timeout.InfiniteTimeSpan };

        await AssertRulesAsync(WaysIn.OfRoutes(server.Endpoints, http));
    }

    [Fact]
    public async Task No_way_opens_by_a_restore()
    {
        await CreateLockedStoreAsync();
        await OkAsync("backup", "--data", _scratch.Data, "-o", _scratch["backup"], "--key-kept-elsewhere");
        await OkAsync("restore", _scratch["backup"], "--data", _scratch["restored"]);

        await AssertLockedAsync(_scratch["restored"]);
    }

    [Fact]
    public async Task No_way_opens_by_a_promotion()
    {
        await CreateLockedStoreAsync();
        await using (var source = await RunningServer.StartCopyAsync(_scratch.Data))
        {
            source.Key = _secrets["reader"]!;
            await source.RunAsync("signing-key", "history", "--ledger", "synod", "-o", _scratch["trust"]);
            await using var replica = await RunningServer.StartFollowerAsync(
                _scratch["replica"], _scratch["trust"], new Server.FollowedService(new Uri(source.Url), Key: source.Key));
            replica.Key = source.Key;
            await Eventually.ReadAsync(() => replica.RunAsync("transaction show t-1"), run => run.Code == ExitCode.Ok);
            await replica.StopAsync();
        }

        await OkAsync("promote", "--data", _scratch["replica"], "--lost", "--after-loss", "--source-stopped");

        await AssertLockedAsync(_scratch["replica"]);
    }

    [Fact]
    public async Task No_way_opens_by_the_replacement_of_a_disk()
    {
        await CreateLockedStoreAsync(_scratch["disk2"], _scratch["disk3"]);
        var replaced = Directory.CreateDirectory(_scratch["new"]).FullName;
        File.Copy(Directory.GetFiles(_scratch["disk3"], "synod.json.copy", SearchOption.AllDirectories)[0], _scratch["new/synod.json"]);
        File.Copy(Path.Combine(_scratch.Data, "signing.key"), _scratch["new/signing.key"]);
        Directory.Delete(_scratch.Data, recursive: true);
        Directory.Move(replaced, _scratch.Data);

        await AssertLockedAsync(_scratch.Data);
    }

    [Fact]
    public async Task No_way_opens_by_the_upgrade_of_a_store_with_keys()
    {
        await using (var archive = File.OpenRead(Checkout.PathOf("tests/data/stores/format-11.tar.gz")))
        {
            await using var files = new GZipStream(archive, CompressionMode.Decompress);
            await TarFile.ExtractToDirectoryAsync(files, _scratch.Root, overwriteFiles: false);
        }

        Storage.Sqlite.SqliteStoreDirectory.Promote(_scratch.Data, Proofs.Timeline.First);

        // These keys need no key log, and so are stored as version 1.10 stored them.
        await CreateKeysAsync();

        await AssertLockedAsync(_scratch.Data);
    }

    private static string[] CallersOf(string rule) => rule switch
    {
        "anyone" => ["keyless", "revoked", "tenant", "reader"],
        "any key" => ["tenant", "reader"],
        "reader" => ["reader"],
        "none" => [],
        _ => throw new FormatException($"'{rule}' is not a rule."),
    };

    private static async Task<string> OkAsync(params string[] args)
    {
        var run = await CliRun.Of(args);
        Assert.True(run.Code == ExitCode.Ok, run.ToString());
        return run.Out;
    }

    private static async Task<string> CreateKeyAsync(string data, string name, string may) =>
        Regex.Match(await OkAsync("key", "create", name, "--may", may, "--data", data), @"synod_\S+").Value;

    private async Task<string[]> FindAdmittedAsync(WayIn way)
    {
        List<string> admitted = [];
        foreach (var (caller, secret) in _secrets)
        {
            if (await way.AdmitsAsync(secret))
            {
                admitted.Add(caller);
            }
        }

        return [.. admitted];
    }

    private async Task AssertRulesAsync(IEnumerable<WayIn> ways)
    {
        List<string> wrong = [];
        foreach (var way in ways)
        {
            var admitted = await FindAdmittedAsync(way);
            if (!Rules.TryGetValue(way.Name, out var allowed) || !allowed.SequenceEqual(admitted))
            {
                wrong.Add($"{way.Name} admits [{string.Join(' ', admitted)}]");
            }
        }

        Assert.NotEmpty(ways);
        Assert.True(wrong.Count == 0, $"These ways have no rule in ways-in.txt, or another one:\n{string.Join('\n', wrong)}");
    }

    // A recovery may lose the keys, and then admits fewer callers than the rules allow. A directory has no slot grains.
    private async Task AssertLockedAsync(string data)
    {
        await using var silo = await GuardedSilo.StartAsync(own => own.AddSynodLedger(ledger => ledger.Data = data));
        var methods = WaysIn.GrainInterfaces.Where(contract => contract != typeof(ISlotGrain)).SelectMany(silo.MethodsOf);
        List<string> wrong = [];
        foreach (var way in silo.Routes.Concat(methods))
        {
            var admitted = await FindAdmittedAsync(way);
            wrong.AddRange(admitted.Except(Rules[way.Name]).Select(caller => $"{way.Name} admits {caller}"));
        }

        Assert.Empty(wrong);

        // The way on: a new key reads the books.
        var rescue = await CreateKeyAsync(data, "rescue", "administer");
        var read = silo.Routes.Single(way => way.Name == "GET /v1/ledgers/{ledger}/accounts");
        await Eventually.TrueAsync(() => read.AdmitsAsync(rescue));
        Assert.NotEqual(0, (await silo.Ledger.ReadAccountAsync(Bank.Name, AccountId.Parse("cash"))).Balance);
    }

    private async Task CreateLockedStoreAsync(params string[] moreDisks)
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data);
        await server.OpenBankAsync();
        if (moreDisks.Length > 0)
        {
            await OkAsync(["acceptors", "add", .. moreDisks.SelectMany(disk => new[] { "--at", disk }), "--data", _scratch.Data]);
        }

        await CreateKeysAsync();
        await server.StopAsync();
    }

    private async Task CreateKeysAsync()
    {
        _secrets["revoked"] = await CreateKeyAsync(_scratch.Data, "revoked", "administer");
        _secrets["tenant"] = await CreateKeyAsync(_scratch.Data, "tenant", "other/administer");
        _secrets["reader"] = await CreateKeyAsync(_scratch.Data, "reader", "read");
        await OkAsync("key", "revoke", "revoked", "--data", _scratch.Data);
    }
}
