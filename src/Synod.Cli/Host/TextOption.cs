using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Numerics;
using Synod.Hosting;
using Synod.Server.Shared;

namespace Synod.Cli;

/// <summary>An option whose text is read by a function, and that has a text to fall back on if it is not given.</summary>
/// <typeparam name="T">The type of its value.</typeparam>
internal sealed class TextOption<T> : Option<T>
{
    private readonly Func<string, T> _parse;
    private readonly Func<string?> _fallback;

    /// <summary>An option.</summary>
    /// <param name="name">Its name, with the dashes.</param>
    /// <param name="parse">Reads the text; throws <see cref="FormatException"/> with a sentence about what is wrong.</param>
    /// <param name="fallback">The text if the option is not given; null for none.</param>
    public TextOption(string name, Func<string, T> parse, Func<string?> fallback)
        : base(name)
    {
        _parse = parse;
        _fallback = fallback;
        CustomParser = result => Parsed.Read(result, parse);
    }

    /// <summary>The value if the option is not given; the default of the type if there is no text to fall back on.</summary>
    public T Fallback()
    {
        if (_fallback() is not { } text)
        {
            return default!;
        }

        try
        {
            return _parse(text);
        }
        catch (FormatException exception)
        {
            throw CliException.Usage(
                $"The default of {Name} in the environment is invalid. {Parsed.Describe(text, exception)}", exception);
        }
    }
}

/// <summary>Makes options and arguments whose text is read by a function that throws <see cref="FormatException"/>.</summary>
internal static class Parsed
{
    public static Option<T> Option<T>(
        string name, string helpName, string description, Func<string, T> parse, Func<string?>? fallback = null) =>
        new TextOption<T>(name, parse, fallback ?? (() => null)) { Description = description, HelpName = helpName };

    public static Option<T> Required<T>(string name, string helpName, string description, Func<string, T> parse)
    {
        var option = Option(name, helpName, description, parse);
        option.Required = true;
        return option;
    }

    /// <summary>An option that takes one of some words.</summary>
    /// <param name="name">Its name, with the dashes.</param>
    /// <param name="description">The help text.</param>
    /// <param name="words">The words, and what they stand for.</param>
    /// <param name="fallback">The word if the option is not given; null for none.</param>
    public static Option<T> OneOf<T>(string name, string description, (string Word, T Value)[] words, string? fallback = null)
    {
        var known = words.Select(word => word.Word).ToArray();
        return Option(name, string.Join('|', known), description, Read, () => fallback);

        T Read(string text) => Array.IndexOf(known, text) is >= 0 and var i
            ? words[i].Value
            : throw new FormatException($"Use {Texts.Alternatives(known)}.");
    }

    /// <summary>An option that may be repeated.</summary>
    public static Option<T[]> Options<T>(string name, string helpName, string description, Func<string, T> parse) => new(name)
    {
        Description = description,
        HelpName = helpName,
        Arity = ArgumentArity.OneOrMore,
        CustomParser = result => [.. result.Tokens.Select(token => Read(result, token.Value, parse))],
    };

    public static Argument<T> Argument<T>(string name, string description, Func<string, T> parse) => new(name)
    {
        Description = description,
        CustomParser = result => Read(result, parse),
    };

    /// <summary>An argument that may be repeated.</summary>
    public static Argument<T[]> Arguments<T>(string name, string description, int most, Func<string, T> parse) => new(name)
    {
        Description = description,
        Arity = new ArgumentArity(1, most),
        CustomParser = result => [.. result.Tokens.Select(token => Read(result, token.Value, parse))],
    };

    public static Option<int> Count(string name, string description, int fallback, int max) => Option(
        name,
        "N",
        $"{description} Default: {fallback}.",
        text => int.TryParse(text, NumberStyles.None, null, out var n) && n >= 1 && n <= max
            ? n
            : throw new FormatException($"Use a whole number from 1 to {max}."),
        () => fallback.ToString(CultureInfo.InvariantCulture));

    /// <summary>Reads a whole number that is not negative.</summary>
    public static T Whole<T>(string text)
        where T : struct, IBinaryInteger<T> =>
        T.TryParse(text, NumberStyles.None, null, out var number) ? number : throw new FormatException("Use a whole number, 0 or greater.");

    /// <summary>Reads a number of seconds, or a duration such as <c>10m</c>; -1 for any other text.</summary>
    public static long Seconds(string text) =>
        long.TryParse(text, NumberStyles.None, null, out var seconds)
            ? seconds
            : (long?)OptionMaker.ParseDuration(text)?.TotalSeconds ?? -1;

    /// <summary>Reads a file's name: an empty one is usually a script's variable that is not set.</summary>
    public static string FileName(string text) => text.Length > 0 ? Path(text) : throw new FormatException("The file name is empty.");

    /// <summary>Reads the path of a file or a directory.</summary>
    public static string Path(string text) => LocalPath.ProblemOf(text) is { } problem ? throw new FormatException(problem) : text;

    /// <summary>A refused value for a message. An address with parameters or a user may hold a secret, and is left out.</summary>
    public static string Quote(string text) =>
        LocalPath.ProblemOf(text) is not null && text.AsSpan().ContainsAny('=', '@') ? "The value" : $"'{text}'";

    /// <summary>Why a value is refused. The value is quoted once: the messages of the ledger's types begin with it.</summary>
    public static string Describe(string text, FormatException exception) =>
        exception.Message.StartsWith($"'{text}'", StringComparison.Ordinal) ? exception.Message : $"{Quote(text)}: {exception.Message}";

    public static T Read<T>(ArgumentResult result, Func<string, T> parse) => Read(result, result.Tokens[0].Value, parse);

    private static T Read<T>(ArgumentResult result, string text, Func<string, T> parse)
    {
        try
        {
            return parse(text);
        }
        catch (FormatException exception)
        {
            result.AddError(Describe(text, exception));
            return default!;
        }
    }
}
