using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Serialization.Metadata;

namespace Synod.Client;

/// <summary>
/// A list that the service returns in pages. Enumerate it as objects, or read it as CSV. One page is in memory at a time, and the next is
/// requested only when it is needed.
/// </summary>
/// <typeparam name="T">The type of the items.</typeparam>
public abstract class ApiList<T> : IAsyncEnumerable<T>
{
    private protected ApiList()
    {
    }

    /// <inheritdoc/>
    public IAsyncEnumerator<T> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        ReadAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);

    /// <summary>
    /// Reads the list as CSV (docs/reference/api/README.md, "CSV"). Each string is a record with its line ending, and the first is the
    /// header.
    /// </summary>
    public abstract IAsyncEnumerable<string> ReadCsvAsync(CancellationToken cancellationToken = default);

    private protected abstract IAsyncEnumerable<T> ReadAsync(CancellationToken cancellationToken);
}

/// <summary>A page of a list, as the API wraps it.</summary>
internal interface IPage<out T>
{
    IReadOnlyList<T> Items { get; }

    /// <summary>The cursor of the next page; null at the end.</summary>
    string? Next { get; }
}

/// <summary>A list whose pages are JSON objects.</summary>
/// <param name="sender">Sends the requests.</param>
/// <param name="query">The query of the first page; empty for none.</param>
/// <param name="type">How a page is read.</param>
/// <param name="cancelled">Ends every enumeration.</param>
internal sealed class PagedList<TPage, T>(
    ApiSender sender, string path, string query, JsonTypeInfo<TPage> type, CancellationToken cancelled) : ApiList<T>
    where TPage : class, IPage<T>
{
    private const string Csv = "text/csv";

    private static readonly string SpanName = $"ApiList<{typeof(T).Name}>";

    private string First => query.Length == 0 ? path : $"{path}?{query}";

    public override async IAsyncEnumerable<string> ReadCsvAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancelled, cancellationToken);
        for (string? address = First, names = null; address is not null;)
        {
            var answer = await sender.SendAsync(ApiRequest.Get(address, Csv), either.Token, SpanName);
            foreach (var record in CsvRecords.Split(Encoding.UTF8.GetString(answer.Body)).Skip(names is null ? 0 : 1))
            {
                names ??= record;
                yield return record;
            }

            if (names is null)
            {
                throw new SynodProtocolException("The response is not CSV. Check the service's address.");
            }

            address = answer.NextPage is { } next ? path + next : null;
        }
    }

    private protected override async IAsyncEnumerable<T> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancelled, cancellationToken);
        string? cursor = null;
        do
        {
            // The first request of a paged list always has a query, so the cursor is appended with "&".
            var next = cursor is null ? "" : "&cursor=" + Uri.EscapeDataString(cursor);
            var page = await sender.AskAsync(ApiRequest.Get(First + next), type, either.Token, SpanName);
            foreach (var item in page.Items)
            {
                yield return item;
            }

            cursor = page.Next;
        }
        while (cursor is not null);
    }
}

/// <summary>Records of CSV.</summary>
internal static class CsvRecords
{
    /// <summary>Splits CSV into its records, with their line endings. Quoted fields may have line breaks.</summary>
    public static IEnumerable<string> Split(string csv)
    {
        var start = 0;
        var isQuoted = false;
        for (var i = 0; i < csv.Length; i++)
        {
            isQuoted ^= csv[i] == '"';
            if (csv[i] == '\n' && !isQuoted)
            {
                yield return csv[start..(i + 1)];
                start = i + 1;
            }
        }
    }
}
