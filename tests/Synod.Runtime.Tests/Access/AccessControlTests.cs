using Synod.Storage.Memory;

namespace Synod.Runtime.Tests;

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
