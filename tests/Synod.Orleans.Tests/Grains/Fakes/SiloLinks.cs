using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace Synod.Grains.Tests;

/// <summary>The network between the silos of a test. A call that it loses is never answered, and has no time-out.</summary>
internal sealed class SiloLinks : IDisposable
{
    private const string Sender = "test.sender";

    private readonly CancellationTokenSource _end = new();
    private volatile Func<string, SiloAddress, SiloAddress, bool> _isLost = (_, _, _) => false;

    /// <summary>From now on, loses the calls that a predicate selects by their name, their sender and their receiver.</summary>
    /// <seealso cref="ShardGrainCalls.NameOf"/>
    public void Lose(Func<string, SiloAddress, SiloAddress, bool> isLost) => _isLost = isLost;

    public void AddTo(ISiloBuilder silo)
    {
        silo.Configure<SiloMessagingOptions>(messages => messages.ResponseTimeout = TimeSpan.FromHours(1));
        silo.Services.AddSingleton<IOutgoingGrainCallFilter>(services => new Filter(this, HereOf(services)));
        silo.Services.AddSingleton<IIncomingGrainCallFilter>(services => new Filter(this, HereOf(services)));
    }

    /// <summary>Fails the lost calls, so that their silos can stop.</summary>
    public void Dispose() => _end.Cancel();

    private static SiloAddress HereOf(IServiceProvider services) => services.GetRequiredService<ILocalSiloDetails>().SiloAddress;

    private sealed class Filter(SiloLinks links, SiloAddress here) : IOutgoingGrainCallFilter, IIncomingGrainCallFilter
    {
        public Task Invoke(IOutgoingGrainCallContext context)
        {
            RequestContext.Set(Sender, here);
            return context.Invoke();
        }

        // Orleans' own calls pass, so it declares no silo dead.
        public Task Invoke(IIncomingGrainCallContext context) =>
            context.InterfaceMethod.DeclaringType?.Assembly == typeof(IShardGrain).Assembly
            && RequestContext.Get(Sender) is SiloAddress sender && links._isLost(ShardGrainCalls.NameOf(context), sender, here)
                ? new TaskCompletionSource().Task.WaitAsync(links._end.Token)
                : context.Invoke();
    }
}
