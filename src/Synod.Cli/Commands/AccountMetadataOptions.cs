using System.CommandLine;
using Synod.Client;

namespace Synod.Cli;

/// <summary>The options that change an account's metadata. The API replaces it as a whole, so the CLI sends back the other pairs.</summary>
internal sealed class AccountMetadataOptions
{
    private readonly Option<Metadata?> _set = MetadataOption.Create("The KEY=VALUE pairs to set. Other pairs are kept.");

    private readonly Option<string[]> _remove = MetadataOption.CreateKeys("--remove-metadata", "The metadata keys to remove.");

    private readonly Option<bool> _none = new("--no-metadata")
    {
        Description = "Remove all of the account's metadata. With --metadata, the account then has only those pairs.",
    };

    public IEnumerable<Option> Options => [_set, _remove, _none];

    /// <summary>True if the new metadata depends on the account's present one.</summary>
    public bool KeepOtherPairs(CommandSession session) => !session.Get(_none) && (session.Has(_set) || session.Has(_remove));

    /// <summary>All metadata that the account is to have; null to leave it as it is.</summary>
    /// <param name="account">The account as it was read. It is needed only if <see cref="KeepOtherPairs"/> is true.</param>
    /// <exception cref="CliException">The options contradict each other, or the metadata would be too large.</exception>
    public Metadata? MetadataOf(CommandSession session, AccountDetails? account)
    {
        var given = session.MetadataOf(_set);
        var removed = session.Get(_remove) ?? [];
        if (Array.Find(removed, given.Has) is { } key)
        {
            throw CliException.Usage($"Name '{key}' in either --metadata or --remove-metadata, but not both.");
        }

        if (!KeepOtherPairs(session))
        {
            return session.Get(_none) ? given : null;
        }

        // Erased metadata is null.
        var kept = (account!.Metadata ?? Metadata.None).Pairs.Where(pair => !given.Has(pair.Key) && !removed.Contains(pair.Key));
        return Metadata.TryCreate(kept.Concat(given.Pairs), out var merged, out var problem)
            ? merged
            : throw CliException.Usage($"Account '{account.Id}' keeps its other pairs. {problem} Remove some with --remove-metadata.");
    }
}
