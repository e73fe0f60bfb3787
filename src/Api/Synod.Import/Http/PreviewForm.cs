using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;
using Synod.Gateway;
using Synod.Import;

namespace Synod.Server.Previews;

/// <summary>The parts of a request for a preview (RFC 7578).</summary>
/// <param name="File">The bank's file, in a temporary file.</param>
/// <param name="Mapping">The text of the mapping; null to have one found.</param>
/// <param name="Answers">The answers to questions.</param>
/// <param name="Choices">The values of the route's own options.</param>
internal sealed record PreviewForm(Stream File, string? Mapping, SuggestAnswers Answers, Choices Choices)
{
    public const string FilePart = "file";
    public const string MappingPart = "mapping";
    public const string MediaType = "multipart/form-data";

    private const int MaxFileBytes = 16 << 20;
    private const int MaxMappingBytes = 256 << 10;
    private const int MaxAnswerBytes = 1 << 10;
    private const int MaxChoiceBytes = 16 << 10;
    private const int MaxParts = 1_024;
    private const int MaxBoundary = 70;

    private static readonly Problem TooLarge = new(
        ProblemType.TooLarge,
        $"A preview accepts at most a file of {MaxFileBytes >> 20} MiB, a mapping of {MaxMappingBytes >> 10} KiB and "
        + $"{MaxParts.ToString("N0", CultureInfo.InvariantCulture)} parts. "
        + $"An answer can have up to {MaxAnswerBytes >> 10} KiB, and a reconciliation option {MaxChoiceBytes >> 10} KiB. For larger files, "
        + "use `synod import`.");

    /// <summary>Reads the form.</summary>
    /// <exception cref="ProblemException">It is not such a form, or too large.</exception>
    /// <exception cref="ClientGoneException">The connection broke.</exception>
    public static async Task<PreviewForm> ReadAsync(
        HttpRequest request, IReadOnlyList<AnswerOption> own, ScratchFiles scratch, CancellationToken cancellationToken)
    {
        if (!MediaTypeHeaderValue.TryParse(request.ContentType, out var type) || request.Headers.ContentEncoding.Any(c => c != "identity")
            || !type.MediaType.Equals(MediaType, StringComparison.OrdinalIgnoreCase)
            || HeaderUtilities.RemoveQuotes(type.Boundary) is not { Length: > 0 and <= MaxBoundary } boundary)
        {
            throw new ProblemException(new Problem(
                ProblemType.UnsupportedMediaType,
                $"Send an uncompressed {MediaType} body, with the bank's file in the part '{FilePart}'."));
        }

        if (request.ContentLength > MaxFileBytes + (2 * MaxMappingBytes))
        {
            throw new ProblemException(TooLarge);
        }

        try
        {
            return await ReadAsync(new MultipartReader(boundary.Value!, request.Body, 1 << 16), own, scratch, cancellationToken);
        }
        catch (Exception e) when (e is InvalidDataException or IOException and not BadHttpRequestException)
        {
            throw request.HttpContext.RequestAborted.IsCancellationRequested
                ? new ClientGoneException(e)
                : Malformed("", $"The body is cut off, or is not {MediaType} with this boundary.");
        }
    }

    /// <summary>Says what is wrong with a part.</summary>
    public static ProblemException Malformed(string part, string message) => new(Problem.Malformed([new InputError(part, message)]));

    private static async Task<PreviewForm> ReadAsync(
        MultipartReader reader, IReadOnlyList<AnswerOption> own, ScratchFiles scratch, CancellationToken cancellationToken)
    {
        var file = default(Stream);
        var mapping = default(string);
        var given = new List<(AnswerOption Option, string Value)>();
        var names = new List<string>();
        AnswerOption[] options = [.. AnswerOption.All, .. own];
        while (await reader.ReadNextSectionAsync(cancellationToken) is { } section)
        {
            var name = HeaderUtilities.RemoveQuotes(section.GetContentDispositionHeader()?.Name ?? "").ToString();
            var option = options.LastOrDefault(known => known.Name == name);
            if (option is null && name is not (FilePart or MappingPart))
            {
                throw Malformed(
                    name,
                    $"Unknown part. The parts are {FilePart}, {MappingPart}, {string.Join(", ", options.Select(o => o.Name).Distinct())}.");
            }

            if (names.Count == MaxParts || (names.Contains(name) && option?.Repeats != true))
            {
                throw names.Count == MaxParts ? new ProblemException(TooLarge) : Malformed(name, "This part is given twice.");
            }

            names.Add(name);
            if (name == FilePart)
            {
                await CopyAsync(section.Body, file = scratch.Create(), MaxFileBytes, cancellationToken);
                continue;
            }

            using var bytes = new MemoryStream();
            var most = option is null ? MaxMappingBytes : own.Contains(option) ? MaxChoiceBytes : MaxAnswerBytes;
            await CopyAsync(section.Body, bytes, most, cancellationToken);
            var text = TextOf(name, bytes.ToArray());

            // A browser sends the empty fields of a form too.
            if (option is null && text.Length > 0)
            {
                mapping = text;
            }

            given.AddRange(options.Where(known => known.Name == name && text.Length > 0).Select(known => (known, Check(known, text))));
        }

        // A part may be both an answer and an option of the route.
        var answers = given.FindAll(part => !own.Contains(part.Option));
        var inferring = answers.Where(answer => answer.Option != AnswerOption.Encoding).Select(answer => answer.Option.Name);
        return file is null ? throw Malformed(FilePart, "The bank's file is missing.")
            : mapping is not null && inferring.Except(own.Select(o => o.Name)).FirstOrDefault() is { } idle
                ? throw Malformed(idle, "This part is used only to infer a mapping. Omit either it or the mapping.")
            : new PreviewForm(file, mapping, new SuggestAnswers(answers), new Choices(given));
    }

    private static string TextOf(string part, byte[] bytes) => Utf8.IsValid(bytes)
        ? Encoding.UTF8.GetString(bytes).TrimStart('\uFEFF')
        : throw Malformed(part, "This part is not valid UTF-8.");

    private static string Check(AnswerOption option, string text)
    {
        try
        {
            return option.Check(text);
        }
        catch (FormatException exception)
        {
            throw Malformed(option.Name, exception.Message);
        }
    }

    private static async Task CopyAsync(Stream from, Stream to, int most, CancellationToken cancellationToken)
    {
        var buffer = new byte[Math.Min(most + 1, 1 << 16)];
        for (int read; (read = await from.ReadAsync(buffer, cancellationToken)) > 0;)
        {
            if (to.Position + read > most)
            {
                throw new ProblemException(TooLarge);
            }

            await to.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
        }
    }
}
