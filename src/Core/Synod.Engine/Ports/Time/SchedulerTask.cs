using System.Runtime.CompilerServices;

namespace Synod.Engine.Ports;

/// <summary>Helpers for awaiting tasks without leaving the caller's task scheduler, such as that of a grain.</summary>
internal static class SchedulerTask
{
    /// <summary>Wraps the source's task, so that <c>WaitAsync</c> and <c>WhenAll</c> on it continue on the caller's scheduler.</summary>
    /// <remarks>
    /// <c>WaitAsync</c> and <c>WhenAll</c> continue on the thread pool if the source runs its continuations asynchronously, as all sources
    /// here do. The extra await in this wrapper returns to the caller's scheduler first. Code of this project must never leave that
    /// scheduler (docs/internals/architecture.md, "Projects").
    /// </remarks>
    public static async Task<T> StayOnScheduler<T>(this TaskCompletionSource<T> source) => await source.Task;

    /// <inheritdoc cref="StayOnScheduler{T}"/>
    public static async Task StayOnScheduler(this TaskCompletionSource source) => await source.Task;

    /// <summary>Waits until a task has ended or a time has passed, and throws in neither case.</summary>
    public static ConfiguredTaskAwaitable WaitAtMostAsync(this Task task, TimeSpan limit, TimeProvider time) => task
        .WaitAsync(limit, time).ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
}
