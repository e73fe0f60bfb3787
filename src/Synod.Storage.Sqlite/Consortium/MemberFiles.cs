using System.Collections.Concurrent;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>The memberships of a data directory: <c>NAME.key</c> for each member, and <c>consortium/LEDGER/</c> for each ledger.</summary>
/// <param name="data">The data directory.</param>
/// <param name="network">The way to other members.</param>
public sealed class MemberFiles(string data, IMemberNetwork network) : IMemberships, IDisposable
{
    private readonly ConcurrentQueue<PemCheckpointSigner> _keys = [];

    /// <summary>The file of a member's key in a data directory.</summary>
    /// <exception cref="KeyFileException">That would be the store's signing key.</exception>
    public static string KeyOf(string data, string member) => member + ".key" == SigningKeyFile.Name
        ? throw new KeyFileException($"A member cannot be named '{member}': {SigningKeyFile.Name} is the store's own key.")
        : Path.Combine(data, member + ".key");

    /// <inheritdoc/>
    public void Save(LedgerName ledger, MemberList list, string name)
    {
        ArgumentNullException.ThrowIfNull(list);
        try
        {
            LoadKey(list, name).Dispose();
            if (Read(ledger, list.Hash) is var (_, before) && before != name)
            {
                throw new KeyFileException($"This server has joined '{ledger}' as {before}.");
            }

            // The list last: it completes the membership.
            DurableFile.CreateDirectory(FolderOf(ledger));
            DurableFile.WriteAllText(Path.Combine(FolderOf(ledger), "name"), name + "\n");
            DurableFile.WriteAllText(Path.Combine(FolderOf(ledger), "members"), list.ToString());
        }
        catch (KeyFileException e)
        {
            throw new RefusedException(new Refusal(RefusalCode.LedgerConflict, e.Message));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            throw Unusable(ledger, e);
        }
    }

    /// <inheritdoc/>
    public MemberPorts? Open(LedgerName ledger, Hash256 list)
    {
        try
        {
            if (Read(ledger, list) is not var (members, name))
            {
                return null;
            }

            var key = LoadKey(members, name);
            _keys.Enqueue(key);
            return new MemberPorts(members, members.NumberOf(name), key, new MemberJournal(FolderOf(ledger)), network);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException or KeyFileException)
        {
            throw Unusable(ledger, e);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        while (_keys.TryDequeue(out var key))
        {
            key.Dispose();
        }
    }

    /// <summary>True if a file of a data directory is a member's key, which may be there before the store.</summary>
    internal static bool IsKey(string path) =>
        Path.GetExtension(path) == ".key" && Member.IsName(Path.GetFileNameWithoutExtension(path))
        && Path.GetFileName(path) != SigningKeyFile.Name;

    private string FolderOf(LedgerName ledger) => Path.Combine(data, "consortium", ledger.Value);

    private StoreException Unusable(LedgerName ledger, Exception why) =>
        new($"The membership in '{FolderOf(ledger)}' cannot be used. {why.Message}", why);

    private (MemberList List, string Name)? Read(LedgerName ledger, Hash256 hash) =>
        Path.Combine(FolderOf(ledger), "members") is var path && File.Exists(path)
        && MemberList.Parse(InputFile.ReadAllText(path)) is var list && list.Hash == hash
            ? (list, InputFile.ReadAllText(Path.Combine(FolderOf(ledger), "name")).Trim())
            : null;

    private PemCheckpointSigner LoadKey(MemberList list, string name)
    {
        var listed = list.Members.FirstOrDefault(member => member.Name == name)
            ?? throw new KeyFileException($"The list has no member named '{name}'.");
        var key = File.Exists(KeyOf(data, name))
            ? PemCheckpointSigner.Load(KeyOf(data, name))
            : throw new KeyFileException($"The data directory has no {name}.key. Put that member's key there.");
        if (!key.PublicKey.Span.SequenceEqual(listed.Key.PublicKey.Span))
        {
            key.Dispose();
            throw new KeyFileException($"{name}.key in the data directory is not the key that the list has for {name}.");
        }

        return key;
    }
}
