namespace Synod.Gateway;

/// <summary>
/// The formats of strings in the OpenAPI document, by which generators choose types (docs/reference/api/README.md, "OpenAPI").
/// </summary>
internal static class Formats
{
    public const string Time = "date-time";

    /// <summary>A time, or a day, month, quarter or year of the ledger.</summary>
    public const string LedgerTime = "ledger-time";

    /// <summary>The format of the strings that have this pattern; null if they are not amounts.</summary>
    public static string? Of(string? pattern) => pattern switch
    {
        Patterns.Amount => "amount",
        Patterns.Signed or Patterns.Sum => "signed-amount",
        Patterns.Overdraft => "overdraft",
        _ => null,
    };
}
