using System.Collections.Concurrent;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>The memberships of a data directory: <c>NAME.key</c> for each member, and <c>consortium/LEDGER/</c> for each ledger.</summary>
/// <param name="data">The data directory.</param>
/// <param name="network">The way to other members.</param>
public sealed class MemberFiles(string data, IMemberNetwork network) : IMemberships, IDisposable
{
    private const string FolderName = "consortium";
    private const string Name = "name";
    private const string Trust = "trust";
    private const string Members = "members";
    private const string NextMembers = "next-members";

    private readonly ConcurrentQueue<PemCheckpointSigner> _keys = [];

    /// <summary>The file of a member's key in a data directory.</summary>
    /// <exception cref="KeyFileException">That would be the store's signing key.</exception>
    public static string KeyOf(string data, string member) => member + ".key" == SigningKeyFile.Name
        ? throw new KeyFileException($"A member cannot be named '{member}': {SigningKeyFile.Name} is the store's own key.")
        : DeviceNames.PathIn(data, member, ".key");

    /// <summary>The key files of the members as which a data directory has joined a consortium.</summary>
    public static IReadOnlyList<string> ListKeys(string data)
    {
        var ledgers = Path.Combine(data, FolderName);
        if (!Directory.Exists(ledgers))
        {
            return [];
        }

        var names = Directory.EnumerateDirectories(ledgers).Select(ledger => Path.Combine(ledger, Name)).Where(File.Exists);
        return [.. names.Select(file => KeyOf(data, InputFile.ReadAllText(file).Trim())).Distinct()];
    }

    /// <inheritdoc/>
    public void Save(LedgerName ledger, Membership membership) => Use(ledger, () =>
    {
        try
        {
            membership.OwnLists.ToList().ForEach(list => LoadKey(list, membership.Name).File.Dispose());
        }
        catch (KeyFileException e)
        {
            throw new RefusedException(new Refusal(RefusalCode.LedgerConflict, e.Message));
        }

        // The list completes a new membership. The next list goes only after it has become the list.
        DurableFile.CreateDirectory(FolderOf(ledger));
        Write(ledger, Name, membership.Name + "\n");
        Write(ledger, Trust, membership.Trust);
        Write(ledger, Members, membership.List.ToString());
        Write(ledger, NextMembers, membership.Next?.ToString());
        return membership;
    });

    /// <inheritdoc/>
    public Membership? Read(LedgerName ledger) => Use(ledger, () =>
    {
        if (Read(ledger, Members) is not { } list)
        {
            return null;
        }

        var membership = new Membership(InputFile.ReadAllText(Path.Combine(FolderOf(ledger), Name)).Trim(), MemberList.Parse(list))
        {
            Next = Read(ledger, NextMembers) is { } next ? MemberList.Parse(next) : null,
            Trust = Read(ledger, Trust),
        };

        // Reports a damaged history with the name of its folder.
        _ = membership.ReadHistory();
        return membership;
    });

    /// <inheritdoc/>
    public IMemberJournal OpenJournal(LedgerName ledger) => new MemberJournal(FolderOf(ledger));

    /// <inheritdoc/>
    public MemberPorts Open(MemberList list, string name) => Use(MemberBlocks.LedgerOf(list), () =>
    {
        var (file, key) = LoadKey(list, name);
        _keys.Enqueue(file);
        return new MemberPorts(list, list.NumberOf(name), key, network);
    });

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
        Path.GetExtension(path) == ".key" && Member.IsName(Path.GetFileNameWithoutExtension(path).TrimEnd(DeviceNames.Suffix))
        && Path.GetFileName(path) != SigningKeyFile.Name;

    /// <summary>
    /// Gives each membership of a stopped server a new journal. With one that has lost ballots, the member could contradict them. With a
    /// new one, it abstains until that is impossible.
    /// </summary>
    internal static void DeleteBallots(string data)
    {
        var folder = Path.Combine(data, FolderName);
        foreach (var ledger in Directory.Exists(folder) ? Directory.GetDirectories(folder) : [])
        {
            File.Delete(Path.Combine(ledger, "ballots"));
            DurableFile.SyncDirectory(ledger);
        }
    }

    private string FolderOf(LedgerName ledger) => DeviceNames.PathIn(Path.Combine(data, FolderName), ledger.Value);

    private T Use<T>(LedgerName ledger, Func<T> use)
    {
        try
        {
            return use();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException or KeyFileException)
        {
            throw new StoreException($"The membership in '{FolderOf(ledger)}' cannot be used. {e.Message}", e);
        }
    }

    private string? Read(LedgerName ledger, string file) =>
        Path.Combine(FolderOf(ledger), file) is var path && File.Exists(path) ? InputFile.ReadAllText(path) : null;

    private void Write(LedgerName ledger, string file, string? text)
    {
        if (text is not null)
        {
            DurableFile.WriteAllText(Path.Combine(FolderOf(ledger), file), text);
            return;
        }

        File.Delete(Path.Combine(FolderOf(ledger), file));
        DurableFile.SyncDirectory(FolderOf(ledger));
    }

    private (PemCheckpointSigner File, ICheckpointSigner Key) LoadKey(MemberList list, string name)
    {
        var listed = list.Members.FirstOrDefault(member => member.Name == name)
            ?? throw new KeyFileException($"The list has no member named '{name}'.");
        var file = File.Exists(KeyOf(data, name))
            ? PemCheckpointSigner.Load(KeyOf(data, name))
            : throw new KeyFileException($"The data directory has no {name}.key. Put that member's key there.");
        if (file.Keys.Find(listed.Key.PublicKey)?.Signer is not { } key)
        {
            file.Dispose();
            throw new KeyFileException($"{name}.key in the data directory is not the key that the list has for {name}.");
        }

        return (file, key);
    }
}
