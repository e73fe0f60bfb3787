namespace Synod.Cli;

/// <summary>An asset as a person types it.</summary>
internal static class TypedAsset
{
    /// <summary>Reads an asset. It suggests a currency's usual scale but never assumes it, since an account's asset is permanent.</summary>
    /// <exception cref="FormatException">The text is not an asset.</exception>
    public static Asset Parse(string text) => Currencies.AssetOf(text) is { } usual
        ? throw new FormatException($"'{text}' has no number of decimal places. Did you mean {usual}?")
        : Asset.Parse(text);
}
