using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Synod.Scenarios;

/// <summary>A request, which can be sent more than once.</summary>
internal sealed record Request(string Method, string Path, string? Body = null)
{
    public string MediaType { get; init; } = "application/json";

    /// <summary>The body, if it is no text.</summary>
    public byte[]? Bytes { get; init; }

    public (string Name, string Value)[] Headers { get; init; } = [];

    /// <summary>True for a request that is sent blindly to every route. It does not count as a use in <see cref="Coverage"/>.</summary>
    public bool IsProbe { get; init; }

    /// <summary>The names of a form's parts.</summary>
    public IEnumerable<string> FormFields => Regex.Matches(Body ?? "", "; name=\"(.+?)\"").Select(part => part.Groups[1].Value);

    public bool IsRead => Method is "GET" or "HEAD";

    public override string ToString() => $"{Method} {Path} {Body?[..Math.Min(Body.Length, 300)]}";
}

/// <summary>An answer, read to its end.</summary>
internal sealed record Answer(Request Request, int Status, IReadOnlyDictionary<string, string> Headers, byte[] Bytes)
{
    public string MediaType => Headers.GetValueOrDefault("Content-Type", "").Split(';')[0];

    public string Text => Encoding.UTF8.GetString(Bytes);

    public string[] Lines => Text.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n');

    public JsonElement Json => JsonDocument.Parse(Bytes).RootElement;

    /// <summary>The status and the name of its problem, such as <c>422 overflow</c>; null if it is no problem.</summary>
    public string? Problem => Headers.GetValueOrDefault("Content-Type") == "application/problem+json"
        ? $"{Status} {this["type"]["urn:synod:problem:".Length..]}"
        : null;

    /// <summary>
    /// The values at a path such as <c>transfers.0.amount</c>, with spaces between them. <c>*</c> stands for all items. A string has no
    /// quotes, and any other value is JSON.
    /// </summary>
    public string this[string path] => string.Join(' ', At(path));

    public IEnumerable<string> At(string path) => path.Split('.')
        .Aggregate((IEnumerable<JsonElement>)[Json], (found, step) => found.SelectMany(value => Below(value, step)))
        .Select(value => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText());

    public override string ToString() => $"{Request}\n{Status} {Text[..Math.Min(Text.Length, 2_000)]}";

    private IEnumerable<JsonElement> Below(JsonElement value, string step) => value.ValueKind switch
    {
        JsonValueKind.Array => step == "*" ? value.EnumerateArray() : [value[int.Parse(step, null)]],
        JsonValueKind.Object when value.TryGetProperty(step, out var field) => [field],
        _ => throw new KeyNotFoundException($"There is no '{step}' in {this}"),
    };
}

/// <summary>What a scenario expects of an answer.</summary>
internal static class Expectations
{
    /// <summary>Asserts the status, and facts such as <c>transfers.0.amount=25</c>.</summary>
    public static async Task<Answer> Is(this Task<Answer> asked, int status, params string[] facts)
    {
        var answer = await asked;
        Assert.True(answer.Status == status, $"Expected {status}: {answer}");
        foreach (var fact in facts)
        {
            var path = fact[..fact.IndexOf('=', StringComparison.Ordinal)];
            Assert.True(fact == $"{path}={answer[path]}", $"Expected {fact}, and found {answer[path]}: {answer}");
        }

        return answer;
    }

    /// <summary>Asserts a whole problem, such as <c>422 overflow</c>.</summary>
    public static async Task<Answer> Refuses(this Task<Answer> asked, string problem)
    {
        var answer = await asked;
        Assert.True(answer.Problem == problem, $"Expected {problem}: {answer}");
        Assert.Equal($"{answer.Status}", answer["status"]);
        Assert.NotEmpty(answer["title"]);
        Assert.NotEmpty(answer["detail"]);
        return answer;
    }

    /// <summary>Asserts a malformed request, and the paths of its errors.</summary>
    public static async Task IsMalformed(this Task<Answer> asked, string paths)
    {
        await asked.Refuses("400 malformed-request");
        await asked.Is(400, "errors.*.path=" + paths);
    }
}
