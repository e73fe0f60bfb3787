using System.Security.Cryptography;

namespace Synod.Grains;

/// <summary>
/// Proves that a call of <see cref="ISynodSubscriber.OnEventAsync"/> comes from a subscription. It has a random token, which the receiver
/// asks the sender to confirm. That needs no shared secret, so it also works on silos without the ledger.
/// </summary>
/// <remarks>It has no public member, because an application's call filter may log the request context.</remarks>
[GenerateSerializer, Immutable, Alias("synod.DeliveryPass")]
internal sealed class DeliveryPass
{
    /// <summary>The name of the pass in Orleans' request context.</summary>
    internal const string ContextName = "synod.delivery";

    private const int TokenSize = 16;

    [Id(0)]
    private readonly GrainId _sender;

    [Id(1)]
    private readonly byte[] _token;

    /// <summary>Creates the pass of one activation of an <see cref="IEventSender"/>.</summary>
    internal DeliveryPass(GrainId sender)
    {
        _sender = sender;
        _token = RandomNumberGenerator.GetBytes(TokenSize);
    }

    internal GrainId Sender => _sender;

    internal bool IsSameAs(DeliveryPass other) => CryptographicOperations.FixedTimeEquals(_token, other._token);
}
