using System.Numerics;

namespace Synod.Import;

/// <summary>Reads a figure that a person copied from a statement: <c>1,234.50</c>, <c>-1.234,50 €</c>, <c>(950)</c>.</summary>
internal static class TypedFigure
{
    /// <summary>The figure in minor units. It is always typed in major units.</summary>
    /// <exception cref="ChoiceException">It is not an amount of the asset.</exception>
    public static BigInteger Read(AnswerOption option, string text, Asset asset)
    {
        // Three digits after the only mark are thousands, unless the asset has that many decimals. Then only a point is sure.
        char? decimalMark = WrittenNumber.Of(text) is not { IsAmbiguous: true, LastMark: var mark } ? null
            : asset.Scale < 3 ? (mark == '.' ? ',' : '.')
            : mark == '.' ? mark
            : null;
        return new NumberText(decimalMark, 0).TryRead(text, asset, out var minor, out _) ? minor : throw new ChoiceException(
            option, $"'{text}' is not an amount in {Currencies.CodeOf(asset)}. Write a number such as {asset.ToMajor(-3588560)}.");
    }
}
