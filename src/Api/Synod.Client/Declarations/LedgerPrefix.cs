namespace Synod.Client;

/// <summary>The beginning of the names of some ledgers. The empty one stands for all.</summary>
internal static class LedgerPrefix
{
    /// <exception cref="ArgumentException">No ledger's name begins with the prefix.</exception>
    public static void ThrowIfInvalid(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        if (prefix.Length > 0 && !LedgerName.TryParse(prefix, out _))
        {
            throw new ArgumentException(
                $"No ledger's name begins with '{prefix}'. {LedgerName.Rule} Give the prefix without a wildcard, such as 'tenant-'.",
                nameof(prefix));
        }
    }
}
