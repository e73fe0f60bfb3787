using Synod.Client;

namespace Synod.Gateway.Tests;

/// <summary>The names of the document's schemas. They become classes of generated clients, so they never change.</summary>
internal static class SchemaNames
{
    private static readonly Dictionary<Type, string> Irregular = new()
    {
        [typeof(AcceptedClock)] = "Clock",
        [typeof(Client.AccountList)] = "Accounts",
        [typeof(AccountPage)] = "AccountList",
        [typeof(EventSlice)] = "Events",
        [typeof(FailedEventList)] = "FailedEvents",
        [typeof(GrantPage)] = "GrantList",
        [typeof(HeldAmounts)] = "Held",
        [typeof(HistoryBalance)] = "HistoryStep",
        [typeof(HistoryPage)] = "History",
        [typeof(JournalSlice)] = "Journal",
        [typeof(KeyList)] = "Keys",
        [typeof(LedgerDetails)] = "LedgerWithHeads",
        [typeof(Client.LedgerEvent)] = "Event",
        [typeof(LedgerList)] = "Ledgers",
        [typeof(LedgerSummary)] = "Ledger",
        [typeof(MetadataHistory)] = "MetadataVersions",
        [typeof(PeriodBalance)] = "Balance",
        [typeof(PeriodBalanceList)] = "Balances",
        [typeof(SeenBlock)] = "Seen",
        [typeof(ServiceDetails)] = "Status",
        [typeof(ShardDetails)] = "ShardStatus",
        [typeof(StatedBalancePage)] = "StatedBalances",
        [typeof(StatementItem)] = "StatementLine",
        [typeof(StatementSlice)] = "Statement",
        [typeof(SubscriptionList)] = "Subscriptions",
        [typeof(TransactionPage)] = "TransactionList",
        [typeof(TransferSide)] = "Side",
        [typeof(WebhookList)] = "Webhooks",
    };

    /// <summary>As a rule the type's name without its suffix: <c>Account</c> for <c>AccountDetails</c>.</summary>
    public static string Of(Type type) => Irregular.GetValueOrDefault(type)
        ?? type.Name.Replace("Body", "", StringComparison.Ordinal).Replace("Details", "", StringComparison.Ordinal);
}
