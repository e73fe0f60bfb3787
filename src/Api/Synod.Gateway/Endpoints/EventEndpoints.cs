using System.Buffers;
using System.Net.Mime;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>The events of a ledger (docs/reference/api/events.md).</summary>
internal static class EventEndpoints
{
    private const string Tag = "Events";

    public static void Map(IEndpointRouteBuilder routes) =>
        routes.MapGet("/v1/ledgers/{ledger}/events", ReadAsync).Produces<EventSlice>().Document(new()
        {
            Id = "GetEvents",
            ChecksCaller = true,
            Tag = Tag,
            Summary = "Streams the events of a ledger",
            Description = "CloudEvents, each with the cursor to continue from. JSON returns a page, and waits if there is no event yet. "
                + "Server-sent events stream without end.",
            OtherType = EventStream.MediaType,
            Waits = true,
            Query =
            [
                QueryDoc.AfterEvent, QueryDoc.Prefix, QueryDoc.Kind, QueryDoc.Limit, QueryDoc.Wait, QueryDoc.Balances, QueryDoc.Crosses,
            ],
            Problems = [ProblemType.LedgerNotFound],
        });

    private static async Task<IResult> ReadAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var query = call.Query;
        var cursors = new ListCursor(name, "events");
        var filter = query.Events();
        var from = query.FirstEvent(cursors, call.Http.Request);
        var limit = query.Limit();
        var wait = query.Wait();
        call.Caller.RequireFor([filter.Prefix + "*"], Right.Read, name);
        if (filter.Kinds.HasFlag(EventKinds.MetadataChanged))
        {
            call.Caller.Require(Right.Read, name);
        }

        call.Http.Response.Headers.Vary = "Accept";
        if (!HeaderInput.Prefers(call.Http.Request, EventStream.MediaType) || call.Http.Features.Get<BufferedRequest>() is not null)
        {
            var page = await PollAsync(from, limit, wait);
            return Answers.Json(new EventSlice([.. Show(page)], cursors.Write(page.Next, page)));
        }

        return new EventStream(call, Show, cursors, from, (next, timeout) => PollAsync(next, ReadStatement.MaxLimit, timeout));

        async Task<EventPage> PollAsync(IReadOnlyList<ulong>? next, int most, TimeSpan timeout)
        {
            var poll = new LongPoll(call, name, timeout);
            EventPage page;
            do
            {
                page = await cursors.NameLossAsync(poll.ReadAsync(new ReadEvents(filter, next, most)));
            }
            while (page.Events.Count == 0 && await poll.WaitAsync(left => new AwaitEvents(filter, page, left), at => next = at));

            return page;
        }

        IEnumerable<Client.LedgerEvent> Show(EventPage page) => call.Caller.May(Right.Read, name)
            ? ResponseMapper.EventsOf(page, name, cursors)
            : ResponseMapper.EventsOf(page, name, cursors)
                .Select(happened => ResponseMapper.OnlySides(happened, account => call.Caller.MayRead(name, account)));
    }
}

/// <summary>
/// An endless stream of events, as server-sent events (WHATWG HTML, section 9.2). Each event's id is the cursor for resuming after it,
/// which browsers send back when they reconnect.
/// </summary>
/// <remarks>
/// A browser reconnects after a stream that ends, and gives up permanently at any status but 200. So a stream opens although the ledger
/// does not answer yet, and waits for it. Only permanent errors, such as an unknown ledger, are reported with a status.
/// </remarks>
/// <param name="call">The request.</param>
/// <param name="show">The events of a page, as the caller may see them.</param>
/// <param name="cursors">Writes the cursors.</param>
/// <param name="from">Where to begin.</param>
/// <param name="read">Reads a page, waiting up to the given time for its first event.</param>
internal sealed class EventStream(
    GatewayCall call, Func<EventPage, IEnumerable<Client.LedgerEvent>> show, ListCursor cursors, IReadOnlyList<ulong>? from,
    Func<IReadOnlyList<ulong>?, TimeSpan, Task<EventPage>> read) : IResult
{
    public const string MediaType = MediaTypeNames.Text.EventStream;

    // A stream sends something at least this often, so that proxies keep it open and a lost client is noticed.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(1);

    private IReadOnlyList<ulong>? _next = from;

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        httpContext.Response.ContentType = MediaType;
        httpContext.Response.Headers.CacheControl = "no-store";

        // Otherwise nginx holds back the events, and even the headers, until its buffer is full.
        httpContext.Response.Headers["X-Accel-Buffering"] = "no";
        var timeout = TimeSpan.Zero;
        var isWaiting = false;
        while (!isWaiting || await call.WaitAsync(RetryPeriod))
        {
            var text = new ArrayBufferWriter<byte>();
            try
            {
                await ReadPageAsync(text, timeout);
                timeout = MaxSilence;
                isWaiting = false;
            }
            catch (UnavailableException) when (call.IsStopping)
            {
                return;
            }
            catch (UnavailableException)
            {
                // A comment, without an empty line after it: that would end an event, and a browser could then forget the last id.
                text.Write(":\n"u8);
                isWaiting = true;
            }

            if (!await TrySendAsync(httpContext, text) || HttpMethods.IsHead(httpContext.Request.Method))
            {
                return;
            }
        }
    }

    // A method of its own, so that a slow client holds only the text of a page, and not its events.
    private async Task ReadPageAsync(IBufferWriter<byte> output, TimeSpan timeout)
    {
        var page = await read(_next, timeout);
        Write(output, page);
        _next = page.Next;
    }

    // False if there is no memory left for a large page. The stream then ends, and its client comes back with the last id that it got.
    private async Task<bool> TrySendAsync(HttpContext httpContext, ArrayBufferWriter<byte> text)
    {
        using var lease = GatewayParts.BodiesOf(httpContext).Lease(BodyLimits.LedgerOf(httpContext));
        if (text.WrittenCount > BodyLimits.SmallBody && !BodyLimits.TryCountResponse(lease, text.WrittenCount, text.Capacity))
        {
            GatewayTelemetry.CountProblem(ProblemType.Overloaded.Name);
            return false;
        }

        call.Turn.End();
        await AnswerWriter.SendAsync(httpContext, text.WrittenMemory);
        return true;
    }

    private void Write(IBufferWriter<byte> output, EventPage page)
    {
        foreach (var happened in show(page))
        {
            output.Write(Encoding.ASCII.GetBytes($"id: {happened.Cursor}\ndata: "));
            output.Write(JsonSerializer.SerializeToUtf8Bytes(happened, GatewayJson.Written));
            output.Write("\n\n"u8);
        }

        if (page.Events.Count == 0)
        {
            // Without a data line this sets the id but is not an event. An empty data line would make it an event with empty text.
            output.Write(Encoding.ASCII.GetBytes($"id: {cursors.Write(page.Next, page)}\n\n"));
        }
    }
}
