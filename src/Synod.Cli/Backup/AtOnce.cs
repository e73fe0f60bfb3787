using Synod.Engine.Ports;

namespace Synod.Cli;

/// <summary>Overlaps work that waits for a store or a bucket. Requests to a bucket block, so each item has a thread of the pool.</summary>
internal static class AtOnce
{
    private const int MaxItems = 16;

    /// <summary>Returns the results in the order of the items.</summary>
    public static Task<TResult[]> RunAsync<T, TResult>(IReadOnlyList<T> items, Func<T, Task<TResult>> work, CancellationToken stop) =>
        Workers.RunAsync(items, MaxItems, item => Task.Run(() => work(item), stop), stop);

    /// <inheritdoc cref="RunAsync"/>
    public static TResult[] Run<T, TResult>(IReadOnlyList<T> items, Func<T, TResult> work) => items.Count <= 1
        ? [.. items.Select(work)]
        : RunAsync(items, item => Task.FromResult(work(item)), CancellationToken.None).GetAwaiter().GetResult();
}
