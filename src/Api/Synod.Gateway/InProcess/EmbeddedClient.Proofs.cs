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
        ReadProofAsync(ledger, call => call.ReadReceiptAsync(ledger, id, EntriesOf(of)), cancellationToken);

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
            ledger, async call => (await call.SendAsync(new ProveMonth(ledger, id, month, MayState: true))).Receipt, cancellationToken);

    public Task<byte[]> ReadStatementProofAsync(LedgerName ledger, AccountId id, ulong from, CancellationToken cancellationToken) =>
        ProveAsync(ledger, id, from, cancellationToken);

    public async IAsyncEnumerable<StatedBalanceDetails> ListStatedBalancesAsync(
        LedgerName ledger, AccountId id, int pageSize, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        CheckPageSize(pageSize);
        await foreach (var page in PagesAsync<StatementPage, ulong>(
            (call, before) => call.AskAboutAsync<StatementPage>(ledger, id, new ListStatedBalances(id, before, pageSize)),
            page => page.Next, cancellationToken))
        {
            foreach (var balance in ResponseMapper.StatedBalancesOf(page))
            {
                yield return balance;
            }
        }
    }

    public Task<IReadOnlyList<VerifierKey>> ReadKeysAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<VerifierKey>>(
            async call => [.. (await call.AskAsync(ledger, new ListVerifierKeys())).Select(VerifierKey.Parse)],
            cancellationToken);

    public Task<string> ReadKeyChangesAsync(LedgerName ledger, CancellationToken cancellationToken) => AskAsync(
        async call => string.Concat(await call.AskAsync(ledger, new ListKeyChanges())), cancellationToken);

    public Task<string> ReadKeyHistoryAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        AskAsync(async call => await call.AskAsync(ledger, new ReadKeyHistory()), cancellationToken);

    public Task<string> ReadLogKeysAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        AskAsync(async call => await call.AskAsync(ledger, new ListLogKeys()), cancellationToken);

    public Task<string> ReadCheckpointAsync(LedgerName ledger, int shard, CancellationToken cancellationToken) => AskAsync(
        async call => await call.AskAsync(ledger, new FindCheckpoint(shard))
            ?? throw ClientExceptions.Of(NotFoundProblems.Shard(ledger, shard)),
        cancellationToken);

    public Task<CheckpointProof> ReadCheckpointProofAsync(
        LedgerName ledger, int shard, ulong oldSize, CancellationToken cancellationToken) => AskAsync(
        async call => CheckpointProof.Parse(Encoding.UTF8.GetBytes(
            await call.AskAsync(ledger, new ProveCheckpoint(shard, oldSize))
            ?? throw ClientExceptions.Of(NotFoundProblems.Shard(ledger, shard)))),
        cancellationToken);

    public Task<byte[]> ReadBlockAsync(LedgerName ledger, int shard, ulong height, CancellationToken cancellationToken) => AskAsync(
        async call => (await call.AskAsync(ledger, new FindBlock(shard, height))
            ?? throw ClientExceptions.Of(NotFoundProblems.Block(ledger, shard, height))).ToArray(),
        cancellationToken);

    private Task<byte[]> ProveAsync(LedgerName ledger, AccountId id, ulong? from, CancellationToken cancellationToken) => ReadProofAsync(
        ledger,
        async call =>
        {
            var proof = await call.AskAboutAsync<BalanceProof>(ledger, id, new ProveBalance(id, from));
            ClientExceptions.ThrowIfMalformed(proof.Problem);
            return proof.File!;
        },
        cancellationToken);

    private Task<byte[]> ReadProofAsync(LedgerName ledger, Func<LedgerCall, Task<string>> read, CancellationToken cancellationToken) =>
        AskAsync(
            options.Witnessed ? CallKind.Unlimited : CallKind.Ordinary,
            async call =>
            {
                var file = await read(call);
                var witnessed = options.Witnessed ? await call.AskAsync(ledger, ProveWitnessed.Of(file)) : null;
                ClientExceptions.ThrowIfMalformed(witnessed?.Problem);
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
