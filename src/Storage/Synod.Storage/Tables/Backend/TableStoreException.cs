namespace Synod.Storage.Tables;

/// <summary>
/// A store on tables cannot be opened or created as it is. The message is for an operator: it names the store, what is wrong with it
/// and what can be done. No existing data was changed.
/// </summary>
public sealed class TableStoreException(string message, Exception? inner = null) : Exception(message, inner)
{
    internal static void ThrowIf(string? fault)
    {
        if (fault is not null)
        {
            throw new TableStoreException(fault);
        }
    }
}
