using Synod.Engine.Ports;

namespace Synod.Hosting;

/// <summary>
/// Signs checkpoints with the keys of a PEM file. The first key signs; the others are former or future signing keys. The file may be
/// replaced while the host runs.
/// </summary>
public sealed class PemCheckpointSigner : ICheckpointSigner, IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly string _path;
    private readonly TimeProvider _time;
    private readonly Func<Uri, RemoteSigning>? _connect;
    private readonly Lock _looking = new();

    private volatile Content _content;

    // Guarded by _looking.
    private DateTime _written;
    private long _looked;

    private PemCheckpointSigner(string path, TimeProvider time, Func<Uri, RemoteSigning>? connect)
    {
        _path = path;
        _time = time;
        _connect = connect;
        _looked = time.GetTimestamp();
        _written = InputFile.LastWrite(path);
        _content = Read();
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> PublicKey => Keys.Current.PublicKey;

    /// <summary>
    /// The keys of the file, at most a second old. A changed file is accepted if it is readable and has the current signing key, or its
    /// public half. Otherwise it is ignored, and the next start reports the problem.
    /// </summary>
    public SigningKeys Keys
    {
        get
        {
            if (_looking.TryEnter())
            {
                try
                {
                    LookAgain();
                }
                finally
                {
                    _looking.Exit();
                }
            }

            return _content.Keys;
        }
    }

    /// <summary>Reads the keys.</summary>
    /// <param name="path">The PEM file.</param>
    /// <param name="connect">Returns the signer for a key at a remote address; null if this host does not support remote keys.</param>
    /// <exception cref="KeyFileException">The file cannot be read, or does not contain keys: the message says what it contains.</exception>
    public static PemCheckpointSigner Load(string path, Func<Uri, RemoteSigning>? connect = null) =>
        Load(path, TimeProvider.System, connect);

    /// <summary>Makes a new key and writes it to a file that its owner alone may read (mode 0600).</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static PemCheckpointSigner Create(string path)
    {
        using (var key = PemKey.Create())
        {
            DurableFile.WriteAllText(path, key.ToPem(), secret: true);
        }

        return Load(path);
    }

    /// <inheritdoc/>
    public ValueTask<byte[]> SignAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken) =>
        Keys.Current.SignAsync(message, cancellationToken);

    /// <inheritdoc/>
    public byte[] SecretFor(string purpose) => Keys.Current.SecretFor(purpose);

    /// <summary>The <see cref="ListedSigningKey.Id"/> of the key that signs.</summary>
    public string Id => SigningKeyEditor.IdOf(_content.All[0]);

    /// <summary>SHA-256 of the public signing key, in hex. A store records its first key by this hash.</summary>
    public string PublicKeyHash() => _content.All[0].Hash;

    /// <summary>True if the file has a key, or the public half of it.</summary>
    /// <param name="publicKeyHash">SHA-256 of the public half, in hex.</param>
    public bool Knows(string? publicKeyHash) => _content.All.Any(key => key.Hash == publicKeyHash);

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var key in _content.All)
        {
            key.Dispose();
        }
    }

    internal static PemCheckpointSigner Load(string path, TimeProvider time, Func<Uri, RemoteSigning>? connect = null) =>
        new(path, time, connect);

    private void LookAgain()
    {
        if (_time.GetElapsedTime(_looked) < Pause)
        {
            return;
        }

        _looked = _time.GetTimestamp();
        if (InputFile.LastWrite(_path) is var written && written == _written)
        {
            return;
        }

        _written = written;
        try
        {
            // The old keys are not disposed of: other threads may still sign with them.
            var content = Read();
            if (content.Keys.Find(_content.Keys.Current.PublicKey) is not null)
            {
                _content = content;
            }
        }
        catch (KeyFileException)
        {
            // The keys read before remain in use.
        }
    }

    private Content Read()
    {
        var keys = PemKey.ReadAll(_path);
        foreach (var key in keys.Where(key => key.CanSign && !key.IsWhole))
        {
            key.Connect(
                _connect ?? throw new KeyFileException(
                    $"The signing key '{_path}' refers to an external key, and this program can only sign with a key that is in the file."),
                keys.First(local => local.IsWhole));
        }

        return new Content(keys);
    }

    private sealed class Content(IReadOnlyList<PemKey> all)
    {
        public IReadOnlyList<PemKey> All => all;

        public SigningKeys Keys { get; } =
            new(all[0], [.. all.Skip(1).Select(key => new SigningKey(key.PublicKey, key.CanSign ? key : null))])
            {
                Wrapped = [.. all.Select(key => key.Wrapped).OfType<string>()],
            };
    }
}
