using System.ComponentModel;
using System.Globalization;

namespace Synod.Proofs;

/// <summary>The texts that members sign as their ballots (docs/reference/formats.md, "Ballots").</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class BallotText
{
    internal const string VoteWord = "vote";
    internal const string FinalWord = "final";
    internal const string SkipWord = "skip";

    private const string None = "none";

    /// <summary>A vote or a final under a list of version 1: the checkpoint of its block, and one more line.</summary>
    public static string For(Checkpoint checkpoint, bool isFinal, int round)
    {
        return checkpoint.ToText() + LineOf(null, isFinal, round);
    }

    /// <summary>A vote or a final under a list: the text of a checkpoint or of a change of key, and one more line.</summary>
    public static string For(string text, MemberList list, bool isFinal, int round) => text + LineOf(list, isFinal, round);

    /// <summary>A skip.</summary>
    /// <param name="origin">The ledger's origin.</param>
    /// <param name="vote">The hash of the block that the member has voted for in the round; null for none.</param>
    public static string ForSkip(string origin, ulong slot, int round, Hash256? vote) =>
        string.Create(CultureInfo.InvariantCulture, $"{origin}\n{SkipWord} {slot} {round}\n{vote?.ToBase64() ?? None}\n");

    // Without the list's hash, ballots that were too few under one list could pass for a decision of another list with the same keys.
    internal static string LineOf(MemberList? list, bool isFinal, int round) => string.Create(
        CultureInfo.InvariantCulture, $"{(isFinal ? FinalWord : VoteWord)} {round}{(list?.Version > 1 ? $" {list.Hash}" : "")}\n");

    /// <summary>Reads the text of a ballot; null if it is none.</summary>
    internal static (string Kind, string Origin, ulong Slot, ulong Round, Hash256? Block)? Read(string text)
    {
        var lines = text.Split('\n');
        if (lines is [var origin, var skip, var vote, ""] && skip.Split(' ') is [SkipWord, var slotText, var skipped]
            && NoteSyntax.TryReadNumber(slotText, out var slot) && NoteSyntax.TryReadNumber(skipped, out var round))
        {
            return StrictBase64.TryDecode(vote, out var hash) ? (SkipWord, origin, slot, round, hash)
                : vote == None ? (SkipWord, origin, slot, round, null)
                : null;
        }

        return lines is [_, _, _, _, var last, ""]
            && last.Split(' ') is [(VoteWord or FinalWord) and var kind, var number, ..] and { Length: <= 3 }
            && NoteSyntax.TryReadNumber(number, out round) && Checkpoint.TryParse(text[..^(last.Length + 1)], out var checkpoint)
            ? (kind, checkpoint.Origin, checkpoint.Height, round, checkpoint.BlockHash)
            : null;
    }
}
