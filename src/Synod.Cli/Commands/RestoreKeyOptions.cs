using System.CommandLine;

namespace Synod.Cli;

/// <summary>The options that say where a restore gets the new store's signing key.</summary>
internal sealed class RestoreKeyOptions
{
    public Option<string> File { get; } = Parsed.Option(
        "--key", "FILE",
        "The signing key file: the original service's with --replace. With --with-key, --lost or a copy on --store, it is written there.",
        Parsed.Path);

    public Option<string> Passphrase { get; } = Parsed.Option(
        "--with-key", "FILE",
        "With --replace: use the signing key in the backup, decrypted with the passphrase in this file.", Parsed.Path);

    public Option<bool> Lost { get; } = new("--lost")
    {
        Description = "With --replace: declare the original signing key lost. "
            + "Verifiers reject the new key until it is added to their trusted keys.",
    };

    /// <summary>Refuses options that do not fit the target.</summary>
    public void Check(CommandSession session, bool isReplacement, bool isDirectory, bool isOnNodes)
    {
        var file = session.Get(File);
        var hasPassphrase = session.Get(Passphrase) is not null;
        var isLost = session.Get(Lost);
        if (isLost && (hasPassphrase || !isReplacement))
        {
            throw CliException.Usage("--lost needs --replace, and cannot be combined with --with-key.");
        }

        if (isLost && isOnNodes && !Path.Exists(file))
        {
            throw CliException.Usage($"All nodes need the same new key. Run 'synod signing-key create {file}' once, and copy that file.");
        }

        if (!isReplacement && (hasPassphrase || (file is not null && isDirectory)))
        {
            throw CliException.Usage(
                "The original signing key is used only with --replace. Without it, the restore makes an independent copy with a new key.");
        }

        if (isReplacement && isDirectory && !isOnNodes && !isLost && file is null && !hasPassphrase)
        {
            throw CliException.Usage(
                "--replace needs the original's signing key: --key FILE, or --with-key if the backup has it. If it is gone, pass --lost.");
        }

        if (!isDirectory && file is null)
        {
            throw CliException.Usage("--store needs --key FILE, the signing key that the servers will read.");
        }
    }

    /// <summary>Opens the key of a store that replaces the original.</summary>
    public OriginalKey Open(CommandSession session, RestoreRun run) => session.Get(Lost)
        ? OriginalKey.ReplaceLost(run, session.Get(File))
        : OriginalKey.Open(run, session.Get(File), session.Get(Passphrase));

    /// <summary>Restores the keys of consortium members, and says what a new signing key means.</summary>
    /// <param name="session">The command.</param>
    /// <param name="source">The backup.</param>
    /// <param name="isReplacement">False for a copy.</param>
    /// <param name="data">The restored directory; null for a database or a node, which cannot be a member.</param>
    public void Finish(CommandSession session, RestoreSource source, bool isReplacement, string? data)
    {
        if (!isReplacement)
        {
            session.Output.Note("This is a copy with its own origin and signing key. It calls none of the original's webhooks.");
        }
        else if (session.Get(Lost))
        {
            session.Output.Note(
                "The store has a new signing key. Give verifiers the new output of 'synod signing-key history', "
                + "and give each webhook its URL again and a new secret.");
        }
        else if (session.Get(Passphrase) is { } passphrase && data is not null)
        {
            foreach (var warning in SavedMemberKeys.Restore(source.MemberKeys, Cli.Passphrase.Read(passphrase).Text, data))
            {
                session.Output.Note("Warning: " + warning);
            }
        }
    }
}
