using System.CommandLine;
using System.Text;
using Synod.Hosting;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>Files that prove something without a service: receipts and statements.</summary>
internal static class ProofFiles
{
    private const int PieceBytes = 1 << 15;
    private const string PartBorder = "\nc2sp.org/tlog-proof@v1\n";

    /// <summary><c>--output FILE</c></summary>
    public static Option<string> OutputOption()
    {
        var output = Parsed.Option("--output", "FILE", "The file to write. Default: standard output.", Parsed.FileName);
        output.Aliases.Add("-o");
        return output;
    }

    /// <summary>Gets a proof, and writes it to the file that was named.</summary>
    /// <param name="session">The command's run.</param>
    /// <param name="output">Names the file.</param>
    /// <param name="reads">The files that the command reads, none of which is replaced.</param>
    /// <param name="get">Gets the proof.</param>
    /// <returns>The file's name, null if the proof belongs on standard output; and the proof as text.</returns>
    public static async Task<(string? File, string Proof)> SaveAsync(
        CommandSession session, Option<string> output, IEnumerable<string> reads, Func<Task<ReadOnlyMemory<byte>>> get)
    {
        using var saved = session.Get(output) is { } path ? OutputFile.Create(path, reads) : null;
        var proof = await get();
        var text = Encoding.UTF8.GetString(proof.Span);
        if (saved is null or { IsStandardOutput: true })
        {
            return (null, text);
        }

        saved.Stream.Write(proof.Span);
        saved.Complete();
        return (session.Get(output), text);
    }

    /// <summary>Reads a proof, without the byte order mark and the changes of line ends that editors and mail programs make.</summary>
    public static byte[] Read(string path) =>
        [.. Restore(new MemoryStream(InputFile.ReadAllBytes(path))).SelectMany(Encoding.Latin1.GetBytes)];

    /// <summary>Reads a proof of any size as <see cref="Read"/> does, in small pieces.</summary>
    public static IEnumerable<byte[]> ReadInPieces(string path)
    {
        using var file = InputFile.Open(path);
        foreach (var piece in Restore(file))
        {
            yield return Encoding.Latin1.GetBytes(piece);
        }
    }

    /// <summary>Reads the last part of a proof of any size. Of a file that is no proof, it returns some other text.</summary>
    public static string ReadLastPart(string path)
    {
        using var file = InputFile.Open(path);
        var last = "";
        foreach (var piece in Restore(file).TakeWhile(_ => last.Length <= Receipt.MaxLength))
        {
            last += piece;
            last = last[(last.LastIndexOf(PartBorder, StringComparison.Ordinal) + 1)..];
        }

        return Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(last));
    }

    /// <summary>Verifies a file against the keys that the user trusts.</summary>
    /// <exception cref="CliException">The proof does not verify.</exception>
    public static T Verify<T>(
        CommandSession session, Argument<string> path, Option<string[]> keys, Func<byte[], IReadOnlyList<VerifierKey>, T> verify)
    {
        var trusted = KeyOption.Read(session.Get(keys));
        var file = Read(session.Get(path));
        try
        {
            return verify(file, trusted);
        }
        catch (ProofException exception)
        {
            throw new CliException(ExitCode.VerificationFailed, $"{session.Get(path)} failed verification. {exception.Message}", exception);
        }
    }

    // The pieces are in Latin-1, which keeps every byte, so that the verifier still refuses invalid UTF-8.
    private static IEnumerable<string> Restore(Stream file)
    {
        var buffer = new byte[PieceBytes];
        string? lineEnds = null;
        while (file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) is > 0 and var count)
        {
            var start = lineEnds is null && buffer.AsSpan(0, count).StartsWith(Encoding.UTF8.Preamble) ? Encoding.UTF8.Preamble.Length : 0;
            var text = lineEnds + Encoding.Latin1.GetString(buffer, start, count - start);

            // Line ends wait for the next piece, since they may be the file's last, or half of a CRLF.
            var end = Math.Max(text.AsSpan().TrimEnd("\r\n").Length, text.Length - PieceBytes);
            lineEnds = text[end..];
            yield return text[..end].Replace("\r\n", "\n", StringComparison.Ordinal);
        }

        yield return "\n";
    }
}

/// <summary>
/// <c>--key VKEY_OR_FILE</c>: keys that the user trusts, given directly or in a file. A file has one key a line, and may have signed key
/// changes.
/// </summary>
internal static class KeyOption
{
    public static Option<string[]> Create(bool required, string description) => new("--key")
    {
        Description = description,
        HelpName = "VKEY|FILE",
        Required = required,
        Arity = ArgumentArity.OneOrMore,
    };

    /// <summary>The keys of all values, read as one file; a ledger's <c>/key</c> saved to a file is one.</summary>
    /// <exception cref="CliException">A value is neither a key nor a file of keys.</exception>
    public static IReadOnlyList<VerifierKey> Read(string[]? values)
    {
        if (values is null or [])
        {
            return [];
        }

        try
        {
            // Without a key the command would verify nothing, and succeed.
            return TrustedKeys.ParseAll(values.Select(value => (value, TextOf(value)))) is { Count: > 0 } keys
                ? keys
                : throw CliException.Usage(
                    $"{values[0]} has no verifier key. A file of key changes also needs the key that it starts from. "
                    + "Get both with 'synod signing-key history'.");
        }
        catch (FormatException exception)
        {
            throw CliException.Usage(exception.Message, exception);
        }
    }

    private static string TextOf(string value)
    {
        if (VerifierKey.TryParse(value.Trim(), out _))
        {
            return value;
        }

        if (!File.Exists(value))
        {
            throw CliException.Usage(
                $"'{value}' is neither a file nor a verifier key (name+id+key). "
                + "Get the ledger's keys with 'synod signing-key history --ledger LEDGER -o FILE'.");
        }

        // An empty file may be a failed download of the changes that limit the other keys.
        var text = InputFile.ReadAllText(value);
        return string.IsNullOrWhiteSpace(text) ? throw CliException.Usage(
            $"{value} is empty. Get the ledger's verifier keys with 'synod signing-key history --ledger LEDGER -o FILE'.") : text;
    }
}
