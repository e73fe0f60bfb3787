using System.CommandLine;

namespace Synod.Cli;

/// <summary>The store's format, for commands that set or raise it without a running service.</summary>
internal static class FormatOptions
{
    public static Option<int?> MaxFormat(string description) => Parsed.Option<int?>(
        "--max-format", "N", description,
        text => int.TryParse(text, out var format) && format >= StoreFormats.OldestWritten
            ? format
            : throw new FormatException(
                $"Use a whole number, at least {StoreFormats.OldestWritten}, which is the format of version 2.0. "
                + "Leave it out for the newest format."));

    /// <summary>Warns if a command that has written to a store has thereby raised its format.</summary>
    public static void NoteRaise(CommandSession session, int before)
    {
        if (before < StoreFormats.OldestWritten)
        {
            session.Output.Note("Warning: " + StoreFeature.FirstWrite.DescribeRaiseFrom(before));
        }
    }
}
