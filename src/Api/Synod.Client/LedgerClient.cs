namespace Synod.Client;

/// <summary>
/// The everyday calls of <see cref="ISynodClient"/> for one ledger, which they need not name. Get it from
/// <see cref="SynodLedgerClients.ForLedger"/>, or inject it after <c>DeclareSynodLedger</c>.
/// </summary>
/// <remarks>It holds only the client and the name, so it is cheap to create, and many threads may share it.</remarks>
public sealed partial class LedgerClient
{
    internal LedgerClient(ISynodClient client, LedgerName name)
    {
        Client = client;
        Name = name;
    }

    /// <summary>The client that makes the calls. It has the others too, such as those for webhooks and keys.</summary>
    public ISynodClient Client { get; }

    /// <summary>The ledger's name.</summary>
    public LedgerName Name { get; }
}

/// <summary>The extension method of <see cref="ISynodClient"/> that returns the client of one ledger.</summary>
public static class SynodLedgerClients
{
    /// <summary>Returns the everyday calls for one ledger. It sends nothing, so it neither creates the ledger nor looks for it.</summary>
    /// <exception cref="ArgumentException">The name is missing.</exception>
    public static LedgerClient ForLedger(this ISynodClient client, LedgerName name)
    {
        ArgumentNullException.ThrowIfNull(client);
        return name == default ? throw new ArgumentException("The ledger name is missing.", nameof(name)) : new LedgerClient(client, name);
    }
}
