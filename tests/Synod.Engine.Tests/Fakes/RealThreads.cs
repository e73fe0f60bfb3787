using System.Diagnostics.CodeAnalysis;

namespace Synod.Engine.Tests;

/// <summary>The thread pool and the system's clock, for a <c>[ThreadedFact]</c>. It asserts only what holds at any speed.</summary>
[SuppressMessage("ApiDesign", "RS0030", Justification = "Thread safety cannot be tested on one thread.")]
internal static class RealThreads
{
    public static TimeProvider Time =>
        Simulated.IsRunning ? throw new InvalidOperationException("Only a [ThreadedFact] may read the real clock.") : TimeProvider.System;

    public static Task Run(Func<Task> work) => Task.Run(work);

    public static Task<T> Run<T>(Func<Task<T>> work) => Task.Run(work);
}
