using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Synod.EndToEnd;

/// <summary>Takes OpenTelemetry's protocol as <c>http/protobuf</c>, and keeps the names and parents of its spans.</summary>
internal sealed class SpanCollector : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly ConcurrentDictionary<string, Span> _spans = new();

    private SpanCollector(WebApplication app) => _app = app;

    public string Url => _app.Urls.Single();

    public static async Task<SpanCollector> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var collector = new SpanCollector(builder.Build());
        collector._app.Urls.Add("http://127.0.0.1:0");
        collector._app.MapPost("/v1/traces", collector.TakeAsync);
        collector._app.MapPost("/v1/{signal}", () => Results.Ok());
        await collector._app.StartAsync();
        return collector;
    }

    /// <summary>For each span of a name, the names from the first of its ancestors that has arrived down to it.</summary>
    public IEnumerable<string> PathsTo(string name) => _spans.Values.Where(span => span.Name == name).Select(PathTo);

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    // The fields of a message that have a length, by their numbers. Numbers are skipped.
    private static ILookup<int, byte[]> FieldsOf(byte[] message)
    {
        List<(int Number, byte[] Value)> fields = [];
        using var reader = new BinaryReader(new MemoryStream(message));
        while (reader.BaseStream.Position < message.Length)
        {
            var tag = reader.Read7BitEncodedInt();
            switch (tag & 7)
            {
                case 0:
                    reader.Read7BitEncodedInt64();
                    break;
                case 1:
                    reader.ReadInt64();
                    break;
                case 2:
                    fields.Add((tag >> 3, reader.ReadBytes(reader.Read7BitEncodedInt())));
                    break;
                default:
                    reader.ReadInt32();
                    break;
            }
        }

        return fields.ToLookup(field => field.Number, field => field.Value);
    }

    private string PathTo(Span span) => _spans.TryGetValue(span.Parent, out var parent) ? $"{PathTo(parent)} > {span.Name}" : span.Name;

    private async Task TakeAsync(HttpRequest request)
    {
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body);
        var spans =
            from resource in FieldsOf(body.ToArray())[1]
            from scope in FieldsOf(resource)[2]
            from span in FieldsOf(scope)[2]
            select FieldsOf(span);
        foreach (var span in spans)
        {
            // The ids of the trace, the span and its parent are the fields 1, 2 and 4.
            var trace = Convert.ToHexString(span[1].Single());
            var parent = trace + Convert.ToHexString(span[4].SingleOrDefault() ?? []);
            _spans[trace + Convert.ToHexString(span[2].Single())] = new Span(Encoding.UTF8.GetString(span[5].Single()), parent);
        }
    }

    private sealed record Span(string Name, string Parent);
}
