using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Synod.Engine.Ports;
using Synod.Index;
using Synod.Storage.Tables;

namespace Synod.Scenarios.Year;

/// <summary>Searches the stored bytes of a deployment for e-mail addresses. Each search returns the addresses that it has found.</summary>
internal sealed class Copies(Deployment deployment)
{
    private TableServer Tables => deployment.Tables.Server;

    public string[] InBackup(string[] emails) => InFolder(deployment.BackupFolder, emails);

    public string[] InReplica(string[] emails) => InFolder(deployment.ReplicaFolder, emails);

    public async Task<string[]> InVotesAsync(string[] emails) => Find(emails, Encoding.UTF8.GetBytes, await Tables.ReadVotesAsync());

    /// <summary>Decrypts all blobs of the current timeline, and searches them for each address and the hash of its search term.</summary>
    public async Task<string[]> InBlobsAsync(string[] emails)
    {
        var store = await SharedTables.ReadAsync(Tables.Backend, [deployment.Tables.Direct], null, default);
        var (secret, account) = await ((TableAcceptors)store.Sets).ReadIndexSecretAsync(default);
        var history = Encoding.UTF8.GetBytes($"{account}\n{store.Origin}");
        var seals = new BlobSeals(new BlobIndexOptions(store.StoreId, HMACSHA256.HashData(secret, history)));
        byte[][] blobs = [.. (await ReadBlobsAsync()).Where(one => one.Name.StartsWith(seals.Root, StringComparison.Ordinal)).Select(one =>
        {
            var pages = seals.Open(one.Name, 0, one.Blob!.Bytes.Span);
            Assert.NotNull(pages);
            return pages.SelectMany(page => page).ToArray();
        })];
        return [.. Find(emails, HashOf, blobs).Union(Find(emails, Encoding.UTF8.GetBytes, blobs))];

        byte[] HashOf(string email) =>
            BitConverter.GetBytes(new TermRecords(seals.HashKey).KeyOf(SearchTerm.Of(KeyValuePair.Create("email", email)), part: 0).High);
    }

    /// <summary>The name and the version of every blob.</summary>
    public async Task<HashSet<string>> ListBlobsAsync() => [.. (await ReadBlobsAsync()).Select(one => $"{one.Name} {one.Blob!.Version}")];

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
        catch (IOException) when (path.EndsWith(".new", StringComparison.Ordinal))
        {
            // Its writer locks it until it is renamed. One that a crash has left behind is not locked, and is read.
            return [];
        }
    }

    // If a merge has replaced a listed blob, its records are in one that is not listed.
    private Task<List<(string Name, StoredBlob? Blob)>> ReadBlobsAsync() =>
        Eventually.ReadAsync(() => deployment.Blobs.Server.ReadBlobsAsync(), all => all.TrueForAll(one => one.Blob is not null));
}
