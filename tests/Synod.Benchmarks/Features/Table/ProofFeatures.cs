using Synod.Client;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Benchmarks.Features.FeatureBooks;
using static Synod.Benchmarks.Features.Turn;

namespace Synod.Benchmarks.Features;

/// <summary>The rows of receipts, proofs, blocks and the keys that verify them.</summary>
internal static class ProofFeatures
{
    private static readonly DateOnly ClosedMonth = DateOnly.FromDateTime(Start.Date);
    private static readonly string Month = $"{Start.Year}-01";
    private static readonly LedgerPeriod ClosedPeriod = new(Timestamp.From(Start), Timestamp.From(Start.AddMonths(1)));

    public static Feature[] All { get; } =
    [
        new("receipt: of a transaction", "GetReceipt")
        {
            Http = t => t.Get($"transactions/{t.Payment}/receipt"),
            Client = t => t.Client.ReadReceiptAsync(t.Ledger, t.Payment),
            Grain = t => t.Grain.FindReceiptAsync(t.Payment, ReceiptOf.Latest, default),
            Cli = t => $"receipt get {t.Payment} --output {t.New}.receipt",
        },
        new("receipt: verify")
        {
            Before = async t =>
            {
                await SaveKeysAsync(t);
                await File.WriteAllBytesAsync(t.PathOf($"{t.New}.receipt"), await t.Setup.ReadReceiptAsync(t.Ledger, t.Payment));
            },
            Client = async t => await t.Client.VerifiedReceiptAsync(t.Ledger, t.Payment, trusted: await t.Client.ReadKeysAsync(t.Ledger)),
            Cli = t => $"receipt verify {t.New}.receipt --key {t.New}.keys",
        },
        new("receipt: of an account's opening", "GetAccountReceipt") { Http = t => t.Get($"accounts/{t.Customer}/receipt") },
        new("proof: of a balance", "GetBalanceProof")
        {
            Http = t => t.Get($"accounts/{t.Customer}/proof"),
            Client = t => t.Client.ReadBalanceProofAsync(t.Ledger, t.Customer),
            Grain = t => t.Grain.ProveBalanceAsync(t.Customer, null, default),
            Cli = t => $"statement get {t.Customer} --balance-only --output {t.New}.proof",
        },
        new("proof: of a balance with 365 postings", "GetStatementProof")
        {
            Http = t => t.Get($"accounts/{Saver}/statement"),
            Client = t => t.Client.ReadStatementProofAsync(t.Ledger, Saver),
            Grain = t => t.Grain.ProveBalanceAsync(Saver, 0, default),
            Cli = t => $"statement get {Saver} --output {t.New}.proof",
        },
        new("proof: verify a balance with 365 postings")
        {
            Before = async t =>
            {
                await SaveKeysAsync(t);
                await File.WriteAllBytesAsync(t.PathOf($"{t.New}.proof"), await t.Setup.ReadStatementProofAsync(t.Ledger, Saver));
            },
            Cli = t => $"statement verify {t.New}.proof --key {t.New}.keys",
        },
        new("proof: of a closed month", "ProveClosedBalance")
        {
            Http = t => t.Put($"accounts/{Cash}/proof/{Month}"),
            Client = t => t.Client.ProveClosedBalanceAsync(t.Ledger, Cash, ClosedMonth),
            Grain = t => t.Grain.ProveClosedBalanceAsync(Cash, ClosedMonth, default),
            Cli = t => $"receipt balance {Cash} --month {Month} --output {t.New}.proof",
        },
        new("proof: read that of a closed month", "GetClosedBalanceProof")
        {
            Before = t => t.Setup.ProveClosedBalanceAsync(t.Ledger, Cash, ClosedMonth),
            Http = t => t.Get($"accounts/{Cash}/proof/{Month}"),
        },
        new("proof: the statement of a closed month with 31 postings", "GetStatementFile")
        {
            Http = t => t.Get($"accounts/{Saver}/statement/files?period={Month}"),
            Client = t => t.Client.ReadStatementFilesAsync(t.Ledger, Saver, ClosedPeriod).ToListAsync().AsTask(),
            Cli = t => $"statement get {Saver} --month {Month} --output {t.New}.proof",
        },
        new("proof: list the proved balances", "GetStatedBalances")
        {
            Before = t => t.Setup.ReadBalanceProofAsync(t.Ledger, Shop),
            Http = t => t.List($"accounts/{Shop}/stated-balances"),
            Client = t => ReadAsync(t.Client.ListStatedBalancesAsync(t.Ledger, Shop, Page)),
            Cli = _ => $"statement list {Shop}",
        },
        new("chain: checkpoint", "GetCheckpoint")
        {
            Before = SaveKeysAsync,
            Http = t => t.Get("shards/0/checkpoint"),
            Client = t => t.Client.ReadCheckpointAsync(t.Ledger, 0),
            Grain = t => t.Grain.CheckpointAsync(0, default),
            Cli = t => $"checkpoint --key {t.New}.keys",
        },
        new("chain: checkpoint with a consistency proof", "GetCheckpoint")
        {
            Http = t => t.Get("shards/0/checkpoint?old=100"),
            Client = t => t.Client.ReadCheckpointProofAsync(t.Ledger, 0, oldSize: 100),
        },
        new("chain: block", "GetBlock")
        {
            Http = t => t.Get("shards/0/blocks/3"),
            Client = t => t.Client.ReadBlockAsync(t.Ledger, 0, 3),
            Grain = t => t.Grain.FindBlockAsync(0, 3, default),
        },
        new("chain: a block's votes", "GetBlockVotes") { Http = t => t.Get("shards/0/blocks/3/votes") },
        new("chain: a page of blocks", "GetBlocks") { Grows = true, Http = t => t.Get("shards/0/blocks?from=1") },
        new("log: checkpoint", "GetLogCheckpoint") { Http = t => t.Get("shards/0/log/checkpoint") },
        new("log: tile of hashes", "GetTile") { Http = t => t.Get("shards/0/log/tile/0/002") },
        new("log: tile of entries", "GetTile") { Http = t => t.Get("shards/0/log/tile/entries/002") },
        new("log: checkpoint of a timeline, refused as unknown", "GetLogCheckpointOfTimeline")
        {
            IsRefused = true,
            Http = t => t.Get("shards/0/timelines/0123abcd/log/checkpoint"),
        },
        new("log: tile of a timeline, refused as unknown", "GetTileOfTimeline")
        {
            IsRefused = true,
            Http = t => t.Get("shards/0/timelines/0123abcd/log/tile/0/002"),
        },
        new("signing key: verifier keys", "GetVerifierKeys")
        {
            Http = t => t.Get("key"),
            Client = t => t.Client.ReadKeysAsync(t.Ledger),
            Grain = t => t.Grain.VerifierKeysAsync(default),
        },
        new("signing key: changes", "GetKeyChanges")
        {
            Http = t => t.Get("key/changes"),
            Client = t => t.Client.ReadKeyChangesAsync(t.Ledger),
            Cli = _ => "signing-key changes",
        },
        new("signing key: history", "GetKeyHistory")
        {
            Http = t => t.Get("key/history"),
            Client = t => t.Client.ReadKeyHistoryAsync(t.Ledger),
            Grain = t => t.Grain.KeyHistoryAsync(default),
            Cli = _ => "signing-key history",
        },
        new("signing key: for witnesses", "GetLogKeys")
        {
            Http = t => t.Get("key/logs"),
            Client = t => t.Client.ReadLogKeysAsync(t.Ledger),
            Grain = t => t.Grain.LogKeysAsync(default),
            Cli = _ => "witness logs",
        },
    ];

    private static async Task SaveKeysAsync(Turn t) =>
        await File.WriteAllTextAsync(t.PathOf($"{t.New}.keys"), await t.Setup.ReadKeyHistoryAsync(t.Ledger));
}
