using System.Globalization;

namespace Synod.Cli.Tests;

/// <summary>Backups to real servers.</summary>
public sealed class ObjectStoreTests : IDisposable
{
    private const string OpenAda = "account open ada --asset EUR/2 --metadata name=Lovelace";

    private static readonly byte[] Name = [.. "Lovelace"u8];

    private readonly Scratch _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("gs://books")]
    [InlineData("s3://Books")]
    [InlineData("s3://127.0.0.1/b")]
    [InlineData("s3://id:hunter2@books")]
    [InlineData("s3://books/../x")]
    [InlineData("azure://my.books")]
    [InlineData("azure://books/x?sig=hunter2")]
    public void A_wrong_address_is_refused_and_not_quoted(string text) =>
        Assert.DoesNotContain("hunter2", Assert.Throws<CliException>(() => BucketAddress.Parse(text)).Message, StringComparison.Ordinal);

    [TheoryIf(Has.Azurite | Has.SeaweedFs)]
    [Trait("Tier", "Long")]
    [InlineData("folder")]
    [InlineData("s3-versioned")]
    [InlineData("azure")]
    public async Task A_place_takes_backups_and_erasures_and_gives_the_store_back(string kind)
    {
        await using var place = await ObjectStoreServer.StartAsync(kind);
        await using var server = await RunningServer.StartAsync(_files["data"]);
        await server.OpenBankAsync();
        await File.WriteAllTextAsync(_files["pass"], "passphrase");
        var backUp = $"backup --data {server.Data} -o {place.Arguments} --key-kept-elsewhere";
        await OkAsync(server.RunAsync(OpenAda));
        await OkAsync(place.RunAsync($"{backUp} --with-key {_files["pass"]}"));
        Assert.True(place.Holds(Name));
        await OkAsync(server.RunAsync("erase account ada"));
        await OkAsync(place.RunAsync(backUp));
        Assert.False(place.Holds(Name));

        await OkAsync(place.RunAsync($"backup verify {place.Arguments}"));
        await OkAsync(
            place.RunAsync($"restore {place.Arguments} --data {_files["new"]} --replace --nothing-lost --with-key {_files["pass"]}"));
        await OkAsync(place.RunAsync($"mend --data {_files["new"]} --from {place.Arguments}"));
        await CliRun.AssertAuditAsync(_files["new"]);

        using var objects = place.Open();
        var tag = objects.Write("race", [], null);
        var writes = await Task.WhenAll(Enumerable.Range(0, 4).Select(i => Task.Run(() => objects.Write("race", [(byte)i], tag))));
        Assert.Equal(Assert.Single(writes, one => one is not null), objects.Read("race")?.Tag);
        if (kind != "folder")
        {
            await FailsAsync(place.RunAsync(backUp, secret: "AAAA" + ObjectStoreServer.Secret), "denies access");
            await FailsAsync(place.RunAsync(backUp.Replace("//books", "//gone", StringComparison.Ordinal)), "does not exist");
            await place.StopAsync();
            await FailsAsync(place.RunAsync(backUp), "cannot be reached");
        }
    }

    [TheoryIf(Has.Azurite | Has.SeaweedFs)]
    [Trait("Tier", "Long")]
    [InlineData("folder")]
    [InlineData("s3")]
    [InlineData("azure")]
    public async Task A_continuous_backup_outlasts_kills_and_a_rival(string kind)
    {
        await using var place = await ObjectStoreServer.StartAsync(kind);
        await using var server = await RunningServer.StartAsync(_files["data"]);
        await using var payers = await Payers.StartAsync(server.Url, shards: 4, clients: 1);
        using var objects = place.Open();
        var (backUp, random) = ($"backup --data {server.Data} -o {place.Arguments} --key-kept-elsewhere", new Random(1));
        var paid = new List<(int Count, DateTimeOffset By)>();
        await OkAsync(server.RunAsync(OpenAda));
        await payers.GoOnAsync();
        NotePaid();
        await OkAsync(place.RunAsync(backUp));
        Assert.True(place.Holds(Name));
        await using (var rival = Start())
        {
            var kills = Effort.Of(4, 20);
            for (var kill = 0; kill < kills; kill++)
            {
                await (kill == kills / 2 ? OkAsync(server.RunAsync("erase account ada")) : Task.CompletedTask);

                // A run is killed after a random number of uploads, or when it has reported its end.
                var (before, uploads) = (objects.List("chains/"), random.Next(1, 7));
                await using var run = Start();
                await Eventually.ReadAsync(
                    () =>
                    {
                        NotePaid();
                        var uploaded = objects.List("chains/").Except(before).Count();
                        return Task.FromResult(new { uploaded, payers.Paid, run.HasEnded, run.Output, Rival = rival.Output });
                    },
                    seen => seen.Output.Length > 0 || seen.uploaded >= uploads);
                Assert.False(run.HasEnded || rival.HasEnded, run.Output + rival.Output);
                await run.KillAsync();
            }

            await Eventually.TrueAsync(() => rival.Output.Split(["blocks copied", "will be retried"], StringSplitOptions.None).Length > 2);
            await rival.KillAsync();
        }

        await payers.StopAsync();
        var began = Manifest.Read(objects)!.Value.Manifest.Completed;
        await OkAsync(place.RunAsync($"restore {place.Arguments} --data {_files["new"]}"));
        await CliRun.AssertAuditAsync(_files["new"]);
        await using var copy = await RunningServer.StartCopyAsync(_files["new"]);
        var till = (await copy.RunAsync("account show till --json")).Json.GetProperty("balance").GetString()!;
        Assert.InRange(int.Parse(till, CultureInfo.InvariantCulture), paid.Last(one => one.By <= began).Count, payers.Paid);
        await OkAsync(place.RunAsync(backUp));
        Assert.False(place.Holds(Name));

        void NotePaid() => paid.Add((payers.Paid, TimeProvider.System.GetUtcNow()));

        ServerProcess Start() => place.Start(ServerProcess.Program("synod.dll", CliRun.Split(backUp + " --every 10s")));
    }

    private static async Task OkAsync(Task<CliRun> running)
    {
        var run = await running;
        Assert.True(run.Code == ExitCode.Ok, run.ToString());
    }

    private static async Task FailsAsync(Task<CliRun> running, string words)
    {
        var run = await running;
        Assert.True(run.Code == ExitCode.Unavailable && run.Error.Contains(words, StringComparison.Ordinal), run.ToString());
        Assert.DoesNotContain(ObjectStoreServer.Secret, Assert.Single(run.Error.Trim().Split('\n')), StringComparison.Ordinal);
    }
}
