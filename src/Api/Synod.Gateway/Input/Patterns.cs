namespace Synod.Gateway;

/// <summary>The patterns of docs/reference/api/README.md for the OpenAPI document, and constants for its frequent texts.</summary>
internal static class Patterns
{
    public const string Id = "^[A-Za-z0-9:_./-]{1,128}$";
    public const string Prefix = "^[A-Za-z0-9:_./-]{0,128}$";
    public const string Match = "^[A-Za-z0-9:_./*-]{0,128}$";
    public const string Asset = "^[A-Z][A-Z0-9]{0,11}/([0-9]|[12][0-9]|3[0-8])$";
    public const string Ledger = "^[a-z0-9][a-z0-9-]{0,62}$";
    public const string Amount = "^(0|[1-9][0-9]{0,38})$";
    public const string Signed = "^(0|-?[1-9][0-9]{0,39})$";
    public const string Sum = "^(0|-?[1-9][0-9]{0,49})$";
    public const string Overdraft = "^(unlimited|0|[1-9][0-9]{0,38})$";
    public const string Hash = "^[0-9a-f]{64}$";
    public const string Together = "1 if accounts whose ids have the same first part are on one shard; otherwise left out.";
}
