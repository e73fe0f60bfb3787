using Microsoft.Extensions.DependencyInjection;

namespace Synod.EntityFrameworkCore;

/// <summary>How a context pays.</summary>
public sealed record SynodPaymentOptions
{
    /// <summary>Returns the client from the services of a scope. By default it is the application's <see cref="ISynodClient"/>.</summary>
    public Func<IServiceProvider, ISynodClient> Client { get; init; } = services => services.GetRequiredService<ISynodClient>();

    /// <summary>
    /// How long the row of a finished payment is kept, and so how far back the two stores can be compared. The default is 35 days.
    /// </summary>
    public TimeSpan Retention { get; init; } = TimeSpan.FromDays(35);

    /// <summary>
    /// Called in the background, with the services of a new scope, if the ledger refuses a command that the database has committed.
    /// Return true if you have dealt with the refusal. With false, it stays in the health check until it is repeated or dismissed.
    /// </summary>
    /// <remarks>It is called again after an exception or a crash, and two instances may call it at once. So make it idempotent.</remarks>
    public Func<PaymentDifference, IServiceProvider, CancellationToken, Task<bool>>? OnRefused { get; init; }

    /// <summary>The tags of the health check, to select it by.</summary>
    public IReadOnlyList<string> HealthTags { get; init; } = [];
}
