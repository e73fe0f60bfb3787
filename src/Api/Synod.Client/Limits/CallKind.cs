namespace Synod.Client;

/// <summary>How a limit of calls in flight treats a call.</summary>
internal enum CallKind
{
    /// <summary>It takes a place, and waits if there is none.</summary>
    Ordinary,

    /// <summary>It waits ahead of ordinary calls. Ending a pending transaction is urgent, since it may expire meanwhile.</summary>
    Urgent,

    /// <summary>It takes no place, since it may wait long for events or witnesses without doing any work.</summary>
    Unlimited,
}
