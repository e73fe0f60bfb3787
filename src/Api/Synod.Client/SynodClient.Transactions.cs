using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Synod.Client;

/// <content>Transactions.</content>
public sealed partial class SynodClient
{
    /// <summary>The most items of one batch.</summary>
    public const int MaxBatch = 8_192;

    /// <inheritdoc/>
    public Task<Written<TransactionDetails>> SubmitAsync(
        LedgerName ledger, SubmitTransaction transaction, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        if (_direct is not null)
        {
            return _direct.WriteAsync(ledger, transaction, transaction.Id, cancellationToken);
        }

        return Released.RefuseAsync(WriteAsync(
            ApiRequest.Post(ApiPath.Transactions(ledger), TransactionRequest.From(transaction), WireJson.Default.TransactionRequest),
            SynodJson.Default.TransactionDetails,
            cancellationToken));
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<ItemResult>> SubmitManyAsync(
        LedgerName ledger, IReadOnlyList<SubmitTransaction> transactions, CancellationToken cancellationToken = default) =>
        ClientTracing.RunAsync(ledger, () => _direct?.SubmitManyAsync(ledger, transactions, cancellationToken) ?? SubmitEachAsync(
            transactions,
            open => ApiRequest.Post(
                ApiPath.Transactions(ledger), [.. open.Select(TransactionRequest.From)], WireJson.Default.TransactionRequestArray),
            (_, answer) => ReadJson(answer),
            cancellationToken));

    /// <inheritdoc/>
    public Task<IReadOnlyList<ItemResult>> SubmitBulkAsync(
        LedgerName ledger, IReadOnlyList<SubmitTransaction> transactions, CancellationToken cancellationToken = default) =>
        ClientTracing.RunAsync(ledger, () => _direct?.SubmitManyAsync(ledger, transactions, cancellationToken) ?? SubmitEachAsync(
            transactions,
            open => ApiRequest.PostBytes(
                ApiPath.Transactions(ledger), BulkTransactions.Encode(open), BulkTransactions.MediaType, BulkResults.MediaType),
            ReadBulk,
            cancellationToken));

    /// <inheritdoc/>
    public Task<IReadOnlyList<ItemResult>> SubmitBatchAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, bool atomic = false, bool preview = false,
        CancellationToken cancellationToken = default) => ClientTracing.RunAsync(ledger, () =>
        _direct?.SubmitBatchAsync(ledger, commands, atomic, preview, cancellationToken) ?? RepeatedBatch.SubmitAsync(
            commands,
            items => SendBatchAsync(
                _sender,
                ledger,
                JsonSerializer.SerializeToUtf8Bytes(
                    new(atomic, preview, [.. items.Select(ItemRequest.From)]), WireJson.Default.BatchRequest),
                preview,
                cancellationToken),
            _options.BeginRetries,
            cancellationToken,
            areTogether: atomic || preview));

    /// <inheritdoc/>
    public async Task<IReadOnlyList<ItemResult>> SubmitBatchJsonAsync(
        LedgerName ledger, JsonObject request, CancellationToken cancellationToken = default)
    {
        var sender = RemoteSender("An embedded ledger takes no batch as JSON. Use SubmitBatchAsync.");
        ArgumentNullException.ThrowIfNull(request);
        var isPreview = request["preview"]?.GetValueKind() == JsonValueKind.True;
        return SynodItemsFailedException.ThrowIfAny(
            await SendBatchAsync(sender, ledger, Encoding.UTF8.GetBytes(request.ToJsonString()), isPreview, cancellationToken));
    }

    /// <inheritdoc/>
    public async Task<TransactionDetails> ReadTransactionAsync(
        LedgerName ledger, TransactionId id, bool local = false, CancellationToken cancellationToken = default)
    {
        if (_direct is not null)
        {
            return await _direct.ReadTransactionAsync(ledger, id, local, cancellationToken).ConfigureAwait(false);
        }

        var path = WithQuery(ApiPath.Transaction(ledger, id), ConsistencyQuery(local));
        return await _sender.AskAsync(ApiRequest.Get(path), SynodJson.Default.TransactionDetails, cancellationToken);
    }

    /// <inheritdoc/>
    public ApiList<TransactionDetails> ListTransactionsAsync(
        LedgerName ledger, TransactionQuery? query = null, int pageSize = MaxPage, CancellationToken cancellationToken = default)
    {
        query ??= new TransactionQuery();
        return ListOf<TransactionPage, TransactionDetails>(
            ApiPath.Transactions(ledger), WireJson.Default.TransactionPage, cancellationToken,
            [
                // An empty list must be refused, and not be taken for "any".
                .. query.Ids is [] ? ["id="] : (query.Ids ?? []).Select(id => Query("id", id.Value)),
                query.Search is null ? "" : Query("search", query.Search),
                query.Reference.Value.Length == 0 ? "" : Query("reference", query.Reference.Value),
                query.OriginalReference.Value.Length == 0 ? "" : Query("originalReference", query.OriginalReference.Value),
                Query("partOf", query.PartOf),
                .. MetadataQuery(query.Metadata),
                .. query.Without.Select(key => "without=" + Uri.EscapeDataString(key)),
                Query("account", query.Account),
                query.Author is null ? "" : Query("author", query.Author),
                query.Status is null ? "" : Query("status", query.Status.Value.ToString().ToLowerInvariant()),
                query.Reversed is { } reversed ? Query("reversed", reversed ? "true" : "false") : "",
                Query("asset", query.Asset),
                Query("minAmount", query.MinAmount),
                Query("maxAmount", query.MaxAmount),
                Query("sum", query.Sum),
                query.PostedAmounts is { } isPosted ? Query("postedAmounts", isPosted ? "true" : "false") : "",
                query.IsByDate ? OrderQuery(StatementOrder.NewestDateFirst) : "",
                Query("effectiveFrom", query.EffectiveFrom),
                Query("effectiveBefore", query.EffectiveBefore),
                PageSizeQuery(pageSize),
            ]);
    }

    /// <inheritdoc/>
    public Task<Written<TransactionDetails>> PostAsync(
        LedgerName ledger, TransactionId id, IReadOnlyList<Amount>? amounts = null,
        CancellationToken cancellationToken = default) => PostAsync(ledger, new PostPending(id, amounts), cancellationToken);

    /// <inheritdoc/>
    public Task<Written<TransactionDetails>> PostAsync(
        LedgerName ledger, PostPending post, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(post);
        if (_direct is not null)
        {
            return _direct.WriteAsync(ledger, post, post.Id, cancellationToken);
        }

        var path = ApiPath.Transaction(ledger, post.Id) + "/post";
        var request = post is { Amounts: null, EffectiveAt: null, Total: null }
            ? ApiRequest.Post(path)
            : ApiRequest.Post(path, new PostRequest(null, post.Amounts, post.EffectiveAt, post.Total), WireJson.Default.PostRequest);
        return WriteAsync(request, SynodJson.Default.TransactionDetails, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<Written<TransactionDetails>> CaptureAsync(
        LedgerName ledger, CapturePending capture, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(capture);
        if (_direct is not null)
        {
            return _direct.WriteAsync(ledger, capture, capture.Id, cancellationToken);
        }

        var body = new PostRequest(capture.Id, capture.Amounts, capture.EffectiveAt, capture.Total);
        return WriteAsync(
            ApiRequest.Post(ApiPath.Transaction(ledger, capture.Reservation) + "/post", body, WireJson.Default.PostRequest),
            SynodJson.Default.TransactionDetails,
            cancellationToken);
    }

    /// <inheritdoc/>
    public Task<Written<TransactionDetails>> VoidAsync(
        LedgerName ledger, TransactionId id, CancellationToken cancellationToken = default) =>
        _direct?.WriteAsync(ledger, new VoidPending(id), id, cancellationToken) ?? WriteAsync(
            ApiRequest.Post(ApiPath.Transaction(ledger, id) + "/void"),
            SynodJson.Default.TransactionDetails,
            cancellationToken);

    /// <inheritdoc/>
    public Task<Written<TransactionDetails>> ReverseAsync(
        LedgerName ledger, ReverseTransaction reversal, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(reversal);
        if (_direct is not null)
        {
            return _direct.WriteAsync(ledger, reversal, reversal.Id, cancellationToken);
        }

        var body = ReverseRequest.From(reversal);
        return Released.RefuseAsync(WriteAsync(
            ApiRequest.Post(ApiPath.Transaction(ledger, reversal.Reverses) + "/reverse", body, WireJson.Default.ReverseRequest),
            SynodJson.Default.TransactionDetails,
            cancellationToken));
    }

    /// <inheritdoc/>
    public async Task<TransactionDetails> ChangeMetadataAsync(
        LedgerName ledger, ChangeMetadata change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        if (_direct is not null)
        {
            return await ClientTracing.RunAsync(ledger, () => _direct.ChangeMetadataAsync(ledger, change, cancellationToken))
                .ConfigureAwait(false);
        }

        var body = MarkRequest.From(change);
        return change.Revision is null
            ? await ClientTracing.RunAsync(
                ledger, () => Revisions.ChangeNewestAsync(ReadRevisionAsync, SendAsync, ProblemCodes.MetadataChanged))
            : await SendAsync(change.Revision);

        async Task<int> ReadRevisionAsync() => (await ReadTransactionAsync(ledger, change.Id, local: false, cancellationToken)).Revision;

        async Task<TransactionDetails> SendAsync(int? revision) => await _sender.AskAsync(
            ApiRequest.Patch(ApiPath.Transaction(ledger, change.Id), body with { Revision = revision }, WireJson.Default.MarkRequest),
            SynodJson.Default.TransactionDetails,
            cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<MetadataHistory> ReadMetadataHistoryAsync(
        LedgerName ledger, TransactionId id, CancellationToken cancellationToken = default) => await _sender.AskAsync(
            ApiRequest.Get(ApiPath.Transaction(ledger, id) + "/metadata"), SynodJson.Default.MetadataHistory, cancellationToken);

    private Task<IReadOnlyList<ItemResult>> SubmitEachAsync<T>(
        IReadOnlyList<T> items,
        Func<IReadOnlyList<T>, ApiRequest> request,
        Func<IReadOnlyList<T>, ApiAnswer, IReadOnlyList<ItemResult>> read,
        CancellationToken cancellationToken) => RepeatedBatch.SubmitAsync(
            items,
            async asked => RepeatedBatch.ResultsOf(
                await _sender.SendAsync(request(asked), cancellationToken), answer => read(asked, answer)),
            _options.BeginRetries,
            cancellationToken);

    private static async Task<IReadOnlyList<ItemResult>> SendBatchAsync(
        ApiSender sender, LedgerName ledger, byte[] body, bool isPreview, CancellationToken cancellationToken,
        [CallerMemberName] string method = "")
    {
        var request = ApiRequest.Post(ApiPath.Ledger(ledger) + "/batches") with { Body = body, IsWrite = !isPreview };
        return RepeatedBatch.ResultsOf(await sender.SendAsync(request, cancellationToken, method), ReadJson);
    }

    private static IReadOnlyList<ItemResult> ReadJson(ApiAnswer answer) => answer.Read(WireJson.Default.ItemResults).Results;

    private static ItemResult[] ReadBulk(IReadOnlyList<SubmitTransaction> transactions, ApiAnswer answer)
    {
        BulkResult[] results;
        try
        {
            results = BulkResults.Decode(answer.Body);
        }
        catch (FormatException exception)
        {
            throw answer.Unreadable(exception);
        }

        // The caller checks that the number of results matches.
        return [.. results.Select((result, i) => ItemOf(i < transactions.Count ? transactions[i].Id.Value : null, result))];
    }

    private static ItemResult ItemOf(string? id, BulkResult result) => result.IsDone
        ? new ItemResult(id, result.Status, result.Shard, result.Height, result.Index)
        : new ItemResult(id, result.Status, Problem: Problem.Of(result.Problem, result.Detail));
}
