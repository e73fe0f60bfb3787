using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Synod.Hosting;

/// <summary>The file that a host keeps a store's signing key in.</summary>
public static class SigningKeyFile
{
    /// <summary>The name of the file in a data directory, and in a backup.</summary>
    public const string Name = "signing.key";

    /// <summary>Reads the key; makes one if the file is missing and nothing was signed yet.</summary>
    /// <param name="path">The PEM file.</param>
    /// <param name="storeIsNew">True if no receipt can name another key.</param>
    /// <param name="connect">Returns the signer for a key at a remote address; null if this host does not support remote keys.</param>
    /// <exception cref="KeyFileException">The file is missing, cannot be read or written, or is not a key.</exception>
    public static PemCheckpointSigner Open(string path, bool storeIsNew, Func<Uri, RemoteSigning>? connect = null)
    {
        if (!IsMissing(path))
        {
            return PemCheckpointSigner.Load(path, connect);
        }

        if (!storeIsNew)
        {
            throw new KeyFileException(
                $"The signing key '{path}' is missing. Restore it from a backup: receipts already issued are verified with its "
                + "public half, and another key would not be the one that the chain names.");
        }

        try
        {
            return PemCheckpointSigner.Create(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new KeyFileException($"The signing key '{path}' cannot be written: {error.Message}", error);
        }
    }

    /// <summary>True if there is certainly nothing at a key's path.</summary>
    /// <remarks>
    /// File.Exists is also false for a directory, which container runtimes make where the file to mount is missing, and for a file in a
    /// closed directory. Neither means that there is no key.
    /// </remarks>
    public static bool IsMissing(string path)
    {
        try
        {
            _ = File.GetAttributes(path);
            return false;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error is FileNotFoundException or DirectoryNotFoundException;
        }
    }

    /// <summary>Makes a key, and writes it after those of a file.</summary>
    /// <exception cref="KeyFileException">The file cannot be read, or is not a key.</exception>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static void AddKey(string path)
    {
        PemKey[] keys = [.. PemKey.ReadAll(path), PemKey.Create()];
        var text = string.Concat(keys.Select(key => key.ToPem()));
        Array.ForEach(keys, key => key.Dispose());
        DurableFile.WriteAllText(path, text, secret: true);
    }

    /// <summary>A warning about a file that works but is not safe, in a sentence; null for none.</summary>
    /// <remarks>
    /// Containers get their key mounted: as a link, and often as a file of another user, with a mode that the container cannot change. Such
    /// a file gives a warning only if others may write it.
    /// </remarks>
    public static string? Warning(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return WindowsSecrets.IsOpen(path)
                ? $"The signing key '{path}' can be read or written by all users. Remove their groups from its security properties."
                : null;
        }

        // Reads the mode from the open file: that follows links, and the same handle can then test whether the mode can be set.
        using var file = File.OpenHandle(path);
        var mode = File.GetUnixFileMode(file);
        return Warning(path, mode, () => !OperatingSystem.IsWindows() && CanSetMode(file, mode));
    }

    /// <summary>The warning for a file with the given mode.</summary>
    /// <param name="path">The file.</param>
    /// <param name="isOurs">Tells whether this process may set its mode.</param>
    internal static string? Warning(string path, UnixFileMode mode, Func<bool> isOurs)
    {
        const UnixFileMode Read = UnixFileMode.GroupRead | UnixFileMode.OtherRead;
        const UnixFileMode Write = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;
        return (mode & Write) != 0 || ((mode & Read) != 0 && isOurs())
            ? $"The signing key '{path}' can be read or written by others. Give it the mode 0600."
            : null;
    }

    // Tests by setting the current mode again, which succeeds only for the owner on a writable file system.
    [UnsupportedOSPlatform("windows")]
    private static bool CanSetMode(SafeFileHandle file, UnixFileMode mode)
    {
        try
        {
            File.SetUnixFileMode(file, mode);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}

/// <summary>The file of a signing key cannot be used. The message is for an operator: it names the file and the problem.</summary>
public sealed class KeyFileException(string message, Exception? inner = null) : Exception(message, inner);
