using System.Text.RegularExpressions;

namespace Synod.Hosting;

/// <summary>
/// Arguments from files: <c>@FILE</c> on a command line stands for the words in the file, without lines that begin with
/// <c>#</c>. Among them may be further names of files. A line that is a connection string of Npgsql is one word.
/// </summary>
public static partial class ArgumentFile
{
    /// <summary>The most files that one <c>@FILE</c> may include, directly or indirectly.</summary>
    public const int MaxFiles = 16;

    /// <summary>Reads the arguments; false, with the reason, if a file is not usable.</summary>
    /// <param name="path">The file's name, without the <c>@</c>.</param>
    /// <param name="split">Splits a line into words, as the program's command line is split.</param>
    /// <param name="arguments">The words; null if there is a problem.</param>
    /// <param name="problem">The error message; null on success.</param>
    public static bool TryRead(
        string path, Func<string, IEnumerable<string>> split, out IReadOnlyList<string>? arguments, out string? problem)
    {
        try
        {
            arguments = Read(path, split);
            problem = null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            arguments = null;
            problem = $"Arguments cannot be read from the file '{path}': {exception.Message}";
        }

        return arguments is not null;
    }

    // A loop and not a recursion: a file that names itself must not overflow the stack.
    private static List<string> Read(string path, Func<string, IEnumerable<string>> split)
    {
        var arguments = new List<string>();
        var files = 0;
        var pending = new Stack<string>(["@" + path]);
        while (pending.TryPop(out var word))
        {
            if (word is not ['@', _, ..])
            {
                arguments.Add(word);
                continue;
            }

            if (++files > MaxFiles)
            {
                throw new IOException($"it leads to over {MaxFiles} files. Does one of them name itself?");
            }

            foreach (var inner in WordsOf(InputFile.ReadAllText(word[1..]), split).Reverse())
            {
                pending.Push(inner);
            }
        }

        return arguments;
    }

    private static IEnumerable<string> WordsOf(string text, Func<string, IEnumerable<string>> split) => text
        .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        .Where(line => line[0] != '#')
        .SelectMany(line => ConnectionString().IsMatch(line) ? [line] : split(line));

    // Keywords such as "User Id" have spaces. In a value they need quotes, since further arguments may follow on the line.
    [GeneratedRegex(
        """^(?=.*;)(?=(.*; *)?(Host|Server) *=)(?>[a-z][a-z ]*= *('[^']*'|"[^"]*"|[^;\s"]*) *(; *|$))+$""",
        RegexOptions.IgnoreCase)]
    private static partial Regex ConnectionString();
}
