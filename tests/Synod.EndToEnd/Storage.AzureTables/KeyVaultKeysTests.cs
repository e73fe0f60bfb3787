using System.Security.Cryptography;
using System.Text;
using Azure;
using Azure.Security.KeyVault.Keys;
using Azure.Security.KeyVault.Keys.Cryptography;
using Synod.Engine.Ports;
using Synod.Hosting;
using Synod.Proofs;

namespace Synod.Storage.AzureTables.Tests;

/// <summary>Fakes in place of the clients of a key vault: nothing is sent.</summary>
public sealed class KeyVaultKeysTests : IDisposable
{
    private static readonly Uri Place = new("https://vault.example/keys/signing/0123");
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("synod-vault-");
    private readonly ECDsa _inVault = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    private string Key => Path.Combine(_folder.FullName, "signing.key");

    public void Dispose()
    {
        _inVault.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_key_in_a_vault_signs_and_the_one_in_the_file_gives_the_other_secrets()
    {
        PemCheckpointSigner.Create(Key).Dispose();
        var editor = new SigningKeyEditor(Key);
        var (place, publicKey) = await KeyVaultKeys.ReadAsync(new FakeKeys(_inVault), new KeyVaultKeyIdentifier(Place), default);
        editor.Use(editor.Add(publicKey, place));
        using var signer = PemCheckpointSigner.Load(Key, key => KeyVaultKeys.With(new FakeSigner(_inVault) { IsOf = key }));

        Assert.Equal(_inVault.ExportSubjectPublicKeyInfo(), signer.PublicKey.ToArray());
        var text = "a text\n";
        for (var i = 0; i < 20; i++)
        {
            var signature = await signer.SignAsync(Encoding.UTF8.GetBytes(text), default);
            var key = VerifierKey.For("origin", signer.PublicKey);
            Assert.True(SignedNote.Compose(text, key, signature).Verify([key]));
        }

        Assert.Equal([signer.SecretFor("silos")], signer.Keys.SecretsFor("silos"));
        Assert.DoesNotContain(
            "BEGIN PRIVATE KEY", (await File.ReadAllTextAsync(Key)).Split(place.AbsoluteUri)[1].Split("-----END")[0],
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_vault_that_does_not_answer_is_asked_again_later()
    {
        var sign = KeyVaultKeys.With(new FakeSigner(_inVault) { Failure = new RequestFailedException(429, "Too many requests.\nmore") });
        var error = await Assert.ThrowsAsync<StoreException>(() => sign(new byte[1], default).AsTask());
        Assert.EndsWith("Too many requests.", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_vault_whose_tries_all_time_out_is_asked_again_later()
    {
        var failure = new AggregateException("Retry failed after 2 tries.", new TaskCanceledException(), new TaskCanceledException());
        var sign = KeyVaultKeys.With(new FakeSigner(_inVault) { Failure = failure });

        var error = await Assert.ThrowsAsync<StoreException>(() => sign(new byte[1], default).AsTask());

        Assert.EndsWith("does not answer in time.", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_that_cannot_sign_is_refused_with_the_reason()
    {
        using var p384 = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var wrong = await Assert.ThrowsAsync<KeyFileException>(
            () => KeyVaultKeys.ReadAsync(new FakeKeys(p384), new KeyVaultKeyIdentifier(Place), default));
        Assert.Contains("ECDSA P-256", wrong.Message, StringComparison.Ordinal);
        wrong = await Assert.ThrowsAsync<KeyFileException>(() => KeyVaultKeys.ReadAsync(new Uri("https://vault.example/"), default));
        Assert.Contains("not the address of a Key Vault key", wrong.Message, StringComparison.Ordinal);

        // A server on a data directory does not use the vault.
        PemCheckpointSigner.Create(Key).Dispose();
        new SigningKeyEditor(Key).Add(_inVault.ExportSubjectPublicKeyInfo(), Place);
        wrong = Assert.Throws<KeyFileException>(() => PemCheckpointSigner.Load(Key));
        Assert.Contains("refers to an external key", wrong.Message, StringComparison.Ordinal);
    }

    private sealed class FakeSigner(ECDsa key) : CryptographyClient
    {
        public Uri IsOf { get; init; } = Place;

        public Exception? Failure { get; init; }

        public override Task<SignResult> SignAsync(
            SignatureAlgorithm algorithm, byte[] digest, CancellationToken cancellationToken = default)
        {
            Assert.Equal((SignatureAlgorithm.ES256, Place), (algorithm, IsOf));
            return Failure is null
                ? Task.FromResult(CryptographyModelFactory.SignResult(Place.AbsoluteUri, key.SignHash(digest), algorithm))
                : Task.FromException<SignResult>(Failure);
        }
    }

    private sealed class FakeKeys(ECDsa key) : KeyClient
    {
        public override Task<Response<KeyVaultKey>> GetKeyAsync(
            string name, string? version = null, CancellationToken cancellationToken = default) => Task.FromResult(Response.FromValue(
                KeyModelFactory.KeyVaultKey(KeyModelFactory.KeyProperties(Place), new JsonWebKey(key)), null!));
    }
}
