using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Synod.Client;

/// <content>Transactions.</content>
public sealed partial class SynodClient
{
    /// <summary>The most items of one batch.</summary>
    public const int MaxBatch = 8_192;

    /// <summary>Posts or reserves a transaction, exactly once however often it is repeated.</summary>
    public Task<Written<TransactionDetails>> SubmitAsync(
        LedgerName ledger, SubmitTransaction transaction, CancellationToken cancellationToken = default) => WriteAsync(
            ApiRequest.Post(
                ApiPath.Transactions(ledger), TransactionRequest.From(transaction), WireJson.Default.TransactionRequest),
            SynodJson.Default.TransactionDetails,
            cancellationToken);

    /// <summary>
    /// Submits many independent transactions, at most <see cref="MaxBatch"/>, each with its own result, in order. Items that fail
    /// transiently are retried. If they still fail at the end, their status says so (429, 503, 504).
    /// </summary>
    public Task<IReadOnlyList<ItemResult>> SubmitManyAsync(
        LedgerName ledger, IReadOnlyList<SubmitTransaction> transactions, CancellationToken cancellationToken = default) =>
        SubmitEachAsync(
            transactions,
            open => ApiRequest.Post(
                ApiPath.Transactions(ledger), [.. open.Select(TransactionRequest.From)], WireJson.Default.TransactionRequestArray),
            (_, answer) => ReadJson(answer),
            cancellationToken);

    /// <summary>
    /// The same as <see cref="SubmitManyAsync"/> in a binary format (docs/reference/formats.md, "Bulk transactions"). It costs both sides a
    /// fraction of JSON, and is meant for large volumes. Its problems have no title.
    /// </summary>
    public Task<IReadOnlyList<ItemResult>> SubmitBulkAsync(
        LedgerName ledger, IReadOnlyList<SubmitTransaction> transactions, CancellationToken cancellationToken = default) =>
        SubmitEachAsync(
            transactions,
            open => ApiRequest.PostBytes(
                ApiPath.Transactions(ledger), BulkTransactions.Encode(open), BulkTransactions.MediaType, BulkResults.MediaType),
            ReadBulk,
            cancellationToken);

    /// <summary>
    /// Opens, submits, posts, voids and reverses in one request, with a result for each item. Without a switch the items are independent,
    /// as in <see cref="SubmitManyAsync"/>. With one there are at most 1,000, and one shard has to decide them (422 <c>batch-apart</c>).
    /// </summary>
    /// <param name="commands">The items.</param>
    /// <param name="atomic">True if all take effect, or none. A refusal is then thrown, with its <see cref="Problem.Item"/>.</param>
    /// <param name="preview">True to learn the outcome, and change nothing. A single item may cross shards.</param>
    public Task<IReadOnlyList<ItemResult>> SubmitBatchAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, bool atomic = false, bool preview = false,
        CancellationToken cancellationToken = default) => RepeatedBatch.SubmitAsync(
            commands,
            items => SendBatchAsync(
                ledger,
                JsonSerializer.SerializeToUtf8Bytes(
                    new(atomic, preview, [.. items.Select(ItemRequest.From)]), WireJson.Default.BatchRequest),
                preview,
                cancellationToken),
            _sender.Begin,
            cancellationToken,
            _ => atomic || preview);

    /// <summary>Sends a batch that is the API's JSON already, over HTTP only. Single items are not retried.</summary>
    public Task<IReadOnlyList<ItemResult>> SubmitBatchJsonAsync(
        LedgerName ledger, JsonObject request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        var isPreview = request["preview"]?.GetValueKind() == JsonValueKind.True;
        return SendBatchAsync(ledger, Encoding.UTF8.GetBytes(request.ToJsonString()), isPreview, cancellationToken);
    }

    /// <summary>A transaction.</summary>
    /// <param name="local">True to read the server's own state without confirmation by a majority. The result may be stale.</param>
    public async Task<TransactionDetails> ReadTransactionAsync(
        LedgerName ledger, TransactionId id, bool local = false, CancellationToken cancellationToken = default)
    {
        var path = WithQuery(ApiPath.Transaction(ledger, id), ConsistencyQuery(local));
        return await _sender.AskAsync(ApiRequest.Get(path), SynodJson.Default.TransactionDetails, cancellationToken);
    }

    /// <summary>
    /// Transactions, newest first by the time of their blocks or, if the query says so, by their dates. A page is in memory at a time.
    /// </summary>
    /// <param name="query">Which transactions; null for all.</param>
    /// <param name="pageSize">How many transactions to ask for at a time, 1 to <see cref="MaxPage"/>.</param>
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
                query.PostedAmounts ? Query("postedAmounts", "true") : "",
                query.IsByDate ? OrderQuery(StatementOrder.NewestDateFirst) : "",
                Query("effectiveFrom", query.EffectiveFrom),
                Query("effectiveBefore", query.EffectiveBefore),
                PageSizeQuery(pageSize),
            ]);
    }

    /// <summary>Posts a reservation.</summary>
    /// <param name="id">The reservation.</param>
    /// <param name="amounts">One amount for each transfer, to post in part; null for all of it.</param>
    public Task<Written<TransactionDetails>> PostAsync(
        LedgerName ledger, TransactionId id, IReadOnlyList<Amount>? amounts = null,
        CancellationToken cancellationToken = default) => PostAsync(ledger, new PostPending(id, amounts), cancellationToken);

    /// <summary>Posts a reservation.</summary>
    public Task<Written<TransactionDetails>> PostAsync(
        LedgerName ledger, PostPending post, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(post);
        var path = ApiPath.Transaction(ledger, post.Id) + "/post";
        var request = post is { Amounts: null, EffectiveAt: null, Total: null }
            ? ApiRequest.Post(path)
            : ApiRequest.Post(path, new PostRequest(null, post.Amounts, post.EffectiveAt, post.Total), WireJson.Default.PostRequest);
        return WriteAsync(request, SynodJson.Default.TransactionDetails, cancellationToken);
    }

    /// <summary>
    /// Posts a part of a reservation as a transaction of its own, and returns that transaction. The rest stays reserved.
    /// </summary>
    public Task<Written<TransactionDetails>> CaptureAsync(
        LedgerName ledger, CapturePending capture, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(capture);
        var body = new PostRequest(capture.Id, capture.Amounts, capture.EffectiveAt, capture.Total);
        return WriteAsync(
            ApiRequest.Post(ApiPath.Transaction(ledger, capture.Reservation) + "/post", body, WireJson.Default.PostRequest),
            SynodJson.Default.TransactionDetails,
            cancellationToken);
    }

    /// <summary>Releases a reservation.</summary>
    public Task<Written<TransactionDetails>> VoidAsync(
        LedgerName ledger, TransactionId id, CancellationToken cancellationToken = default) => WriteAsync(
            ApiRequest.Post(ApiPath.Transaction(ledger, id) + "/void"),
            SynodJson.Default.TransactionDetails,
            cancellationToken);

    /// <summary>
    /// Undoes a posted transaction, or a part of it, by a new one, and returns the new one. With
    /// <see cref="ReverseTransaction.Pending"/> that is a reservation, to be posted or voided.
    /// </summary>
    public Task<Written<TransactionDetails>> ReverseAsync(
        LedgerName ledger, ReverseTransaction reversal, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(reversal);
        var body = ReverseRequest.From(reversal);
        return WriteAsync(
            ApiRequest.Post(ApiPath.Transaction(ledger, reversal.Reverses) + "/reverse", body, WireJson.Default.ReverseRequest),
            SynodJson.Default.TransactionDetails,
            cancellationToken);
    }

    /// <summary>
    /// Marks a transaction: sets and removes pairs of its metadata, in closed books too. If the metadata is not at the revision that the
    /// change names, nothing changes (409 <c>metadata-changed</c>).
    /// </summary>
    public async Task<TransactionDetails> ChangeMetadataAsync(
        LedgerName ledger, ChangeMetadata change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        var body = MarkRequest.From(change);
        return await _sender.AskAsync(
            ApiRequest.Patch(ApiPath.Transaction(ledger, change.Id), body, WireJson.Default.MarkRequest),
            SynodJson.Default.TransactionDetails,
            cancellationToken);
    }

    /// <summary>All versions of a transaction's metadata, oldest first.</summary>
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
            _sender.Begin,
            cancellationToken);

    private async Task<IReadOnlyList<ItemResult>> SendBatchAsync(
        LedgerName ledger, byte[] body, bool isPreview, CancellationToken cancellationToken) => RepeatedBatch.ResultsOf(
            await _sender.SendAsync(
                ApiRequest.Post(ApiPath.Ledger(ledger) + "/batches") with { Body = body, IsWrite = !isPreview }, cancellationToken),
            ReadJson);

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
