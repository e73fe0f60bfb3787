using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Synod.Proofs;

namespace Synod.Client;

/// <content>Receipts, keys, checkpoints and blocks: the means to verify a ledger without trusting the service.</content>
public sealed partial class SynodClient
{
    private const string PlainText = "text/plain";
    private const string StatementFiles = "/statement/files";

    private string WitnessedQuery => _options.Witnessed ? "witnessed=true" : "";

    /// <inheritdoc/>
    public async Task<byte[]> ReadReceiptAsync(
        LedgerName ledger, TransactionId id, ReceiptSubject of = ReceiptSubject.Latest,
        CancellationToken cancellationToken = default)
    {
        var path = WithQuery(ApiPath.Transaction(ledger, id) + "/receipt", WitnessedQuery, of switch
        {
            ReceiptSubject.Creation => "of=creation",
            ReceiptSubject.Metadata => "of=metadata",
            _ => "",
        });
        return (await _sender.SendAsync(ApiRequest.Get(path, PlainText), cancellationToken)).Body;
    }

    /// <inheritdoc/>
    public async Task<TransactionReceipt> VerifiedReceiptAsync(
        LedgerName ledger, TransactionId id, ReceiptSubject of = ReceiptSubject.Latest,
        IReadOnlyList<VerifierKey>? trusted = null, CancellationToken cancellationToken = default)
    {
        var keys = _options.KeysOr(trusted);
        var file = await ReadReceiptAsync(ledger, id, of, cancellationToken);
        return await TransactionReceipt.VerifyAsync(
            file, keys, _options.Witnesses, ledger, id, of, () => ReadKeyChangesAsync(ledger, cancellationToken));
    }

    /// <inheritdoc/>
    public async Task<byte[]> ReadBalanceProofAsync(LedgerName ledger, AccountId id, CancellationToken cancellationToken = default)
    {
        var path = WithQuery(ApiPath.Account(ledger, id) + "/proof", WitnessedQuery);
        return (await _sender.SendAsync(ApiRequest.Get(path, PlainText), cancellationToken)).Body;
    }

    /// <inheritdoc/>
    public async Task<byte[]> ProveClosedBalanceAsync(
        LedgerName ledger, AccountId id, DateOnly month, CancellationToken cancellationToken = default)
    {
        var path = WithQuery(
            string.Create(CultureInfo.InvariantCulture, $"{ApiPath.Account(ledger, id)}/proof/{month:yyyy-MM}"), WitnessedQuery);
        return (await _sender.SendAsync(new ApiRequest(HttpMethod.Put, path, null, PlainText, IsWrite: true), cancellationToken)).Body;
    }

    /// <inheritdoc/>
    public async Task<byte[]> ReadStatementProofAsync(
        LedgerName ledger, AccountId id, ulong from = 0, CancellationToken cancellationToken = default)
    {
        var path = WithQuery(
            ApiPath.Account(ledger, id) + "/statement", string.Create(CultureInfo.InvariantCulture, $"from={from}"), WitnessedQuery);
        return (await _sender.SendAsync(ApiRequest.Get(path, PlainText), cancellationToken)).Body;
    }

    /// <inheritdoc/>
    public async Task<VerifiedStatement> ReadVerifiedStatementAsync(
        LedgerName ledger, AccountId id, DateOnly month, Stream? copy = null, IReadOnlyList<VerifierKey>? trusted = null,
        CancellationToken cancellationToken = default)
    {
        var pinned = _options.KeysOr(trusted);
        var period = await this.ReadMonthAsync(ledger, month, cancellationToken);
        var keys = TransactionReceipt.Follow(pinned, await ReadKeyChangesAsync(ledger, cancellationToken));
        var expected = ExpectedStatement.OfDates(ledger, id, period.From, period.Before!.Value);
        var verifier = new StatementVerifier(expected, keys, _options.Witnesses);
        await foreach (var file in ReadStatementFilesAsync(ledger, id, period, cancellationToken))
        {
            verifier.Add(file);
            if (copy is not null)
            {
                await copy.WriteAsync(file, cancellationToken);
            }
        }

        return verifier.Finish();
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<byte[]> ReadStatementFilesAsync(
        LedgerName ledger, AccountId id, LedgerPeriod period, CancellationToken cancellationToken = default) =>
        ReadFilesAsync(ApiPath.Account(ledger, id) + StatementFiles, PeriodQuery(period), cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<byte[]> ReadRecordedStatementFilesAsync(
        LedgerName ledger, AccountId id, ulong from = 0, ulong? to = null, CancellationToken cancellationToken = default)
    {
        var query = JoinQuery([Query<ulong>("from", from), Query("to", to)]);
        return ReadFilesAsync(ApiPath.Account(ledger, id) + StatementFiles, query, cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<StatedBalanceDetails> ListStatedBalancesAsync(
        LedgerName ledger, AccountId id, int pageSize = MaxPage, CancellationToken cancellationToken = default) =>
        ListOf<StatedBalancePage, StatedBalanceDetails>(
            ApiPath.Account(ledger, id) + "/stated-balances", WireJson.Default.StatedBalancePage, cancellationToken,
            PageSizeQuery(pageSize));

    /// <inheritdoc/>
    public async Task<IReadOnlyList<VerifierKey>> ReadKeysAsync(
        LedgerName ledger, CancellationToken cancellationToken = default)
    {
        var text = await ReadTextAsync(ApiPath.Ledger(ledger) + "/key", cancellationToken).ConfigureAwait(false);
        try
        {
            return [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(VerifierKey.Parse)];
        }
        catch (FormatException exception)
        {
            throw new SynodProtocolException("The service's keys are not verifier keys: " + exception.Message, exception);
        }
    }

    /// <inheritdoc/>
    public async Task<string> ReadKeyChangesAsync(LedgerName ledger, CancellationToken cancellationToken = default)
    {
        var changes = await ReadTextAsync(ApiPath.Ledger(ledger) + "/key/changes", cancellationToken).ConfigureAwait(false);

        // Refuses a key outside a signed note, which would be trusted at the end of a file of keys.
        _ = TransactionReceipt.Follow([], changes);
        return changes;
    }

    /// <inheritdoc/>
    public Task<string> ReadKeyHistoryAsync(LedgerName ledger, CancellationToken cancellationToken = default) =>
        ReadTextAsync(ApiPath.Ledger(ledger) + "/key/history", cancellationToken);

    /// <inheritdoc/>
    public Task<string> ReadLogKeysAsync(LedgerName ledger, CancellationToken cancellationToken = default) =>
        ReadTextAsync(ApiPath.Ledger(ledger) + "/key/logs", cancellationToken);

    /// <inheritdoc/>
    public Task<string> ReadCheckpointAsync(LedgerName ledger, int shard, CancellationToken cancellationToken = default) =>
        ReadTextAsync(ApiPath.Shard(ledger, shard) + "/checkpoint", cancellationToken);

    /// <inheritdoc/>
    public async Task<CheckpointProof> ReadCheckpointProofAsync(
        LedgerName ledger, int shard, ulong oldSize, CancellationToken cancellationToken = default)
    {
        var path = string.Create(CultureInfo.InvariantCulture, $"{ApiPath.Shard(ledger, shard)}/checkpoint?old={oldSize}");
        return CheckpointProof.Parse((await _sender.SendAsync(ApiRequest.Get(path, PlainText), cancellationToken)).Body);
    }

    /// <inheritdoc/>
    public async Task<byte[]> ReadBlockAsync(
        LedgerName ledger, int shard, ulong height, CancellationToken cancellationToken = default)
    {
        var request = ApiRequest.Get(ApiPath.Block(ledger, shard, height), "application/octet-stream");
        return (await _sender.SendAsync(request, cancellationToken)).Body;
    }

    /// <summary>Reads a page of blocks, as a follower does.</summary>
    internal async Task<byte[]> ReadBlockPageAsync(LedgerName ledger, int shard, ulong from, CancellationToken cancellationToken)
    {
        var request = ApiRequest.Get(ApiPath.BlockPage(ledger, shard, from), "application/octet-stream");
        return (await _sender.SendAsync(request, cancellationToken)).Body;
    }

    private async IAsyncEnumerable<byte[]> ReadFilesAsync(
        string path, string query, [EnumeratorCancellation] CancellationToken cancellationToken, [CallerMemberName] string method = "")
    {
        var address = WithQuery(path, query, WitnessedQuery);
        while (address is not null)
        {
            var answer = await _sender.SendAsync(ApiRequest.Get(address, PlainText), cancellationToken, method);
            yield return answer.Body;
            address = answer.NextPage is { } next ? path + next : null;
        }
    }

    private async Task<string> ReadTextAsync(string path, CancellationToken cancellationToken, [CallerMemberName] string method = "")
    {
        var answer = await _sender.SendAsync(ApiRequest.Get(path, PlainText), cancellationToken, method);
        return Encoding.UTF8.GetString(answer.Body);
    }
}
