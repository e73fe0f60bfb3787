namespace Synod.Grains;

/// <summary>
/// The keys of the grains that a subscription with a prefix calls: the ledger, a slash, and the key within that ledger. An example is
/// <c>tenant-4711/wallets:ada</c>.
/// </summary>
public static class SubscriberKey
{
    // No ledger's name has one.
    private const char Separator = '/';

    /// <summary>The key of the grain that gets the events of a ledger for an account, or for a key from the option <c>Keys</c>.</summary>
    /// <exception cref="ArgumentException">The ledger has no name.</exception>
    public static string Of(LedgerName ledger, string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (ledger == default)
        {
            throw new ArgumentException("The ledger name is missing.", nameof(ledger));
        }

        return $"{ledger}{Separator}{key}";
    }

    /// <summary>The ledger in a grain's key, and the key within that ledger.</summary>
    /// <exception cref="FormatException">The key does not begin with a ledger's name and a slash.</exception>
    public static (LedgerName Ledger, string Key) Parse(string grainKey)
    {
        ArgumentNullException.ThrowIfNull(grainKey);
        if (grainKey.Split(Separator, 2) is [var name, var key] && LedgerName.TryParse(name, out var ledger))
        {
            return (ledger, key);
        }

        throw new FormatException($"The grain key '{grainKey}' does not begin with a ledger's name and a slash, as 'tenant-1/till' does.");
    }
}
