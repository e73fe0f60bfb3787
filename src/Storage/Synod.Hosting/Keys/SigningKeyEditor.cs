namespace Synod.Hosting;

/// <summary>A key in the file of a store's signing keys.</summary>
/// <param name="Id">The key id of signed notes (C2SP): 8 hex digits.</param>
/// <param name="Signs">True for the first one.</param>
/// <param name="CanSign">False if only its public half is there.</param>
public sealed record ListedSigningKey(string Id, bool Signs, bool CanSign);

/// <summary>Edits the file of a store's signing keys. Running processes pick up the changes.</summary>
/// <param name="path">The PEM file.</param>
public sealed class SigningKeyEditor(string path)
{
    private const int IdLength = 8;

    /// <summary>The keys, beginning with the one that signs.</summary>
    /// <exception cref="KeyFileException">The file cannot be read, or does not contain keys.</exception>
    public IReadOnlyList<ListedSigningKey> List() =>
        Edit(keys => keys.Select((key, i) => new ListedSigningKey(IdOf(key), i == 0, key.CanSign)).ToArray());

    /// <summary>Makes the file, with a new key.</summary>
    /// <exception cref="KeyFileException">The file cannot be written, or exists already.</exception>
    public void Create()
    {
        if (Path.Exists(path))
        {
            throw new KeyFileException($"'{path}' already exists. A signing key is never overwritten, because a store may need it.");
        }

        using var key = PemKey.Create();
        Write([key.ToPem()]);
    }

    /// <summary>Adds a new key. It does not sign until <see cref="Use"/> selects it.</summary>
    /// <returns>Its id.</returns>
    /// <exception cref="KeyFileException">The file cannot be read or written.</exception>
    public string Add() => Edit(keys =>
    {
        using var added = PemKey.Create();
        Write([.. keys.Select(key => key.ToPem()), added.ToPem()]);
        return IdOf(added);
    });

    /// <summary>Adds a key whose private half is remote. It does not sign until <see cref="Use"/> selects it.</summary>
    /// <param name="publicKey">SPKI, DER.</param>
    /// <param name="place">Where the key is, an https address.</param>
    /// <returns>Its id.</returns>
    /// <exception cref="KeyFileException">The file cannot be read or written.</exception>
    public string Add(ReadOnlyMemory<byte> publicKey, Uri place) => Edit(keys =>
    {
        using var added = PemKey.Public(publicKey.Span, place);
        Write([.. keys.Where(key => IdOf(key) != IdOf(added)).Select(key => key.ToPem()), added.ToPem()]);
        return IdOf(added);
    });

    /// <summary>Makes a key of the file the signing key.</summary>
    /// <exception cref="KeyFileException">The file cannot be read or written, or the key cannot sign.</exception>
    public void Use(string id) => Edit(keys =>
    {
        var used = Find(keys, id);
        if (!used.CanSign)
        {
            throw new KeyFileException($"'{path}' has only the public half of the key {id}, which cannot sign.");
        }

        Write([used.ToPem(), .. keys.Where(key => key != used).Select(key => key.ToPem())]);
        return true;
    });

    /// <summary>Removes the private half of a key that does not sign any more. What it has encrypted stays readable.</summary>
    /// <exception cref="KeyFileException">The file cannot be read or written, or the key is still needed.</exception>
    public void Forget(string id) => Edit(keys =>
    {
        var forgotten = Find(keys, id);
        if (forgotten == keys[0])
        {
            throw new KeyFileException($"The key {id} is the current signing key. Switch to another one first.");
        }

        var heir = keys.FirstOrDefault(key => key.IsWhole && key != forgotten) ?? throw new KeyFileException(
            $"The key {id} is the only private key in '{path}', from which secrets are derived. Run 'synod signing-key add' first.");
        Write(keys.Select(key => key == forgotten ? key.ToForgottenPem(heir) : key.ToPem()));
        return true;
    });

    /// <summary>
    /// Makes a file with a new key in place of lost ones. The chains will record the change without a signature of the lost keys.
    /// </summary>
    /// <param name="lost">Their public halves, SPKI, DER.</param>
    /// <exception cref="KeyFileException">The file cannot be written, or exists already.</exception>
    public void ReplaceLost(IEnumerable<ReadOnlyMemory<byte>> lost)
    {
        if (File.Exists(path))
        {
            throw new KeyFileException($"'{path}' still exists. If its key is really lost, move the file away first.");
        }

        using var added = PemKey.Create();
        Write([added.ToPem(), .. PublicPemsOf(lost)]);
    }

    /// <summary>Adds the public halves of keys that a store's chains name, unless the file has them already.</summary>
    /// <param name="publicKeys">SPKI, DER.</param>
    /// <exception cref="KeyFileException">The file cannot be read or written.</exception>
    public void Know(IEnumerable<ReadOnlyMemory<byte>> publicKeys) => Edit(keys =>
    {
        var missing = publicKeys.Where(one => !keys.Any(key => key.PublicKey.Span.SequenceEqual(one.Span))).ToArray();
        if (missing.Length > 0)
        {
            Write([.. keys.Select(key => key.ToPem()), .. PublicPemsOf(missing)]);
        }

        return true;
    });

    /// <summary>Adds all keys of another file, replacing this file's copies of them. The signing key stays the same.</summary>
    /// <exception cref="KeyFileException">A file cannot be read, or this one cannot be written.</exception>
    public void Adopt(string other) => Edit(keys => new SigningKeyEditor(other).Edit(adopted =>
    {
        Write(keys.Take(1).Concat(adopted).Concat(keys).DistinctBy(key => key.Hash).Select(key => key.ToPem()));
        return true;
    }));

    internal static string IdOf(PemKey key) => key.Hash[..IdLength];

    private static IEnumerable<string> PublicPemsOf(IEnumerable<ReadOnlyMemory<byte>> publicKeys)
    {
        foreach (var publicKey in publicKeys)
        {
            using var key = PemKey.Public(publicKey.Span);
            yield return key.ToPem();
        }
    }

    private PemKey Find(IEnumerable<PemKey> keys, string id) =>
        keys.FirstOrDefault(key => IdOf(key) == id) ?? throw new KeyFileException($"'{path}' has no key {id}.");

    internal T Edit<T>(Func<IReadOnlyList<PemKey>, T> edit)
    {
        var keys = PemKey.ReadAll(path);
        try
        {
            return edit(keys);
        }
        finally
        {
            foreach (var key in keys)
            {
                key.Dispose();
            }
        }
    }

    private void Write(IEnumerable<string> keys)
    {
        try
        {
            DurableFile.WriteAllText(path, string.Concat(keys), secret: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new KeyFileException($"The signing key '{path}' cannot be written: {error.Message}", error);
        }
    }
}
