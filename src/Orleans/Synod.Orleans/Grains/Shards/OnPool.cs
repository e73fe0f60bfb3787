namespace Synod.Grains;

/// <summary>
/// Moves work from a grain's scheduler to the thread pool. An <c>await</c> resumes on the scheduler where it began, so a shard's code that
/// was entered from a grain would otherwise wait for that grain's turns.
/// </summary>
internal static class OnPool
{
    private const TaskCreationOptions InOrder = TaskCreationOptions.PreferFairness | TaskCreationOptions.DenyChildAttach;

    /// <summary>True if an <c>await</c> on this thread resumes on the thread pool.</summary>
    public static bool IsCurrent => TaskScheduler.Current == TaskScheduler.Default && SynchronizationContext.Current is null;

    /// <summary>Runs work in the caller's execution context. Unlike <c>Task.Run</c>, it queues work first in, first out.</summary>
    public static Task<T> RunAsync<T>(Func<Task<T>> work) => Queue(work).Unwrap();

    /// <summary>Runs work that serves many callers, and so must not inherit this caller's author, trace or request context.</summary>
    public static Task RunDetachedAsync(Func<Task> work)
    {
        using var flow = ExecutionContext.SuppressFlow();
        return Queue(work).Unwrap();
    }

    /// <inheritdoc cref="RunDetachedAsync(Func{Task})"/>
    public static Task RunDetachedAsync(Action work)
    {
        using var flow = ExecutionContext.SuppressFlow();
        return Task.Factory.StartNew(work, CancellationToken.None, InOrder, TaskScheduler.Default);
    }

    private static Task<T> Queue<T>(Func<T> work) => Task.Factory.StartNew(work, CancellationToken.None, InOrder, TaskScheduler.Default);
}
