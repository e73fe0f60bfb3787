using System.Formats.Asn1;
using System.Numerics;
using System.Security.Cryptography;
using Azure.Core;
using Azure.Security.KeyVault.Keys;
using Azure.Security.KeyVault.Keys.Cryptography;

namespace Synod.Storage.AzureTables;

/// <summary>Signing keys in Azure Key Vault, which sign without leaving it.</summary>
public static class KeyVaultKeys
{
    private static readonly TimeSpan TryTimeout = TimeSpan.FromSeconds(4);

    /// <summary>Returns the signer for a key; nothing is sent yet.</summary>
    /// <param name="key">The address of a version of the key: <c>https://VAULT.vault.azure.net/keys/NAME/VERSION</c>.</param>
    public static RemoteSigning Connect(Uri key) =>
        With(new CryptographyClient(key, TableServices.Credential.Value, Limited(new CryptographyClientOptions())));

    /// <summary>The newest version of a key, or the one that is named: its address and its public half.</summary>
    /// <exception cref="KeyFileException">It cannot be read, or is not an ECDSA key on P-256.</exception>
    public static Task<(Uri Place, ReadOnlyMemory<byte> PublicKey)> ReadAsync(Uri key, CancellationToken cancellationToken) =>
        KeyVaultKeyIdentifier.TryCreate(key, out var id)
            ? ReadAsync(new KeyClient(id.VaultUri, TableServices.Credential.Value, Limited(new KeyClientOptions())), id, cancellationToken)
            : throw new KeyFileException(
                $"'{key}' is not the address of a Key Vault key, such as https://VAULT.vault.azure.net/keys/NAME.");

    internal static RemoteSigning With(CryptographyClient client) => async (message, cancellationToken) =>
    {
        try
        {
            var signed = await client.SignAsync(SignatureAlgorithm.ES256, SHA256.HashData(message.Span), cancellationToken);
            return ToDer(signed.Signature);
        }
        catch (Exception error) when (TableErrors.IsOfService(error) && !cancellationToken.IsCancellationRequested)
        {
            throw new StoreException($"The key vault cannot sign now: {ReasonOf(error)}", error);
        }
    };

    internal static async Task<(Uri Place, ReadOnlyMemory<byte> PublicKey)> ReadAsync(
        KeyClient client, KeyVaultKeyIdentifier id, CancellationToken cancellationToken)
    {
        try
        {
            var key = (await client.GetKeyAsync(id.Name, id.Version, cancellationToken)).Value;
            if (key.Key.CurveName != KeyCurveName.P256)
            {
                throw new KeyFileException($"The key '{key.Id}' cannot sign checkpoints: they are signed with ECDSA P-256.");
            }

            using var ecdsa = key.Key.ToECDsa();
            return (key.Id, ecdsa.ExportSubjectPublicKeyInfo());
        }
        catch (Exception error) when (TableErrors.IsOfService(error) && !cancellationToken.IsCancellationRequested)
        {
            throw new KeyFileException($"The key '{id.SourceId}' cannot be read: {ReasonOf(error)}", error);
        }
    }

    // Few retries: a shard retries by itself, and makes no blocks meanwhile.
    private static T Limited<T>(T options)
        where T : ClientOptions
    {
        options.Retry.MaxRetries = 2;
        options.Retry.NetworkTimeout = TryTimeout;
        options.Diagnostics.IsTelemetryEnabled = false;
        return options;
    }

    // The service gives r and s as 32 bytes each (IEEE P1363).
    private static byte[] ToDer(byte[] signature)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(new BigInteger(signature.AsSpan(0, signature.Length / 2), isUnsigned: true, isBigEndian: true));
            writer.WriteInteger(new BigInteger(signature.AsSpan(signature.Length / 2), isUnsigned: true, isBigEndian: true));
        }

        return writer.Encode();
    }

    // After its retries, the SDK throws the failures of all tries together.
    private static string ReasonOf(Exception error) => error switch
    {
        AggregateException { InnerExceptions: [.., var last] } => ReasonOf(last),
        OperationCanceledException => "The vault does not answer in time.",
        _ => error.Message.Split('\n')[0].TrimEnd(),
    };
}
