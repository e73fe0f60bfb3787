using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Azure;
using Azure.Data.Tables;
using Azure.Storage.Blobs;
using Synod.Index;
using Synod.Runtime;
using Synod.Storage.AzureTables;
using Synod.Storage.Tables;

namespace Synod.Scenarios.Year;

/// <summary>Searches the stored bytes of a deployment for e-mail addresses. Each search returns the addresses that it has found.</summary>
internal sealed class Copies(Deployment deployment)
{
    private TableServiceClient Tables => new(deployment.Tables.Direct);

    private BlobContainerClient Container => new(deployment.Blobs.Direct, "synod-index");

    public string[] InBackup(string[] emails) => InFolder(deployment.BackupFolder, emails);

    public string[] InReplica(string[] emails) => InFolder(deployment.ReplicaFolder, emails);

    public async Task<string[]> InVotesAsync(string[] emails)
    {
        var rows = await Tables.GetTableClient(AzureBackend.VotesTable).QueryAsync<TableEntity>().ToListAsync();
        return Find(emails, Encoding.UTF8.GetBytes, [.. rows.Select(row =>
            Enumerable.Range(0, 15).SelectMany(part => row.GetBinary($"Data{part:#}") ?? []).ToArray())]);
    }

    /// <summary>Decrypts all blobs of the current timeline, and searches them for each address and the hash of its search term.</summary>
    public async Task<string[]> InBlobsAsync(string[] emails)
    {
        var store = await SharedTables.ReadAsync(new AzureBackend(), [deployment.Tables.Direct], null, default);
        var secret = (await Tables.GetTableClient("SynodStore").GetEntityAsync<TableEntity>("index", "secret")).Value.GetBinary("Secret");
        var history = Encoding.UTF8.GetBytes($"{Tables.AccountName}\n{store.Origin}");
        var seals = new BlobSeals(new BlobIndexOptions(store.StoreId, HMACSHA256.HashData(secret, history)));
        var blobs = (await Eventually.ReadAsync(() => TryOpenAllAsync(seals), all => all is not null))!;
        return [.. Find(emails, HashOf, blobs).Union(Find(emails, Encoding.UTF8.GetBytes, blobs))];

        byte[] HashOf(string email) =>
            BitConverter.GetBytes(new TermRecords(seals.HashKey).KeyOf(SearchTerm.Of(KeyValuePair.Create("email", email)), part: 0).High);
    }

    /// <summary>The name and the version of every blob.</summary>
    public async Task<HashSet<string>> ListBlobsAsync() =>
        await Container.GetBlobsAsync().Select(blob => $"{blob.Name} {blob.Properties.ETag}").ToHashSetAsync();

    private static string[] Find(string[] emails, Func<string, byte[]> bytesOf, byte[][] files) =>
        [.. emails.Where(email => bytesOf(email) is var bytes && files.Any(file => file.AsSpan().IndexOf(bytes) >= 0))];

    private static string[] InFolder(string folder, string[] emails) =>
        Find(emails, Encoding.UTF8.GetBytes, [.. Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Select(Read)]);

    private static byte[] Read(string path)
    {
        try
        {
            // Lock files are empty, and cannot be opened while their process runs.
            var bytes = new FileInfo(path).Length == 0 ? [] : LiveFile.Read(path);
            if (bytes is not [0x1f, 0x8b, 8, ..])
            {
                return bytes;
            }

            using var unpacked = new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress);
            return BinaryData.FromStream(unpacked).ToArray();
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return [];
        }
    }

    /// <returns>Null if a merge has replaced a listed blob, whose records are then in one that is not listed.</returns>
    private async Task<byte[][]?> TryOpenAllAsync(BlobSeals seals)
    {
        var names = await Container.GetBlobsAsync().Select(blob => blob.Name).ToListAsync();
        try
        {
            return await Task.WhenAll(names.Where(name => name.StartsWith(seals.Root, StringComparison.Ordinal)).Select(async name =>
            {
                var pages = seals.Open(name, 0, (await Container.GetBlobClient(name).DownloadContentAsync()).Value.Content);
                Assert.NotNull(pages);
                return pages.SelectMany(page => page).ToArray();
            }));
        }
        catch (RequestFailedException e) when (e.Status == 404)
        {
            return null;
        }
    }
}
