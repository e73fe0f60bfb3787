using Synod.Orleans;
using Synod.Orleans.AzureTables;

namespace Orleans.Hosting;

/// <summary>Puts the votes of a silo's ledger into Azure tables.</summary>
public static class SynodTablesExtensions
{
    /// <summary>
    /// Keeps the votes in Azure tables, which silos on any number of machines share. <see cref="SynodSiloOptions.Data"/> is then this
    /// silo's own directory. Keep it across restarts: without it, the silo does not notice emptied tables.
    /// </summary>
    /// <param name="options">The ledger's options.</param>
    /// <param name="connection">A connection string, <c>UseDevelopmentStorage=true</c>, or the https address of a table service.</param>
    /// <param name="signingKey">The PEM file of the signing key, the same key on all silos; made for a new store.</param>
    /// <exception cref="ArgumentException">The connection or the key's path is empty.</exception>
    public static void UseAzureTables(this SynodSiloOptions options, string connection, string signingKey)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(connection);
        ArgumentException.ThrowIfNullOrWhiteSpace(signingKey);
        options.UseAzureTables(new TablesLocation([connection], signingKey));
    }

    /// <summary>Keeps the votes in Azure tables; with one connection for each acceptor, in as many storage accounts.</summary>
    /// <param name="options">The ledger's options.</param>
    /// <param name="location">The tables and the key.</param>
    public static void UseAzureTables(this SynodSiloOptions options, TablesLocation location)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(location);
        options.UseStore(async (own, port, stop) => await TablesSiloStore.OpenAsync(location, own, port, stop));
    }
}
