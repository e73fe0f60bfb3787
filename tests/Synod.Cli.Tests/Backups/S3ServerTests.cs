using Amazon.S3;
using Amazon.S3.Model;
using Microsoft.AspNetCore.Http;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>Backups to servers that differ from Amazon S3.</summary>
public sealed class S3ServerTests : BackedUpBank
{
    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData(S3Habit.NoVersions)]
    [InlineData(S3Habit.BareTags)]
    [InlineData(S3Habit.ObjectLock)]
    public async Task The_server_takes_backups_and_erasures(S3Habit habit)
    {
        await using var bucket = await MockS3.StartAsync(habit);
        var place = $"s3://books/eu --s3-endpoint {bucket.Url} --s3-addressing path";
        Expect(await MockS3.RunAsync($"backup --data {Data} -o {place} --key-kept-elsewhere"));
        Assert.Contains(bucket.Objects.Values, HasSecret);

        await DoAsync("erase account a0");
        Expect(await MockS3.RunAsync($"backup --data {Data} -o {place} --key-kept-elsewhere"));

        Assert.DoesNotContain(bucket.Objects.Values, HasSecret);
        Expect(await MockS3.RunAsync($"backup verify {place}"));

        static bool HasSecret(byte[] bytes) => bytes.AsSpan().IndexOf(Secret) >= 0;
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_server_that_lacks_something_is_refused_by_name_before_the_first_upload_which_ends_a_continuous_backup()
    {
        (S3Habit, string)[] refused =
        [
            (S3Habit.NoConditions, "has no conditional writes"),
            (S3Habit.NoTagMatches, "rejects valid conditional writes"),
            (S3Habit.BareTagsAlwaysMatch, "ignores conditional writes"),
            (S3Habit.EmptyLists, "does not list its objects"),
            (S3Habit.ListsWithoutMarker, "truncates its list of objects"),
            (S3Habit.HostOnly, "add --s3-addressing host"),
        ];
        foreach (var (habit, words) in refused)
        {
            await using var bucket = await MockS3.StartAsync(habit);

            var run = await MockS3.RunAsync($"backup --data {Data} -o s3://books --s3-endpoint {bucket.Url} --every 1h");

            Expect(run, ExitCode.Refused, words);
            Assert.All(bucket.Objects.Keys, name => Assert.Equal("synod-0.blocks", name));
        }
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task Requests_are_signed_for_the_region_of_the_profile_until_the_server_refuses_it()
    {
        await using var bucket = await MockS3.StartAsync(S3Habit.OneRegion);
        await File.WriteAllTextAsync(Files["config"], "[profile books]\nregion = north-2\n");
        var start = ServerProcess.Program(
            "synod.dll", ["backup", "--data", Data, "-o", "s3://books", "--key-kept-elsewhere", "--s3-endpoint", bucket.Url]);
        start.Environment.Remove("AWS_REGION");
        (start.Environment["AWS_ACCESS_KEY_ID"], start.Environment["AWS_SECRET_ACCESS_KEY"]) = ("tests", "tests");
        (start.Environment["AWS_CONFIG_FILE"], start.Environment["AWS_PROFILE"]) = (Files["config"], "books");
        start.Environment["AWS_SHARED_CREDENTIALS_FILE"] = Files["credentials"];

        await using var backup = ServerProcess.Start(start);

        Assert.True(await backup.EndAsync() == 0, backup.Output);
        Assert.Equal(["north-2", "us-east-1"], bucket.Regions.Distinct());
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_profile_of_single_sign_on_gets_its_credentials()
    {
        await using var bucket = await MockS3.StartAsync(S3Habit.NoVersions);
        var roleCredentials = new { accessKeyId = "id", secretAccessKey = "secret", sessionToken = "token", expiration = 4070908800000 };
        bucket.Intercept = context =>
            Task.FromResult(context.Request.Path == "/federation/credentials" ? Results.Json(new { roleCredentials }) : null);
        Directory.CreateDirectory(Files[".aws/sso/cache"]);
        Files.Write(
            ".aws/config",
            "[profile books]\nsso_session = acme\nsso_account_id = 111122223333\nsso_role_name = Backup\n"
            + "[sso-session acme]\nsso_start_url = https://acme.example/start\nsso_region = us-east-1\n");

        // The file's name is the SHA-1 of the session's name.
        Files.Write(
            ".aws/sso/cache/293abb6b76d7791c0732cc517d38c4b5c734b87f.json",
            """{"startUrl":"https://acme.example/start","region":"us-east-1","accessToken":"token","expiresAt":"2099-01-01T00:00:00Z"}""");
        var start = ServerProcess.Program(
            "synod.dll", ["backup", "--data", Data, "-o", "s3://books", "--key-kept-elsewhere", "--s3-endpoint", bucket.Url]);
        start.Environment.Keys.Where(name => name.StartsWith("AWS_", StringComparison.Ordinal)).ToList()
            .ForEach(name => start.Environment.Remove(name));
        start.Environment["HOME"] = Files.Root;
        start.Environment["AWS_PROFILE"] = "books";
        start.Environment["AWS_ENDPOINT_URL"] = bucket.Url;
        start.Environment["AWS_EC2_METADATA_DISABLED"] = "true";

        await using var backup = ServerProcess.Start(start);

        Assert.True(await backup.EndAsync() == 0, backup.Output);
        Assert.Contains(Manifest.Name, bucket.Objects.Keys);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_emptied_bucket_is_refused_only_while_it_keeps_old_versions(bool keepsVersion)
    {
        await using var bucket = await MockS3.StartAsync(S3Habit.ObjectLock);
        var key = $"<Key>{new ObjectName(ShardKey.Directory, 1, 1, 9, ObjectName.Blocks).Draw()}</Key>";
        var version = keepsVersion ? $"<Version>{key}<VersionId>1</VersionId><IsLatest>false</IsLatest></Version>" : "";
        var listing = Results.Text(
            $"<ListVersionsResult><DeleteMarker>{key}<VersionId>2</VersionId><IsLatest>true</IsLatest></DeleteMarker>{version}"
            + "</ListVersionsResult>",
            "application/xml");
        bucket.Intercept = context => Task.FromResult(context.Request.Query["prefix"] == ObjectName.Prefix ? listing : null);

        var run = await MockS3.RunAsync($"backup --data {Data} -o s3://books --key-kept-elsewhere --s3-endpoint {bucket.Url}");

        Expect(run, keepsVersion ? ExitCode.VerificationFailed : ExitCode.Ok, keepsVersion ? "keeps its old versions" : "");
    }

    [Fact]
    public async Task The_addressing_says_where_a_request_names_the_bucket()
    {
        Assert.StartsWith("http://localhost:1/books/x?", await UrlOfAsync(null), StringComparison.Ordinal);
        Assert.StartsWith("http://localhost:1/books/x?", await UrlOfAsync(S3Addressing.Path), StringComparison.Ordinal);
        Assert.StartsWith("http://books.localhost:1/x?", await UrlOfAsync(S3Addressing.Host), StringComparison.Ordinal);

        var verify = "backup verify s3://books --s3-endpoint http://127.0.0.1:1 --s3-addressing";
        Expect(await MockS3.RunAsync($"{verify} host"), ExitCode.Usage, "not an IP address");
        Expect(await MockS3.RunAsync($"{verify} virtual"), ExitCode.Usage, "path or host");
        Expect(await MockS3.RunAsync($"backup verify {Data} --s3-addressing path"), ExitCode.Usage, "needs a backup at s3://");

        // Signing an address sends nothing.
        static async Task<string> UrlOfAsync(S3Addressing? addressing)
        {
            using var client = new S3Connection(new Uri("http://localhost:1"), addressing, MockS3.Variable).Connect();
            var expires = TimeProvider.System.GetUtcNow().UtcDateTime.AddHours(1);
            return await client.GetPreSignedURLAsync(
                new GetPreSignedUrlRequest { BucketName = "books", Key = "x", Protocol = Protocol.HTTP, Expires = expires });
        }
    }
}
