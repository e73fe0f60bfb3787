using System.Text;
using System.Text.Json.Serialization;

namespace Synod.Cli;

/// <summary>The file of <c>--report</c>: every refused line as a line of JSON, with its text, so that it can be corrected.</summary>
internal sealed class RefusalReport(OutputFile file) : IDisposable
{
    // Flushed line by line: a pipe's reader sees each refusal at once, and an import that stops has nothing left to write.
    private readonly StreamWriter _writer = new(file.Stream, new UTF8Encoding(false)) { AutoFlush = true };

    public void Write(RefusedLine refused, string text) => _writer.WriteLine(CommandOutput.ToJson(
        new RefusedLineReport(refused.Line, refused.Problem, refused.Detail, text), RefusedLineJson.Default.RefusedLineReport));

    /// <summary>The import has come to the file's end: the report is whole.</summary>
    public void Complete() => file.Complete();

    public void Dispose() => file.Dispose();
}

/// <summary>A line of the file of refused lines.</summary>
internal sealed record RefusedLineReport(long Line, string Problem, string Detail, string Text);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(RefusedLineReport))]
internal sealed partial class RefusedLineJson : JsonSerializerContext;
