using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>Estimates the bytes that the variable parts of commands and entries take, as objects or as JSON.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Footprint
{
    // Without the ids of its accounts.
    private const int BytesPerTransfer = 96;
    private const int BytesPerGrantChange = 256;
    private const int BytesPerAmount = 16;

    /// <summary>The bytes of metadata; 0 for null.</summary>
    public static long Of(Metadata? metadata) => metadata?.Size ?? 0;

    /// <summary>The bytes of transfers; 0 for null.</summary>
    public static long Of(IReadOnlyList<Transfer>? transfers)
    {
        var bytes = 0L;
        for (var i = 0; i < transfers?.Count; i++)
        {
            bytes += BytesPerTransfer + transfers[i].Debit.AsSpan().Length + transfers[i].Credit.AsSpan().Length;
        }

        return bytes;
    }

    /// <summary>The bytes of an entry's transfers and grant changes; 0 for null.</summary>
    public static long Of(Entry? entry)
    {
        var transfers = entry switch
        {
            TransactionEntry creation => creation.Transfers,
            PendingPosted posted => posted.Transfers,
            HoldCommitted leg => leg.Transfers,
            _ => null,
        };
        return Of(transfers) + (BytesPerGrantChange * (entry?.Additions?.GrantChanges?.Count ?? 0));
    }

    /// <summary>The bytes of one of the commands, which may be malformed. It creates no object for a command in columns.</summary>
    public static long Of(IReadOnlyList<Command> commands, int index)
    {
        if (commands is TransactionBatch columns)
        {
            return columns.BytesOf(index).Length + Of(columns.MetadataOf(index));
        }

        return commands[index] switch
        {
            SubmitTransaction submit => Of(submit.Transfers) + Of(submit.Metadata) + Of(submit.IfRemaining),
            ReverseTransaction reverse => Of(reverse.Amounts) + Of(reverse.Metadata),
            PostPending post => Of(post.Amounts),
            CapturePending capture => Of(capture.Amounts),
            OpenAccount open => Of(open.Metadata),
            ChangeAccount change => Of(change.Metadata),
            ChangeMetadata change => Of(change.Set),
            _ => 0,
        };
    }

    /// <summary>How many transfers one of the commands has; null if it acts on those of an earlier transaction.</summary>
    public static int? TransfersOf(IReadOnlyList<Command> commands, int index)
    {
        if (commands is TransactionBatch columns)
        {
            return columns.TransfersOf(index).Count;
        }

        return commands[index] switch
        {
            SubmitTransaction submit => submit.Transfers?.Count ?? 0,
            ReverseTransaction or PostPending or CapturePending or VoidPending or ChangeMetadata or ChangeGrant => null,
            _ => 0,
        };
    }

    private static long Of(IReadOnlyList<Amount>? amounts) => BytesPerAmount * (amounts?.Count ?? 0);
}
