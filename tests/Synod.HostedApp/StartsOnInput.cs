namespace Synod.HostedApp;

/// <summary>Holds up the application's start until its standard input ends.</summary>
internal sealed class StartsOnInput : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        Console.WriteLine("Waiting for input");
        return Task.Run(Console.In.ReadToEnd, cancellationToken);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
