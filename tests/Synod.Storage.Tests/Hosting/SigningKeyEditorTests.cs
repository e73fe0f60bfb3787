using System.Text;
using Microsoft.Extensions.Time.Testing;
using Synod.Engine.Access;
using Synod.Engine.Ports;

namespace Synod.Hosting.Tests;

public sealed class SigningKeyEditorTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("synod-keys-");

    private string Key => Path.Combine(_folder.FullName, "signing.key");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_running_process_goes_over_to_the_new_key_and_keeps_the_old_one()
    {
        PemCheckpointSigner.Create(Key).Dispose();
        var (clock, editor) = (new FakeTimeProvider(), new SigningKeyEditor(Key));
        using var signer = PemCheckpointSigner.Load(Key, clock);
        var (old, secret) = (signer.PublicKey, signer.SecretFor("silos"));

        var next = editor.Add();
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(old.ToArray(), signer.PublicKey.ToArray());
        editor.Use(next);
        clock.Advance(TimeSpan.FromSeconds(1));

        Assert.NotEqual(old.ToArray(), signer.PublicKey.ToArray());
        Assert.NotNull(signer.Keys.Find(old)?.Signer);
        Assert.Equal([signer.SecretFor("silos"), secret], signer.Keys.SecretsFor("silos"));
        Assert.NotEmpty(await signer.SignAsync(Encoding.UTF8.GetBytes("text"), default));

        editor.Forget(editor.List()[1].Id);
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(signer.Keys.Find(old)!.Value.Signer);
        Assert.Equal([(true, true), (false, false)], editor.List().Select(key => (key.Signs, key.CanSign)));
    }

    [Fact]
    public void A_user_keeps_the_author_ids_of_keys_that_were_forgotten_in_turn()
    {
        var editor = new SigningKeyEditor(Key);
        editor.Create();
        var authors = Enumerable.Range(0, 2).Select(_ =>
        {
            using var old = PemCheckpointSigner.Load(Key);
            var author = AccessControl.AuthorOfUser(old, "ann");
            editor.Use(editor.Add());
            editor.Forget(old.Id);
            return author;
        }).ToArray();
        using var signer = PemCheckpointSigner.Load(Key);
        var access = new AccessControl(entropy: null, TimeProvider.System);

        access.KnowAuthorsBy(signer);

        Assert.Equal([AccessControl.AuthorOfUser(signer, "ann"), authors[1], authors[0]], access.AuthorsOfSubject("ann"));
    }

    [Fact]
    public void A_file_that_a_running_process_cannot_use_changes_nothing()
    {
        PemCheckpointSigner.Create(Key).Dispose();
        var clock = new FakeTimeProvider();
        using var signer = PemCheckpointSigner.Load(Key, clock);
        var old = signer.PublicKey.ToArray();
        foreach (var replace in (Action[])
            [() => File.WriteAllText(Key, "garbage"), () => File.Delete(Key), () => PemCheckpointSigner.Create(Key).Dispose()])
        {
            replace();
            clock.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal(old, signer.PublicKey.ToArray());
        }
    }

    [Fact]
    public void The_only_private_key_beside_a_key_in_a_vault_is_not_forgotten()
    {
        using var remote = PemCheckpointSigner.Create(Path.Combine(_folder.FullName, "remote.key"));
        var editor = new SigningKeyEditor(Key);
        editor.Create();
        var local = editor.List()[0].Id;
        editor.Use(editor.Add(remote.PublicKey, new Uri("https://vault.example/keys/synod")));

        Assert.Contains("only private key", Assert.Throws<KeyFileException>(() => editor.Forget(local)).Message, StringComparison.Ordinal);
        Assert.All(editor.List(), key => Assert.True(key.CanSign));
    }

    [Fact]
    public void Changes_that_would_leave_no_key_are_refused_in_words()
    {
        PemCheckpointSigner.Create(Key).Dispose();
        var editor = new SigningKeyEditor(Key);
        var first = editor.List()[0].Id;
        Refuse("is the current signing key", () => editor.Forget(first));
        Refuse("has no key 00000000", () => editor.Use("00000000"));
        Refuse("still exists", () => editor.ReplaceLost([]));
        editor.Use(editor.Add());
        editor.Forget(first);
        Refuse("only the public half", () => editor.Use(first));

        static void Refuse(string words, Action change) =>
            Assert.Contains(words, Assert.Throws<KeyFileException>(change).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_key_in_place_of_a_lost_one_knows_it()
    {
        using (var signer = PemCheckpointSigner.Create(Key))
        {
            File.Delete(Key);
            new SigningKeyEditor(Key).ReplaceLost([signer.PublicKey]);
            using var next = PemCheckpointSigner.Load(Key);
            Assert.True(next.Knows(signer.PublicKeyHash()));
            Assert.Equal(new SigningKey(signer.PublicKey, null).Signer, next.Keys.Find(signer.PublicKey)!.Value.Signer);
        }

        Assert.Null(SigningKeyFile.Warning(Key));
    }
}
