namespace Synod.Ledger;

/// <content>Changes of expiries, and the amounts that expired grants keep.</content>
public static partial class EntryCodec
{
    private static void Write(ref ByteWriter writer, GrantExpiryChanged changed)
    {
        if (!changed.IsValid)
        {
            throw new ArgumentException($"There is no encoding of it: {GrantExpiryChanged.Rule}.", nameof(changed));
        }

        writer.Name(changed.Id.AsSpan());
        writer.Time(changed.ExpiresAt);
        writer.U16(changed.Grants.Count);
        foreach (var (holder, original, giver) in changed.Grants)
        {
            writer.Name(holder.AsSpan());
            writer.Time(original);
            writer.Name(giver.AsSpan());
        }
    }

    private static void Write(ref ByteWriter writer, GrantKept kept)
    {
        writer.Name(kept.Id.AsSpan());
        writer.Name(kept.Grant.Holder.AsSpan());
        writer.Time(kept.Grant.OriginalExpiresAt);
        writer.Name(kept.Grant.Giver.AsSpan());
        writer.Amount(kept.Amount);
    }

    private static GrantKept ReadGrantKept(ref ByteReader reader, Timestamp time) =>
        new(time, reader.TransactionId(), new ChangedGrant(reader.AccountId(), reader.Time(), reader.AccountId()), reader.Amount());

    private static GrantExpiryChanged ReadGrantExpiryChanged(ref ByteReader reader, Timestamp time)
    {
        var id = reader.TransactionId();
        var expiry = reader.Time();
        var grants = new ChangedGrant[reader.U16()];
        for (var i = 0; i < grants.Length; i++)
        {
            grants[i] = new ChangedGrant(reader.AccountId(), reader.Time(), reader.AccountId());
        }

        var changed = new GrantExpiryChanged(time, id, expiry, new ValueList<ChangedGrant>(grants));
        return changed.IsValid ? changed : throw reader.Fault(GrantExpiryChanged.Rule);
    }
}
