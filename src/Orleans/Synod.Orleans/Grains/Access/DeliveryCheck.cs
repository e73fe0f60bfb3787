using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.Grains;

/// <summary>Admits only Synod's subscriptions to <see cref="ISynodSubscriber"/> and <see cref="ISynodBatchSubscriber"/>.</summary>
/// <remarks>It takes the grain factory late, because Orleans needs the call filters to build that.</remarks>
internal sealed class DeliveryCheck(IServiceProvider services)
{
    // By subscription, the last pass that its grain has confirmed.
    private readonly ConcurrentDictionary<GrainId, DeliveryPass> _confirmed = new();

    /// <param name="sent">The pass in the request context of the call.</param>
    /// <exception cref="UnauthorizedAccessException">The call does not come from a subscription.</exception>
    public async ValueTask RequireAsync(object? sent)
    {
        if (sent is not DeliveryPass pass || !await IsConfirmedAsync(pass))
        {
            throw new UnauthorizedAccessException(
                "Only Synod's subscriptions may call OnEventAsync and OnEventsAsync. To hand a grain an event yourself, give the grain "
                + "another method.");
        }
    }

    private async ValueTask<bool> IsConfirmedAsync(DeliveryPass pass)
    {
        if (_confirmed.TryGetValue(pass.Sender, out var known) && known.IsSameAs(pass))
        {
            return true;
        }

        // A client app could name itself as the sender, and confirm its own pass.
        if (pass.Sender.Type.ToString() is not (IEventSender.OfLedger or IEventSender.OfPrefix))
        {
            return false;
        }

        var sender = services.GetRequiredService<IGrainFactory>().GetGrain<IEventSender>(pass.Sender);
        if (!await sender.ConfirmAsync(pass))
        {
            return false;
        }

        _confirmed[pass.Sender] = pass;
        return true;
    }
}
