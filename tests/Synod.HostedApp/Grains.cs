using Orleans.Concurrency;
using Orleans.Metadata;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.HostedApp;

[Reentrant, Announced]
public sealed class NotebookGrain([PersistentState("notes")] IPersistentState<Notes> notes) : Grain, INotebook, IRemindable
{
    private readonly TaskCompletionSource<string?> _reminded = new();
    private KeyValuePair<string, object>[] _contextOfActivation = [];

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _contextOfActivation = [.. RequestContext.Entries];
        return Task.CompletedTask;
    }

    public Task WriteAsync(string note)
    {
        notes.State.Last = note;
        return notes.WriteStateAsync();
    }

    public Task<string?> ReadAsync() => Task.FromResult(notes.State.Last);

    public Task<string?> ReadOtherAsync(string key) => GrainFactory.GetGrain<INotebook>(key).ReadAsync();

    public async Task AwaitTimerAsync()
    {
        var ticked = new TaskCompletionSource();
        using var timer = this.RegisterGrainTimer(() => Task.FromResult(ticked.TrySetResult()), TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        await ticked.Task;
    }

    public async Task<string?> AwaitReminderAsync()
    {
        var reminder = await this.RegisterOrUpdateReminder("soon", TimeSpan.Zero, TimeSpan.FromSeconds(1));
        var caller = await _reminded.Task;
        await this.UnregisterReminder(reminder);
        return caller;
    }

    public Task ReceiveReminder(string reminderName, TickStatus status) =>
        Task.FromResult(_reminded.TrySetResult(GrainCaller.Current?.Name));

    public Task<string[]> ReadContextAsync() => Task.FromResult(RequestContext.Keys.ToArray());

    public Task<string[]> GreetAsync(IContextReader observer)
    {
        foreach (var (name, value) in _contextOfActivation)
        {
            RequestContext.Set(name, value);
        }

        return observer.ReadContextAsync();
    }
}

[GenerateSerializer, Alias("hosted.Notes")]
public sealed class Notes
{
    [Id(0)]
    public string? Last { get; set; }
}

/// <summary>Orleans gives this class the grain type <c>ledger</c>.</summary>
public sealed class LedgerGrain(ISynodClient ledgers) : Grain, IBooks
{
    public Task CreateAsync() => ledgers.CreateLedgerAsync(LedgerName.Parse(this.GetPrimaryKeyString()));
}

/// <summary>Prints a line whenever a silo prepares to host the grain.</summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class AnnouncedAttribute : Attribute, IGrainPropertiesProviderAttribute
{
    public void Populate(IServiceProvider services, Type grainClass, GrainType grainType, Dictionary<string, string> properties) =>
        Console.WriteLine($"A silo hosts {grainClass.Name}");
}
