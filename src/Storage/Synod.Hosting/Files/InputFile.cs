using System.Text;

namespace Synod.Hosting;

/// <summary>Reads files that users name: regular files, pipes, devices, and standard input as <c>/dev/stdin</c>.</summary>
public static class InputFile
{
    /// <summary>
    /// The most bytes of a file that is read whole. It is the limit of receipts, the largest such files (docs/reference/formats.md).
    /// </summary>
    public const int MaxBytes = 1 << 24;

    private const string StandardInput = "/dev/stdin";

    // With a mark of its own, the reader keeps this encoding for a file that begins with the mark of UTF-8.
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>Opens a file to be read once, from its beginning to its end: it may be unable to seek.</summary>
    /// <exception cref="IOException">It is missing, is a directory, or cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read it.</exception>
    public static Stream Open(string path)
    {
        // Standard input may be a socket, as under ssh, and Linux opens no socket by name.
        if (path == StandardInput)
        {
            return Console.OpenStandardInput();
        }

        // .NET would report a directory as a lack of permission.
        return Directory.Exists(path) ? throw new IOException($"'{path}' is a directory.") : SharedFile.OpenRead(path);
    }

    /// <summary>Reads a file whole, unless it has over <see cref="MaxBytes"/>.</summary>
    /// <exception cref="IOException">It is too large, is missing, is a directory, or cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read it.</exception>
    public static byte[] ReadAllBytes(string path)
    {
        using var file = Open(path);
        if (file.CanSeek && file.Length > MaxBytes)
        {
            throw TooLarge(path);
        }

        // Pipes and devices have no length and may never end, so the bytes are counted as they arrive.
        using var content = new MemoryStream();
        var buffer = new byte[1 << 16];
        for (int count; (count = file.Read(buffer)) > 0;)
        {
            if (content.Length + count > MaxBytes)
            {
                throw TooLarge(path);
            }

            content.Write(buffer, 0, count);
        }

        return content.ToArray();
    }

    /// <summary>Reads a text file whole, as <see cref="ReadAllBytes"/>: UTF-8, or what its byte order mark says.</summary>
    /// <exception cref="IOException">It is not valid UTF-8, is too large, is missing, is a directory, or cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read it.</exception>
    public static string ReadAllText(string path)
    {
        try
        {
            return Read(path, StrictUtf8);
        }
        catch (DecoderFallbackException error)
        {
            throw new IOException($"'{path}' is not valid UTF-8. Save it in that encoding.", error);
        }
    }

    /// <summary>
    /// Reads as <see cref="ReadAllText"/>, but invalid bytes become U+FFFD. PEM allows any text around its blocks, and a passphrase of
    /// random bytes must give the same key for ever.
    /// </summary>
    /// <exception cref="IOException">It is too large, is missing, is a directory, or cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read it.</exception>
    public static string ReadAllTextLossy(string path) => Read(path, Encoding.UTF8);

    /// <summary>When a file was last written; the default if it cannot be opened. The read that follows reports the error.</summary>
    internal static DateTime LastWrite(string path)
    {
        try
        {
            // Follows links: a secret that is mounted into a container is updated by replacing a link.
            using var file = File.OpenHandle(path, share: SharedFile.WithAll);
            return File.GetLastWriteTimeUtc(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    private static string Read(string path, Encoding encoding)
    {
        using var reader = new StreamReader(new MemoryStream(ReadAllBytes(path)), encoding);
        return reader.ReadToEnd();
    }

    private static IOException TooLarge(string path) =>
        new($"'{path}' is too large: the limit is {MaxBytes >> 20} MiB.");
}
