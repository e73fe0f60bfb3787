using System.Security.Cryptography;

namespace Synod.Storage.Tables;

/// <summary>The row, in a store's primary account, with the random secret from which the keys of an index in blobs are derived.</summary>
internal static class IndexSecretRow
{
    private const string PartitionKey = "index";
    private const string RowKey = "secret";
    private const string Secret = "Secret";

    public static byte[] NewSecret() => RandomNumberGenerator.GetBytes(32);

    public static async Task<byte[]> ReadOrCreateAsync(IStoreTable table, CancellationToken cancellationToken)
    {
        TableRow? row;
        while ((row = await table.GetAsync(PartitionKey, RowKey, cancellationToken)) is null)
        {
            // If several processes insert at once, only one succeeds, and all of them read that secret in the next iteration.
            await table.WriteAsync(new TableRow(PartitionKey, RowKey) { [Secret] = NewSecret() }, version: null, cancellationToken);
        }

        if (row[Secret] is not byte[] secret)
        {
            throw new CorruptRecordException(
                $"The store {table.Where} is damaged at the row {PartitionKey}/{RowKey}. Delete it, and the index is rebuilt.");
        }

        return secret;
    }
}
