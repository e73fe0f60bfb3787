using Synod.Storage.Memory;

namespace Synod.Engine.Tests;

public class AccessControlTests
{
    [Fact]
    public async Task A_slow_refresh_does_not_bring_back_a_revoked_key()
    {
        var (access, store) = (new AccessControl(new SeededEntropy(1), Simulated.Time), new SlowStore());
        await access.OpenAsync(store, default);
        await access.CreateAsync("stays", [new Permission(Right.Administer, null, null)], default);
        await access.CreateAsync("goes", [new Permission(Right.Administer, null, null)], default);
        var answered = store.HoldNextAnswer();
        var refreshing = access.RefreshAsync(default);

        var revoking = access.RevokeAsync("goes", default);
        answered.SetResult();
        await refreshing;

        Assert.True(await revoking);
        Assert.Null(access.Keys!.Named("goes"));
    }

    [Fact]
    public void A_subject_has_one_author_id_for_each_signing_key_that_is_left()
    {
        using var old = new TestSigner();
        using var next = new TestSigner();
        var before = AccessControl.AuthorOfUser(old, "ann");
        var after = AccessControl.AuthorOfUser(next, "ann");
        var access = new AccessControl(entropy: null, Simulated.Time);
        Assert.Empty(access.AuthorsOfSubject("ann"));

        next.Keys = new SigningKeys(next, [new SigningKey(old.PublicKey, old)]);
        access.KnowAuthorsBy(next);
        Assert.Equal([after, before], access.AuthorsOfSubject("ann"));

        next.Keys = new SigningKeys(next, [new SigningKey(old.PublicKey, Signer: null)]);
        Assert.Equal([after], access.AuthorsOfSubject("ann"));
    }

    internal sealed class SlowStore : IAccessStore
    {
        private string? _text;
        private TaskCompletionSource? _next;

        public TimeSpan Patience => TimeSpan.FromSeconds(1);

        public TaskCompletionSource HoldNextAnswer() => _next = new TaskCompletionSource();

        public async ValueTask<string?> ReadAsync(CancellationToken cancellationToken)
        {
            var text = _text;
            await (Interlocked.Exchange(ref _next, null)?.Task ?? Task.CompletedTask);
            return text;
        }

        public ValueTask<bool> ReplaceAsync(string? read, string text, CancellationToken cancellationToken) =>
            new(Interlocked.CompareExchange(ref _text, text, read) == read);
    }
}
