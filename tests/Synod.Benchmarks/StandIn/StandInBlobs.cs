using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using System.Xml.Linq;

namespace Synod.Benchmarks.StandIn;

/// <summary>The requests to the blob service that an index makes. It has one container, which always exists.</summary>
internal sealed class StandInBlobs
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Blob> _blobs = [];
    private readonly SortedSet<string> _names = new(StringComparer.Ordinal);
    private long _writes;

    public StandInResponse Answer(StandInRequest request)
    {
        lock (_lock)
        {
            return request.Method switch
            {
                "GET" when request.Parameter("comp") == "list" => List(request),
                "GET" => Read(request),
                "PUT" => Write(request),
                "DELETE" => Delete(request.Resource),
                _ => throw new NotSupportedException($"Blobs have no method {request.Method}."),
            };
        }
    }

    private static StandInResponse NoBlob() => StandInResponse.BlobError(404, "BlobNotFound");

    private StandInResponse Read(StandInRequest request)
    {
        if (!_blobs.TryGetValue(request.Resource, out var blob))
        {
            return NoBlob();
        }

        if (request.Header("x-ms-range") is not { } header)
        {
            return blob.Response(200, blob.Content);
        }

        var range = RangeHeaderValue.Parse(header).Ranges.Single();
        var first = (int)range.From!.Value;
        if (first >= blob.Content.Length)
        {
            return StandInResponse.BlobError(416, "InvalidRange");
        }

        var last = (int)Math.Min(range.To ?? long.MaxValue, blob.Content.Length - 1);
        var response = blob.Response(206, blob.Content.AsMemory(first..(last + 1)));
        response.Headers["Content-Range"] = new ContentRangeHeaderValue(first, last, blob.Content.Length).ToString();
        return response;
    }

    private StandInResponse Write(StandInRequest request)
    {
        var version = _blobs.GetValueOrDefault(request.Resource)?.ETag;
        if (version is not null && request.Header("If-None-Match") == "*")
        {
            return StandInResponse.BlobError(409, "BlobAlreadyExists");
        }

        if (request.Header("If-Match") is { } condition && condition != version)
        {
            return StandInResponse.BlobError(412, "ConditionNotMet");
        }

        var blob = new Blob(request.Body, $"\"0x{++_writes:X}\"");
        _names.Add(request.Resource);
        _blobs[request.Resource] = blob;
        return blob.Response(201, default);
    }

    private StandInResponse Delete(string name)
    {
        _blobs.Remove(name);
        return _names.Remove(name) ? new StandInResponse(202) : NoBlob();
    }

    // One page, with the delimiter "/".
    private StandInResponse List(StandInRequest request)
    {
        var prefix = request.Parameter("prefix") ?? "";
        var items = _names.GetViewBetween(prefix, prefix + '\uffff')
            .Select(name => name.IndexOf('/', prefix.Length) is >= 0 and var slash ? name[..(slash + 1)] : name)
            .Distinct()
            .Select(item => item.EndsWith('/')
                ? new XElement("BlobPrefix", new XElement("Name", item))
                : new XElement("Blob", new XElement("Name", item), new XElement("Properties")));
        var list = new XElement("EnumerationResults", new XElement("Blobs", items), new XElement("NextMarker"));
        return new(200, "application/xml", Encoding.UTF8.GetBytes(list.ToString(SaveOptions.DisableFormatting)));
    }

    private sealed record Blob(byte[] Content, string ETag)
    {
        public StandInResponse Response(int status, ReadOnlyMemory<byte> body) => new(status, "application/octet-stream", body)
        {
            Headers =
            {
                ["ETag"] = ETag,
                ["Last-Modified"] = DateTime.UnixEpoch.ToString("R", CultureInfo.InvariantCulture),
                ["x-ms-blob-type"] = "BlockBlob",
            },
        };
    }
}
