using System.Runtime.CompilerServices;

namespace Synod.Runtime;

/// <summary>Waits for tasks, for callers who stay on their own scheduler.</summary>
internal static class SchedulerTask
{
    /// <summary>The source's task as one that <c>WaitAsync</c> and <c>WhenAll</c> may continue on the caller's scheduler.</summary>
    /// <remarks>
    /// These methods continue on the thread pool if the source runs its continuations asynchronously, as all sources here do. An await
    /// in between continues on the caller's scheduler, which code of this project never leaves (docs/internals/architecture.md,
    /// "Projects").
    /// </remarks>
    public static async Task<T> StayOnScheduler<T>(this TaskCompletionSource<T> source) => await source.Task;

    /// <inheritdoc cref="StayOnScheduler{T}"/>
    public static async Task StayOnScheduler(this TaskCompletionSource source) => await source.Task;

    /// <summary>Waits until a task has ended or a time has passed, and throws in neither case.</summary>
    public static ConfiguredTaskAwaitable WaitAtMostAsync(this Task task, TimeSpan limit, TimeProvider time) => task
        .WaitAsync(limit, time).ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
}
