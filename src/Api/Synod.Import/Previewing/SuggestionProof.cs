using System.Numerics;

namespace Synod.Import;

/// <summary>How a person's figures and a dry run settle a suggested mapping.</summary>
internal static class SuggestionProof
{
    /// <summary>Reads the net change that a person gave for the whole file; null if there is none, or one for each account.</summary>
    public static Func<Asset, BigInteger>? NetChangeIn(Choices? figures) =>
        figures?.Of(ControlTotals.NetChange) is { } text && !text.Contains('=', StringComparison.Ordinal)
            ? asset => TypedFigure.Read(ControlTotals.NetChange, text, asset)
            : null;

    /// <summary>A copy that is confirmed if a dry run proves it or a person says yes, and that asks for one of these otherwise.</summary>
    /// <param name="run">The dry run; null if a question is open.</param>
    public static Suggestion ConfirmedBy(this Suggestion suggestion, Rehearsal? run, bool hasYes) => run switch
    {
        null => suggestion,
        { Confirmation: { } question } when !hasYes => suggestion with { Questions = [question] },
        _ => suggestion with { Document = suggestion.Document with { Confirmed = true } },
    };
}
