namespace Synod.HostedApp;

[Alias("hosted.INotebook")]
public interface INotebook : IGrainWithStringKey
{
    [Alias("write")]
    Task WriteAsync(string note);

    [Alias("read")]
    Task<string?> ReadAsync();

    [Alias("read-other")]
    Task<string?> ReadOtherAsync(string key);

    /// <summary>Returns when a timer of the grain has ticked.</summary>
    [Alias("tick")]
    Task AwaitTimerAsync();

    /// <summary>Returns when a reminder of the grain has fired, with the name of that call's caller.</summary>
    [Alias("remind")]
    Task<string?> AwaitReminderAsync();

    /// <summary>The names in the request context of this call.</summary>
    [Alias("context")]
    Task<string[]> ReadContextAsync();

    /// <summary>Calls an observer with the request context of the grain's activation.</summary>
    [Alias("greet")]
    Task<string[]> GreetAsync(IContextReader observer);
}

[Alias("hosted.IContextReader")]
public interface IContextReader : IGrainObserver
{
    [Alias("context")]
    Task<string[]> ReadContextAsync();
}

[Alias("hosted.IBooks")]
public interface IBooks : IGrainWithStringKey
{
    /// <summary>Creates the ledger that the grain's key names.</summary>
    [Alias("create")]
    Task CreateAsync();
}
