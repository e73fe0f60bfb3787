using System.Text.Json;

namespace Synod.Import;

/// <summary>The account on the other side of the lines that contain a text: <c>rent=costs:rent</c>.</summary>
internal sealed record Category(string Text, AccountId Account)
{
    /// <summary>Reads a category. The text may contain <c>=</c>, since an account cannot.</summary>
    /// <exception cref="FormatException">The text or the account is missing or malformed.</exception>
    public static Category Parse(string typed) => typed.LastIndexOf('=') is > 0 and var at && typed[..at].Trim() is { Length: > 0 } text
        ? new Category(text, AccountId.Parse(typed[(at + 1)..].Trim()))
        : throw new FormatException("Use TEXT=ACCOUNT, such as rent=costs:rent.");

    /// <summary>Adds its rules before the last one, which takes all other lines.</summary>
    /// <exception cref="FormatException">The table has no texts, or the account is the statement's own.</exception>
    public MapDocument2 AddTo(MapDocument2 document, StatementColumns columns)
    {
        var (account, match) = document.Assets.Count > 1
            ? ($"{Account}:{{{document.Currency}}}", $"{Account}:*")
            : (Account.Value, Account.Value);
        if (account == document.Transaction.Account)
        {
            throw new FormatException($"the category '{Text}' names {Account}, the statement's own account: choose another account");
        }

        var contains = MapChanges.Condition("contains", [Text]);
        var rules = columns.All.Where(column => IsSearched(column, document, columns.Table))
            .Select(column => new RuleDocument2(new Dictionary<string, JsonElement> { [column.Name] = contains }, account, account))
            .ToArray();
        var needed = $"text that {Wording.Of(cli: "--category", form: "a category")} needs";
        return rules.Length == 0 ? throw columns.Lacks(needed, "") : document with
        {
            Accounts = [.. document.Accounts.Append(new(match, "debit", "unlimited")).DistinctBy(pattern => pattern.Match)],
            Rules = [.. document.Rules!.SkipLast(1), .. rules, document.Rules![^1]],
        };
    }

    // In a column that does not describe the line, the text has to begin a word: "rent" is in every line of the product "Current".
    private bool IsSearched(ColumnStudy column, MapDocument2 document, StudiedTable table) =>
        document.Transaction.Texts!.Contains(column.Name) || column.Says.Is(ColumnRole.Category) || column.Says.Words is ["memo"]
        || (document.Transaction.Metadata!.ContainsValue($"{{{column.Name}}}") && column is { IsDate: false, HasDecimals: false }
            && table.Sample.Any(row => $" {column.In(row)}".Contains($" {Text}", StringComparison.OrdinalIgnoreCase)));
}
