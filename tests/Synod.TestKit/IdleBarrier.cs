using Synod.Server;

namespace Synod.TestKit;

/// <summary>Lets a test inspect a server's state without overtaking its background work.</summary>
internal static class IdleBarrier
{
    /// <inheritdoc cref="Engine.Hosts.LocalLedgers.WhenIdleAsync"/>
    public static Task WhenIdleAsync(this SynodServer server) => server.Ledgers?.WhenIdleAsync() ?? Task.CompletedTask;

    /// <inheritdoc cref="Engine.Hosts.LocalLedgers.WhenIdleAsync"/>
    public static Task WhenIdleAsync(this Engine.Hosts.LocalLedgers ledgers) => ledgers.WhenIdleAsync();
}
