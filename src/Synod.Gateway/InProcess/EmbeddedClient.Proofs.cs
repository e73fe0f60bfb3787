using System.Runtime.CompilerServices;
using System.Text;
using Synod.Client;
using Synod.Gateway;
using Synod.Proofs;

namespace Synod.Embedded;

/// <content>Receipts, keys, checkpoints and blocks.</content>
internal sealed partial class EmbeddedClient
{
    public Task<byte[]> ReadReceiptAsync(LedgerName ledger, TransactionId id, ReceiptSubject of, CancellationToken cancellationToken) =>
        ReadProofAsync(
            ledger,
            async ledgers => await ledgers.AskAsync(ledger, new FindReceipt(id, EntriesOf(of)), cancellationToken)
                ?? throw Failures.Of(Missing.Transaction(ledger, id)),
            cancellationToken);

    public async Task<TransactionReceipt> VerifiedReceiptAsync(
        LedgerName ledger, TransactionId id, ReceiptSubject of, IReadOnlyList<VerifierKey>? trusted, CancellationToken cancellationToken)
    {
        var keys = options.KeysOr(trusted);
        var file = await ReadReceiptAsync(ledger, id, of, cancellationToken);
        return await TransactionReceipt.VerifyAsync(
            file, keys, options.Witnesses, ledger, id, of, () => ReadKeyChangesAsync(ledger, cancellationToken));
    }

    public Task<byte[]> ReadBalanceProofAsync(LedgerName ledger, AccountId id, CancellationToken cancellationToken) =>
        ProveAsync(ledger, id, null, cancellationToken);

    public Task<byte[]> ProveClosedBalanceAsync(LedgerName ledger, AccountId id, DateOnly month, CancellationToken cancellationToken) =>
        ReadProofAsync(
            ledger, async ledgers => (await new ProveMonth(ledger, id, month, MayState: true).RunAsync(ledgers, cancellationToken)).Receipt,
            cancellationToken);

    public Task<byte[]> ReadStatementProofAsync(LedgerName ledger, AccountId id, ulong from, CancellationToken cancellationToken) =>
        ProveAsync(ledger, id, from, cancellationToken);

    public async IAsyncEnumerable<StatedBalanceDetails> ListStatedBalancesAsync(
        LedgerName ledger, AccountId id, int pageSize, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        CheckPageSize(pageSize);
        await foreach (var page in PagesAsync<StatementPage, ulong>(
            async (ledgers, before) => await ledgers.AskAsync(ledger, new ListStatedBalances(id, before, pageSize), cancellationToken)
                ?? throw Failures.Of(Missing.Account(ledger, id)),
            page => page.Next, cancellationToken))
        {
            foreach (var balance in Details.StatedBalancesOf(page))
            {
                yield return balance;
            }
        }
    }

    public Task<IReadOnlyList<VerifierKey>> ReadKeysAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<VerifierKey>>(
            async ledgers => [.. (await ledgers.AskAsync(ledger, new ListVerifierKeys(), cancellationToken)).Select(VerifierKey.Parse)],
            cancellationToken);

    public Task<string> ReadKeyChangesAsync(LedgerName ledger, CancellationToken cancellationToken) => AskAsync(
        async ledgers => string.Concat(await ledgers.AskAsync(ledger, new ListKeyChanges(), cancellationToken)), cancellationToken);

    public Task<string> ReadKeyHistoryAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        AskAsync(async ledgers => await ledgers.AskAsync(ledger, new ReadKeyHistory(), cancellationToken), cancellationToken);

    public Task<string> ReadLogKeysAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        AskAsync(async ledgers => await ledgers.AskAsync(ledger, new ListLogKeys(), cancellationToken), cancellationToken);

    public Task<string> ReadCheckpointAsync(LedgerName ledger, int shard, CancellationToken cancellationToken) => AskAsync(
        async ledgers => await ledgers.AskAsync(
            ledger, new FindCheckpoint(shard), cancellationToken) ?? throw Failures.Of(Missing.Shard(ledger, shard)),
        cancellationToken);

    public Task<CheckpointProof> ReadCheckpointProofAsync(
        LedgerName ledger, int shard, ulong oldSize, CancellationToken cancellationToken) => AskAsync(
        async ledgers => CheckpointProof.Parse(Encoding.UTF8.GetBytes(
            await ledgers.AskAsync(ledger, new ProveCheckpoint(shard, oldSize), cancellationToken)
            ?? throw Failures.Of(Missing.Shard(ledger, shard)))),
        cancellationToken);

    public Task<byte[]> ReadBlockAsync(LedgerName ledger, int shard, ulong height, CancellationToken cancellationToken) => AskAsync(
        async ledgers => (await ledgers.AskAsync(ledger, new FindBlock(shard, height), cancellationToken)
            ?? throw Failures.Of(Missing.Block(ledger, shard, height))).ToArray(),
        cancellationToken);

    private Task<byte[]> ProveAsync(LedgerName ledger, AccountId id, ulong? from, CancellationToken cancellationToken) => ReadProofAsync(
        ledger,
        async ledgers =>
        {
            var proof = await ledgers.AskAsync(
                ledger, new ProveBalance(id, from), cancellationToken) ?? throw Failures.Of(Missing.Account(ledger, id));
            Failures.ThrowIfMalformed(proof.Problem);
            return proof.File!;
        },
        cancellationToken);

    private Task<byte[]> ReadProofAsync(LedgerName ledger, Func<ILedgerService, Task<string>> read, CancellationToken cancellationToken) =>
        AskAsync(
            async ledgers =>
            {
                var file = await read(ledgers);
                var witnessed = options.Witnessed ? await ledgers.AskAsync(ledger, ProveWitnessed.Of(file), cancellationToken) : null;
                Failures.ThrowIfMalformed(witnessed?.Problem);
                return Encoding.UTF8.GetBytes(witnessed?.File ?? file);
            },
            cancellationToken);

    private static ReceiptOf EntriesOf(ReceiptSubject subject) => subject switch
    {
        ReceiptSubject.Creation => ReceiptOf.Creation,
        ReceiptSubject.Metadata => ReceiptOf.Metadata,
        _ => ReceiptOf.Latest,
    };
}
