using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Synod.Benchmarks.StandIn;

/// <summary>The multipart bodies of an entity group transaction, with which Orleans writes its membership table.</summary>
internal static class TableBatch
{
    private const string EmptyLine = "\r\n\r\n";

    /// <summary>The operations of a batch with one change set.</summary>
    public static StandInRequest[] Parse(byte[] body) =>
    [
        .. Encoding.UTF8.GetString(body).Split("\r\n--changeset")
            .Where(part => part.Contains("application/http", StringComparison.Ordinal))
            .Select(ParseOperation),
    ];

    /// <summary>The response to a batch, from those to its operations.</summary>
    public static StandInResponse Join(StandInResponse[] responses)
    {
        List<string> lines = ["--batchresponse", "Content-Type: multipart/mixed; boundary=changesetresponse", ""];
        foreach (var response in responses)
        {
            lines.AddRange("--changesetresponse", "Content-Type: application/http", "Content-Transfer-Encoding: binary", "");
            lines.Add($"HTTP/1.1 {response.Status} {ReasonPhrases.GetReasonPhrase(response.Status)}");
            lines.AddRange(response.Headers.Select(header => $"{header.Key}: {header.Value}"));
            if (response.ContentType is not null)
            {
                lines.Add($"Content-Type: {response.ContentType}");
            }

            lines.AddRange("", Encoding.UTF8.GetString(response.Body.Span));
        }

        lines.AddRange("--changesetresponse--", "--batchresponse--", "");
        return new(202, "multipart/mixed; boundary=batchresponse", Encoding.UTF8.GetBytes(string.Join("\r\n", lines)));
    }

    // A part has its own headers, then the head of a request, and then that request's body.
    private static StandInRequest ParseOperation(string part)
    {
        var sections = part.Split(EmptyLine, 3);
        var head = sections[1].Split("\r\n", StringSplitOptions.RemoveEmptyEntries);
        var headers = new HeaderDictionary();
        foreach (var header in head.Skip(1).Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries)))
        {
            headers[header[0]] = header[1];
        }

        var words = head[0].Split(' ');
        var body = Encoding.UTF8.GetBytes(sections.ElementAtOrDefault(2) ?? "");
        return StandInRequest.Of(words[0], new Uri(words[1]).PathAndQuery, headers, body);
    }
}
