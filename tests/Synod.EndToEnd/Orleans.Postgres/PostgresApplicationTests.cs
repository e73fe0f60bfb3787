using System.Globalization;
using Synod.Azurite;
using Synod.Cli;
using Synod.EndToEnd;
using Synod.Silo.Tests;

namespace Synod.Orleans.Postgres.Tests;

/// <summary>A store moves in as the manual says, under an application that is built from packages and has its own clustering.</summary>
[Collection(nameof(PackageFeed))]
[Trait("Tier", "Long")]
public sealed class PostgresApplicationTests(PackedPackages packages) : IClassFixture<PackedPackages>, IDisposable
{
    private const string Page = "postgres.md";

    private const string Project = """
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <OutputType>Exe</OutputType>
            <TargetFramework>net10.0</TargetFramework>
            <ImplicitUsings>enable</ImplicitUsings>
          </PropertyGroup>
          <ItemGroup>
            <PackageReference Include="Synod.Orleans.Gateway" Version="*" />
            <PackageReference Include="Synod.Orleans.Postgres" Version="*" />
            <PackageReference Include="Microsoft.Orleans.Clustering.AzureStorage" Version="10.4.2" />
          </ItemGroup>
        </Project>
        """;

    // A payment that fails ends the program.
    private const string Source = """
        using Microsoft.Extensions.DependencyInjection;
        using Microsoft.Extensions.Hosting;
        using Synod.Client;
        using Synod.Ledger;

        using var host = await new HostBuilder().UseOrleans(silo => silo
            .ConfigureEndpoints(System.Net.IPAddress.Loopback, int.Parse(args[0]), 0)
            .UseAzureStorageClustering(members => members.TableServiceClient = new(args[1]))
            .AddSynodLedger(ledger => ledger.UsePostgres(args[2], signingKey: args[3]))
            .AddSynodClient()).StartAsync();
        var client = host.Services.GetRequiredService<ISynodClient>();
        var cent = new Transfer(AccountId.Parse("world"), AccountId.Parse("till"), new Amount(1));
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        for (var n = 1; await pace.WaitForNextTickAsync(); n++)
        {
            await client.SubmitAsync(LedgerName.Parse("bank"), new(TransactionId.Parse($"{args[0]}-{n}"), cent));
            Console.WriteLine("Paid.");
        }
        """;

    private readonly Scratch _scratch = new();

    private string Key => _scratch["signing.key"];

    public void Dispose() => _scratch.Dispose();

    [TheoryIf(Has.Postgres | Has.Azurite)]
    [InlineData("--data")]
    [InlineData("--store")]
    public async Task A_store_moves_in_outlasts_a_killed_silo_and_grows_and_its_old_receipts_verify(string option)
    {
        var azurite = await SharedAzurite.NewTablesAsync();
        await using var postgres = await PostgresServer.CreateAsync();
        var (url, old) = (postgres.NewUrl(), option == "--data" ? _scratch.Data : azurite.ConnectionString);
        var paid = await FillAsync(option == "--data" ? [] : [option, old]);
        await using var move = new Runbook("Move a store in", Page)
        {
            Places = { ["--data"] = option, ["./data"] = old, ["./backup"] = _scratch["backup"], ["signing.key"] = Key, ["\"$A\""] = url },
        };
        await move.TypeAsync();
        await move.TypeAsync();

        paid += await PayOnThreeSilosAsync(azurite.ConnectionString, url);

        await using var server = await ServerProcess.StartAsync(_scratch["cache"], "--store", url, "--key", Key);
        await using var growth = new Runbook("Grow to three servers", Page)
        {
            Places = { ["\"$A\""] = url, ["\"$B\""] = postgres.NewUrl(), ["\"$C\""] = postgres.NewUrl() },
            Environment = { ["SYNOD_SERVER"] = server.Url },
        };
        await growth.TypeAsync();
        await growth.EndAsync("3 of 3");

        // Each silo may have been killed between a payment and its line.
        var till = await OkAsync($"account show till --ledger bank --json --server {server.Url}");
        Assert.InRange(int.Parse(till.Json.GetProperty("balance").GetString()!, CultureInfo.InvariantCulture), paid, paid + 3);
        using var http = new HttpClient();
        var key = _scratch.Write("bank.vkey", await http.GetStringAsync(server.Url + "/v1/ledgers/bank/key"));
        await OkAsync($"receipt verify {_scratch["receipt"]} --key {key}");
        await OkAsync($"audit --store {url}");
    }

    private static async Task<CliRun> OkAsync(string line)
    {
        var run = await CliRun.Of(line);
        Assert.True(run.Code == ExitCode.Ok, $"{line}: {run}");
        return run;
    }

    private static int PaidBy(ServerProcess silo) => silo.Output.Split("Paid.").Length - 1;

    private static Task GoOnAsync(params ServerProcess[] silos) => Task.WhenAll(silos.Select(async silo =>
    {
        var before = PaidBy(silo);
        await Eventually.TrueAsync(() => silo.HasEnded || PaidBy(silo) >= before + 20);
        Assert.False(silo.HasEnded, silo.Output);
    }));

    private async Task<int> FillAsync(string[] store)
    {
        await OkAsync($"signing-key create {Key}");
        await using var server = await ServerProcess.StartAsync(_scratch.Data, [.. store, "--key", Key]);
        await using var payers = await Payers.StartAsync(server.Url);
        await payers.GoOnAsync();
        await payers.StopAsync();
        await OkAsync($"receipt get p0-1 --ledger bank -o {_scratch["receipt"]} --server {server.Url}");
        Assert.Equal(0, await server.StopAsync());
        return payers.Paid;
    }

    private async Task<int> PayOnThreeSilosAsync(string clustering, string url)
    {
        var program = packages["app/bin/Debug/net10.0/app.dll"];
        if (!File.Exists(program))
        {
            Directory.CreateDirectory(packages["app"]);
            await File.WriteAllTextAsync(packages["app/app.csproj"], Project);
            await File.WriteAllTextAsync(packages["app/Program.cs"], Source);
            await packages.RunAsync("dotnet", "build", "app");
        }

        // The first silo is alone at first, so it leads the ledger.
        await using var first = Start();
        await GoOnAsync(first);
        await using var second = Start();
        await using var third = Start();
        await GoOnAsync(first, second, third);
        await first.KillAsync();
        await GoOnAsync(second, third);
        await Task.WhenAll(second.KillAsync(), third.KillAsync());
        return PaidBy(first) + PaidBy(second) + PaidBy(third);

        ServerProcess Start()
        {
            var start = ServerProcess.Program(program, [Ports.Free(), clustering, url, Key]);
            start.Environment["TMPDIR"] = _scratch.Root;
            return ServerProcess.Start(start);
        }
    }
}
