namespace Synod.Client;

/// <summary>Handles the events of a ledger: one at a time, in order, and each at least once.</summary>
/// <remarks>
/// Each call gets a scope of its own, so a handler can inject a database context. A handler that stores the position in the same database
/// transaction as the event's effect applies each event exactly once. If instances share that database, it replaces only a position
/// that equals <see cref="LedgerEvent.PreviousCursor"/>, and otherwise throws a <see cref="System.Data.DBConcurrencyException"/>.
/// </remarks>
public interface ISynodEventHandler
{
    /// <summary>Reads the stored position. It is read at the start, and again after every failure.</summary>
    /// <param name="cancellationToken">Cancelled when the application stops.</param>
    /// <returns>The <see cref="LedgerEvent.Cursor"/> of the last event handled; null to begin with the first event of the ledger.</returns>
    Task<string?> ReadPositionAsync(LedgerName ledger, CancellationToken cancellationToken);

    /// <summary>
    /// Handles an event, and stores its <see cref="LedgerEvent.Cursor"/> as the position. After an exception the events after the stored
    /// position are delivered again, so none is skipped.
    /// </summary>
    /// <param name="happened">The event.</param>
    /// <param name="cancellationToken">Cancelled when the application stops.</param>
    Task HandleAsync(LedgerName ledger, LedgerEvent happened, CancellationToken cancellationToken);
}

/// <summary>Which events a handler gets, and how long it waits after a failure.</summary>
public sealed record SynodEventOptions
{
    /// <summary>Only events about an account whose id begins with this; empty for all.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>
    /// Only events of these types. If it is empty, all types except <see cref="EventType.MetadataChanged"/> and
    /// <see cref="EventType.LimitWarning"/>.
    /// </summary>
    public IReadOnlyList<EventType> Types { get; init; } = [];

    /// <summary>The longest wait after a first failure; it doubles with each further one.</summary>
    public TimeSpan FirstDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The longest wait after repeated failures, at most an hour.</summary>
    public TimeSpan MaxDelay { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The tags of the handler's health check, to select it by.</summary>
    public IReadOnlyList<string> HealthTags { get; init; } = [];

    /// <summary>The key of the client that reads the events, as in <c>AddKeyedSynodClient</c>; null for no key.</summary>
    public string? ClientKey { get; init; }
}
