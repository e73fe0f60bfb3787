using Synod.Engine.Votes;

namespace Synod.Engine.Access;

/// <summary>The callers that a service admits until it has its first API key. They may do everything but change the keys.</summary>
public enum KeylessCallers
{
    /// <summary>Programs of the service's own user or root on its machine, unless they are a proxy.</summary>
    OwnMachine,

    /// <summary>None, because the service has a public URL. The proxy at that URL may run on the service's own machine.</summary>
    Nobody,

    /// <summary>All callers.</summary>
    Everyone,
}

// The rule for a service that has never had a key.
public sealed partial class AccessControl
{
    /// <summary>Describes <see cref="KeylessCallers.OwnMachine"/> to a refused caller, after the words "serves only".</summary>
    public const string OwnCallers = "its own machine: programs of its own user or root, without a proxy, and not by HTTP/1.0. "
        + "In a container, only its own loopback address counts, so a silo needs --advertise 127.0.0.1.";

    private readonly CancellationTokenSource _firstKey = new();

    /// <summary>The callers that the service admits while <see cref="Keys"/> is null.</summary>
    public KeylessCallers Keyless { get; init; }

    /// <summary>True if the service's program reads <c>SYNOD_FIRST_KEY</c>. An application's own silo does not.</summary>
    public bool ReadsFirstKeyVariable { get; init; }

    /// <summary>Tells a caller how this service gets its first key. It names no file, since the caller may be anyone.</summary>
    public string FirstKeyAdvice => _store is null
        ? "This service cannot keep API keys (docs/operate/access.md)."
        : $"Create the first key on the service's host: run 'synod key create NAME --may administer {StoreOption}'.{VariableAdvice}";

    /// <summary>The message for a caller who sends a key while <see cref="Keys"/> is null.</summary>
    /// <remarks>Such a caller expects other books. A read replica recognizes a service without keys by the word "--open".</remarks>
    public string UnexpectedKeyRefusal =>
        "The request has an API key, but this service has none, and accepts no key even with --open. If it should have keys, it has "
        + "started on the wrong store: check its volume or database. If the store is right, send no key (unset SYNOD_API_KEY), "
        + $"or give the service one. {FirstKeyAdvice}";

    // A container may have no synod, and a CI job's service container takes only variables.
    private string VariableAdvice => ReadsFirstKeyVariable
        ? " Or choose a secret, start the service with its SHA-256 hash in SYNOD_FIRST_KEY, and send the secret as the key."
        : "";

    private string StoreOption =>
        (_store?.Acceptors as StoreAcceptors)?.CommandArguments?.Store is { } option
        && option.StartsWith("--store", StringComparison.Ordinal)
            ? option
            : "--data DIR";

    /// <summary>The message for a caller whom the service refuses while <see cref="Keys"/> is null; null if it admits the caller.</summary>
    /// <param name="isOwnMachine">True if the caller is one of <see cref="KeylessCallers.OwnMachine"/>.</param>
    public string? FindKeylessRefusal(bool isOwnMachine) => Keyless switch
    {
        KeylessCallers.Nobody =>
            $"This service has a --public-url and no API key, so it serves no caller. {FirstKeyAdvice} "
            + "To give every caller full access instead, start it with --open.",
        KeylessCallers.OwnMachine when !isOwnMachine =>
            $"This service has no API key, so it serves only {OwnCallers} {FirstKeyAdvice} "
            + "To give every caller full access instead, add --open to its arguments, or set SynodSiloOptions.Open in your own silo.",
        _ => null,
    };

    /// <summary>Returns a token that is cancelled when a service without keys gets its first one.</summary>
    public CancellationToken WatchKeyless() => _firstKey.Token;
}
