using System.Diagnostics;
using Amazon.Runtime;
using Amazon.S3;
using Azure.Storage.Blobs;
using Synod.Azurite;

namespace Synod.Cli.Tests;

/// <summary>A folder, or a bucket of SeaweedFS or Azurite on loopback. All clients get an explicit endpoint and credentials.</summary>
internal sealed class ObjectStoreServer : IAsyncDisposable
{
    public const string Secret = "c2VjcmV0LW9mLXRlc3Rz";

    private readonly Scratch _files = new();
    private readonly string _port = Ports.Free();
    private readonly string _kind;
    private ServerProcess? _process;

    private ObjectStoreServer(string kind) => _kind = kind;

    /// <summary>The place and its options on a command line.</summary>
    public string Arguments => _kind switch
    {
        "folder" => _files["backup"],
        "azure" => "azure://books/a/b",
        _ => $"s3://books/a/b --s3-endpoint {Url}",
    };

    private string Url => $"http://127.0.0.1:{_port}";

    public static async Task<ObjectStoreServer> StartAsync(string kind)
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        var server = new ObjectStoreServer(kind);
        try
        {
            await (kind == "folder" ? Task.CompletedTask : kind == "azure" ? server.StartAzuriteAsync() : server.StartSeaweedAsync());
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public Dictionary<string, string> Variables(string secret = Secret) => new()
    {
        ["AWS_ACCESS_KEY_ID"] = "tests",
        ["AWS_SECRET_ACCESS_KEY"] = secret,
        ["SYNOD_BLOBS"] = $"DefaultEndpointsProtocol=http;AccountName=tests;AccountKey={secret};BlobEndpoint={Url}/tests",
    };

    public Task<CliRun> RunAsync(string line, string secret = Secret) => CliRun.Of(CliRun.Split(line), environment: Variables(secret));

    /// <summary>Starts a program with the credentials.</summary>
    public ServerProcess Start(ProcessStartInfo start)
    {
        foreach (var (name, value) in Variables())
        {
            start.Environment[name] = value;
        }

        start.Environment.Remove("AWS_SESSION_TOKEN");
        return ServerProcess.Start(start);
    }

    public IObjectStore Open() => _kind switch
    {
        "folder" => new FolderObjectStore(Arguments, default),
        "azure" => new BlobObjectStore(BucketAddress.Parse(Arguments), Variables()["SYNOD_BLOBS"], default),
        _ => new S3ObjectStore(
            BucketAddress.Parse("s3://books/a/b"), new(new Uri(Url), null, name => Variables().GetValueOrDefault(name)), default),
    };

    /// <summary>True if an object has a text. There must be no old versions, which could hide it.</summary>
    public bool Holds(byte[] text)
    {
        using var place = Open();
        Assert.All(place.List("chains/"), one => Assert.True(one.IsCurrent, one.Name));
        return place.List("").Any(one => place.Read(one.Name)?.Bytes.AsSpan().IndexOf(text) >= 0);
    }

    public async Task StopAsync()
    {
        if (_process is { } process)
        {
            _process = null;
            await process.DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _files.Dispose();
    }

    private async Task StartAzuriteAsync()
    {
        _process = Start(new ProcessStartInfo(
            Path.Combine(Path.GetDirectoryName(AzuritePackage.ProgramPath)!, "azurite-blob"),
            $"--silent --disableTelemetry --inMemoryPersistence --blobHost 127.0.0.1 --blobPort {_port}")
        {
            Environment = { ["AZURITE_ACCOUNTS"] = "tests:" + Secret },
            WorkingDirectory = Directory.CreateDirectory(_files["server"]).FullName,
        });
        await Eventually.TrueAsync(() => IsRunning() && _process.Output.Contains("successfully listens", StringComparison.Ordinal));
        var options = new BlobClientOptions(BlobClientOptions.ServiceVersion.V2024_08_04);
        await new BlobContainerClient(Variables()["SYNOD_BLOBS"], "books", options).CreateAsync();
    }

    private async Task StartSeaweedAsync()
    {
        string[] parts = ["master", "volume", "filer"];
        var ports = string.Join(' ', parts.Select(part => $"-{part}.port={Ports.Free()} -{part}.port.grpc={Ports.Free()}"));
        _process = Start(new ProcessStartInfo(
            "weed",
            $"server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=16 -volume.max=32 {ports} "
            + $"-s3 -s3.port={_port} -s3.port.grpc={Ports.Free()} -s3.port.iceberg=0 -s3.localSocket=s3.sock -filer.localSocket=f.sock")
        {
            WorkingDirectory = Directory.CreateDirectory(_files["server"]).FullName,
        });
        using var client = new AmazonS3Client(
            "tests", Secret,
            new AmazonS3Config { ServiceURL = Url, ForcePathStyle = true, AuthenticationRegion = "us-east-1", MaxErrorRetry = 0 });
        await Eventually.TrueAsync(async () => IsRunning()
            && await Record.ExceptionAsync(() => client.ListBucketsAsync()) is not (HttpRequestException or AmazonServiceException));
        await client.PutBucketAsync("books");
        if (_kind == "s3-versioned")
        {
            await client.PutBucketVersioningAsync(new() { BucketName = "books", VersioningConfig = new() { Status = "Enabled" } });
        }
    }

    private bool IsRunning() => _process!.HasEnded ? throw new InvalidOperationException(_process.Output) : true;
}
