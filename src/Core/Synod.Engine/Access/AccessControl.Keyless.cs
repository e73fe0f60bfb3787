using Synod.Engine.Votes;

namespace Synod.Engine.Access;

/// <summary>The callers that a service admits until it has its first API key. They may do everything but change the keys.</summary>
public enum KeylessCallers
{
    /// <summary>Callers on the service's own machine that do not come through a proxy.</summary>
    OwnMachine,

    /// <summary>None, because the service has a public URL. The proxy at that URL may run on the service's own machine.</summary>
    Nobody,

    /// <summary>All callers.</summary>
    Everyone,
}

// The rule for a service that has never had a key.
public sealed partial class AccessControl
{
    private readonly CancellationTokenSource _firstKey = new();

    /// <summary>The callers that the service admits while <see cref="Keys"/> is null.</summary>
    public KeylessCallers Keyless { get; init; }

    /// <summary>Tells a caller how this service gets its first key. It names no file, since the caller may be anyone.</summary>
    public string FirstKeyAdvice => _store is null
        ? "This service cannot keep API keys (docs/operate/access.md)."
        : $"Create the first key on the service's host: run 'synod key create NAME --may administer {StoreOption}'.";

    private string StoreOption =>
        (_store?.Acceptors as StoreAcceptors)?.CommandArguments?.Store is { } option
        && option.StartsWith("--store", StringComparison.Ordinal)
            ? option
            : "--data DIR";

    /// <summary>The message for a caller whom the service refuses while <see cref="Keys"/> is null; null if it admits the caller.</summary>
    /// <param name="isOwnMachine">True if the caller is on the service's own machine, and does not come through a proxy.</param>
    public string? FindKeylessRefusal(bool isOwnMachine) => Keyless switch
    {
        KeylessCallers.Nobody =>
            $"This service has a --public-url and no API key, so it serves no caller. {FirstKeyAdvice} "
            + "To give every caller full access instead, start it with --open.",
        KeylessCallers.OwnMachine when !isOwnMachine =>
            $"This service has no API key, so it serves only its own machine, and no request through a proxy. {FirstKeyAdvice} "
            + "To give every caller full access instead, start it with --open, or set SynodSiloOptions.Open in your own silo.",
        _ => null,
    };

    /// <summary>Returns a token that is cancelled when a service without keys gets its first one.</summary>
    public CancellationToken WatchKeyless() => _firstKey.Token;
}
