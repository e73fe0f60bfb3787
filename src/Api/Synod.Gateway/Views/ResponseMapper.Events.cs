using Riok.Mapperly.Abstractions;
using Synod.Client;

namespace Synod.Gateway;

/// <content>Events and webhooks.</content>
internal static partial class ResponseMapper
{
    /// <summary>The events of a page, each with its own cursor.</summary>
    public static IEnumerable<Client.LedgerEvent> EventsOf(EventPage page, LedgerName ledger, ListCursor cursors)
    {
        var positions = page.From;
        foreach (var happened in page.Events)
        {
            positions = ShardPositions.After(positions, happened);
            yield return Of(happened, ledger, LedgerStamp.Of(page), cursors.Write(positions, page));
        }
    }

    /// <summary>An event with the cursor for continuing after it.</summary>
    public static Client.LedgerEvent Of(Runtime.LedgerEvent happened, LedgerName ledger, LedgerStamp stamp, string cursor) => new(
        "1.0", stamp.IdOf(happened), $"/v1/ledgers/{ledger}",
        TypeOf(happened.Kind), SubjectOf(happened), happened.Place.Timestamp, "application/json", cursor, DataOf(happened))
    {
        TraceParent = happened.TraceParent,
    };

    /// <summary>The account, or the transaction, that an event is about.</summary>
    public static string SubjectOf(Runtime.LedgerEvent happened) => happened.Entry switch
    {
        AccountOpened opened => opened.Id.Value,
        LimitWarned warned => warned.Limit.Account.Value,
        HoldCommitted leg => leg.Id.Value,
        _ => happened.Creation!.Id.Value,
    };

    /// <summary>The event for a caller who may read some accounts: their sides of the transfers, and nothing of the other side.</summary>
    public static Client.LedgerEvent OnlySides(Client.LedgerEvent happened, Func<AccountId, bool> mayRead)
    {
        if (happened.Data.Transaction is not { } moved)
        {
            return happened with { TraceParent = null };
        }

        var sides = moved.Transfers.SelectMany((transfer, i) => new TransferSide[]
        {
            new(transfer.Debit, NormalSide.Debit, transfer.Amount, moved.Assets?[i]),
            new(transfer.Credit, NormalSide.Credit, transfer.Amount, moved.Assets?[i]),
        });
        var shown = moved with
        {
            Transfers = [],
            Assets = null,
            Metadata = null,
            GrantChanges = null,
            DroppedAccounts = moved.DroppedAccounts?.Where(mayRead).ToArray(),
            Sides = [.. sides.Where(side => mayRead(side.Account))],
        };
        var balances = happened.Data.Balances?.Where(balance => mayRead(balance.Account)).ToArray();
        return happened with { Data = new EventData(Transaction: shown) { Balances = balances }, TraceParent = null };
    }

    public static WebhookDetails Of(WebhookState state, LedgerName ledger, LedgerStamp stamp)
    {
        var webhook = state.Webhook;
        var progress = state.Progress;
        var kinds = WireNames.EventNames.Where(word => webhook.Filter.Kinds != EventKinds.All && webhook.Filter.Kinds.HasFlag(word.Kind));
        return new WebhookDetails(
            webhook.Name, webhook.Url, webhook.Filter.Prefix, [.. kinds.Select(known => known.Name)], webhook.HasReceipts,
            progress.IsDead ? "dead" : progress.FailingSince is null ? "active" : "failing", progress.FailingSince, progress.Problem,
            new ListCursor(ledger, "events").Write(stamp.Bind(progress.Next)))
        {
            Failed = state.Failed.Count,
            Balances = webhook.Filter.HasBalances,
            Crosses = webhook.Filter.Crosses,
        };
    }

    public static Client.FailedEvent Of(Runtime.FailedEvent failed) =>
        new(failed.Id, TypeOf(failed.Kind), failed.Subject, failed.IsGivenUp ? "dead" : "failing", failed.Since, failed.Problem);

    [MapperIgnoreSourceValue(EventKinds.None), MapperIgnoreSourceValue(EventKinds.All)]
    private static partial EventType TypeOf(EventKinds kind);

    private static partial EventBalance Of(BalanceChange change);

    private static EventData DataOf(Runtime.LedgerEvent happened) =>
        SubjectDataOf(happened) with { Balances = happened.Balances?.Select(Of).ToArray() };

    private static EventData SubjectDataOf(Runtime.LedgerEvent happened)
    {
        if (happened.Entry is LimitWarned warned)
        {
            return new EventData { DebitLimit = warned.Limit };
        }

        if (happened.Entry is HoldCommitted leg)
        {
            return new EventData(Transaction: new(leg.Id, leg.Transfers, "", happened.Metadata, null) { Assets = happened.Assets });
        }

        if (happened.Creation is { } creation)
        {
            return new EventData(Transaction: new MovedTransaction(
                creation.Id, happened.Transfers, creation.Reference.Value, happened.Metadata, creation.Original)
            {
                PartOf = creation.Additions?.Capture?.Reservation,
                Assets = happened.Assets,
                OriginalReference = happened.OriginalReference?.Value,
                GrantChanges = GrantChangesOf(happened.Entry),
                ReplacedBy = (happened.Entry as PendingVoided)?.ReplacedBy,
                DroppedAccounts = happened.DroppedAccounts,
            });
        }

        var opened = (AccountOpened)happened.Entry;
        return new EventData(new OpenedAccount(opened.Id, opened.Asset, opened.NormalSide, opened.Overdraft, happened.Metadata));
    }
}
