namespace Synod.Import;

/// <summary>The settings for opening accounts whose ids match a pattern: a whole id, or a prefix and <c>*</c>.</summary>
/// <param name="Match">The pattern.</param>
/// <param name="NormalSide">The side on which their balances grow.</param>
/// <param name="Overdraft">How far they may go against it.</param>
internal sealed record AccountPattern(string Match, NormalSide NormalSide, Overdraft Overdraft)
{
    public static AccountPattern From(AccountDocument account) => new(
        account.Match.Length > 0 ? account.Match : throw new FormatException("an entry of 'accounts' has an empty 'match'"),
        account.NormalSide switch
        {
            "credit" => NormalSide.Credit,
            "debit" => NormalSide.Debit,
            _ => throw new FormatException($"the normal side of '{account.Match}' is neither 'credit' nor 'debit'"),
        },
        Overdraft.TryParse(account.Overdraft, out var overdraft)
            ? overdraft
            : throw new FormatException($"the overdraft of '{account.Match}' is neither an amount in minor units nor 'unlimited'"));

    public bool Matches(ReadOnlySpan<char> id) => Match.EndsWith('*')
        ? id.StartsWith(Match.AsSpan(..^1), StringComparison.Ordinal)
        : id.SequenceEqual(Match);
}

/// <summary>The accounts that a mapping may use. The first pattern that matches an id counts.</summary>
internal sealed class AccountPatterns(IReadOnlyList<AccountPattern> patterns)
{
    private const int MaxRemembered = 10_000;

    private readonly Dictionary<string, AccountId> _named = [];

    /// <summary>How an account is opened; null if no pattern matches it.</summary>
    public AccountPattern? Of(AccountId id)
    {
        var name = id.Value;
        for (var i = 0; i < patterns.Count; i++)
        {
            if (patterns[i].Matches(name))
            {
                return patterns[i];
            }
        }

        return null;
    }

    /// <summary>The account that a line names; false, with the reason, if it names none that may be opened.</summary>
    public bool TryName(Template template, LineValues line, out AccountId id, out string problem)
    {
        var name = template.Expand(line, out var empty);
        problem = "";
        if (_named.TryGetValue(name, out id) && empty is null)
        {
            return true;
        }

        problem = empty is not null ? $"the column {empty} is empty"
            : !AccountId.TryParse(name, out id) ? $"'{name}' is not a valid id: use 1 to 128 characters of A-Z a-z 0-9 : _ - . /"
            : Of(id) is null ? $"no entry of 'accounts' in the mapping matches {id}"
            : "";
        if (problem.Length == 0 && _named.Count < MaxRemembered)
        {
            _named.Add(name, id);
        }

        return problem.Length == 0;
    }

    /// <summary>Finds typing errors: accounts that are named in full, and that no pattern matches.</summary>
    /// <exception cref="FormatException">There is such an account.</exception>
    public void Check(IEnumerable<Template> templates)
    {
        foreach (var name in templates.Select(t => t.Literal).OfType<string>().Distinct())
        {
            if (!AccountId.TryParse(name, out var id))
            {
                throw new FormatException($"'{name}' is not a valid account id");
            }

            if (Of(id) is null)
            {
                throw new FormatException($"a rule uses the account '{name}', and no entry of 'accounts' matches it");
            }
        }
    }
}
