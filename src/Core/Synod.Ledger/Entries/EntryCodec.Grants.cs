namespace Synod.Ledger;

/// <content>The bytes of grant changes.</content>
public static partial class EntryCodec
{
    /// <summary>Writes the grant changes of an entry, or the draws of a reservation.</summary>
    /// <exception cref="ArgumentException">The changes have no encoding.</exception>
    internal static void Write(ref ByteWriter writer, ValueList<GrantChange> changes)
    {
        if (!AreWellFormed(changes.AsSpan()))
        {
            throw new ArgumentException("There is no encoding of these grant changes (docs/reference/formats.md).", nameof(changes));
        }

        writer.U16(changes.Count);
        foreach (ref readonly var change in changes.AsSpan())
        {
            writer.U16(change.Transfer);
            writer.U8((byte)change.Kind);
            writer.Name(change.Transaction.AsSpan());
            writer.Time(change.ExpiresAt);
            writer.Name(change.Giver.AsSpan());
            writer.Amount(change.Amount);
        }
    }

    internal static ValueList<GrantChange> ReadGrantChanges(ref ByteReader reader)
    {
        var changes = new GrantChange[reader.U16()];
        for (var i = 0; i < changes.Length; i++)
        {
            changes[i] = new GrantChange(
                reader.U16(), (GrantChangeKind)reader.U8(), reader.TransactionId(), reader.Time(), reader.AccountId(), reader.Amount());
        }

        return AreWellFormed(changes)
            ? new ValueList<GrantChange>(changes)
            : throw reader.Fault("its grant changes are none, out of order, of no kind, or of no amount");
    }

    private static bool AreWellFormed(ReadOnlySpan<GrantChange> changes)
    {
        var before = 0;
        foreach (ref readonly var change in changes)
        {
            if (change.Transfer < before || change.Kind is < GrantChangeKind.Given or > GrantChangeKind.Lapsed || change.Amount.IsZero)
            {
                return false;
            }

            before = change.Transfer;
        }

        return !changes.IsEmpty;
    }

    private static bool HasTransfersOfGrantChanges(Entry entry)
    {
        if (entry.Additions?.GrantChanges is not [.., var last])
        {
            return true;
        }

        var transfers = (entry as TransactionEntry)?.Transfers ?? (entry as PendingPosted)?.Transfers;
        return transfers is not null && last.Transfer < transfers.Count;
    }
}
