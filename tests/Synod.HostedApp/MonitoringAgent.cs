using System.Diagnostics;

namespace Synod.HostedApp;

/// <summary>Listens to the diagnostic events of hosts, as the tools do that run an application to get its host.</summary>
internal sealed class MonitoringAgent : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    public static IDisposable Attach() => DiagnosticListener.AllListeners.Subscribe(new MonitoringAgent());

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "Microsoft.Extensions.Hosting")
        {
            value.Subscribe(this);
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
    }

    public void OnError(Exception error)
    {
    }

    public void OnCompleted()
    {
    }
}
