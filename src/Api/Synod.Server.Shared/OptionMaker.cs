using System.CommandLine;
using System.CommandLine.Parsing;
using Synod.Engine.Ports;
using Synod.Hosting;

namespace Synod.Server.Shared;

/// <summary>Makes the options of a command line.</summary>
/// <param name="variables">Reads an environment variable, which then stands in for a missing option; null to read none.</param>
internal sealed class OptionMaker(Func<string, string?>? variables)
{
    private const string WantedNumber = "a whole number";
    private const string WantedDuration = "a duration such as 30s, 90m, 12h or 2d";

    /// <summary>The environment variable of an option.</summary>
    public static string VariableOf(string option) => "SYNOD_" + option.TrimStart('-').Replace('-', '_').ToUpperInvariant();

    public Option<string?> Text(string name, string helpName, string description, string? otherwise = null) =>
        Make(name, helpName, description, otherwise, (text, _) => text);

    /// <summary>An option that names a file or a directory.</summary>
    public Option<string?> Path(string name, string helpName, string description)
    {
        var option = Make<string?>(name, helpName, description, null, Check);
        option.CustomParser = result => Check(result.Tokens[0].Value, result);
        return option;

        string Check(string text, ArgumentResult result)
        {
            if (LocalPath.ProblemOf(text) is { } problem)
            {
                result.AddError($"{name}: {problem}");
            }

            return text;
        }
    }

    /// <summary>An option that may be repeated. In a variable its values have blanks between them.</summary>
    public Option<string[]> Texts(string name, string helpName, string description) =>
        Make<string[]>(name, helpName, description, [], (text, _) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    public Option<bool> Flag(string name, string description) =>
        Make(name, helpName: null, description, false, (text, _) => text == "true");

    public Option<int?> Number(string name, string description, int? otherwise = null) =>
        Checked<int>(name, "N", description, WantedNumber, ParseNumber, otherwise);

    /// <summary>A number whose range <see cref="ShardOptions"/> checks.</summary>
    /// <param name="apply">Returns options with the value.</param>
    public Option<int?> ShardNumber(string name, string description, Func<int, ShardOptions> apply) =>
        Checked<int>(name, "N", description, WantedNumber, ParseNumber, apply: apply);

    public Option<LogFormat> Format(string name, string description) => Make(
        name, "text|json", description, LogFormat.Text,
        (text, result) => Enum.TryParse<LogFormat>(text, ignoreCase: true, out var format)
            ? format
            : Refuse<LogFormat>(result, name, "text or json"));

    public Option<T?> Choice<T>(string name, string description)
        where T : struct, Enum
    {
        var words = Array.ConvertAll(Enum.GetNames<T>(), word => word.ToLowerInvariant());
        return Checked<T>(
            name, string.Join('|', words), description, string.Join(" or ", words),
            text => words.Contains(text) ? Enum.Parse<T>(text, ignoreCase: true) : null);
    }

    public Option<int?> Percent(string name, string description) => Checked<int>(
        name, "PERCENT", description, "a percentage from 0 to 100",
        text => int.TryParse(text.TrimEnd('%'), out var percent) && percent is >= 0 and <= 100 ? percent : null);

    public Option<TimeSpan?> Duration(string name, string description) => Checked<TimeSpan>(
        name, "DURATION", description, WantedDuration,
        text => ParseDuration(text) is { } duration && duration > TimeSpan.Zero ? duration : null);

    /// <summary>A duration whose range <see cref="ShardOptions"/> checks.</summary>
    /// <param name="apply">Returns options with the value.</param>
    public Option<TimeSpan?> ShardDuration(string name, string description, Func<TimeSpan, ShardOptions> apply) =>
        Checked<TimeSpan>(name, "DURATION", description, WantedDuration, ParseDuration, apply: apply);

    /// <summary>Reads a duration such as 30s or 2d; null if the text is none.</summary>
    public static TimeSpan? ParseDuration(string text) =>
        text is [.. var digits, var unit] && int.TryParse(digits, out var count) && count is >= 0 and < 10_000_000
            ? unit switch
            {
                's' => TimeSpan.FromSeconds(count),
                'm' => TimeSpan.FromMinutes(count),
                'h' => TimeSpan.FromHours(count),
                'd' => TimeSpan.FromDays(count),
                _ => null,
            }
            : null;

    private static int? ParseNumber(string text) => int.TryParse(text, out var number) ? number : null;

    private Option<T?> Checked<T>(
        string name, string helpName, string description, string wanted, Func<string, T?> parse, T? otherwise = null,
        Func<T, ShardOptions>? apply = null)
        where T : struct
    {
        var option = Make<T?>(name, helpName, description, otherwise, (text, result) => Read(VariableOf(name), text, result));
        option.CustomParser = result => Read(name, result.Tokens[0].Value, result);
        return option;

        T? Read(string spelling, string text, ArgumentResult result)
        {
            if (parse(text) is not { } value)
            {
                result.AddError($"{spelling} must be {wanted}, not '{text}'.");
                return null;
            }

            if (apply?.Invoke(value).FindFaults().FirstOrDefault() is { } fault)
            {
                result.AddError(fault.Describe(spelling, text));
                return null;
            }

            return value;
        }
    }

    private Option<T> Make<T>(string name, string? helpName, string description, T otherwise, Func<string, ArgumentResult, T> parse)
    {
        var option = new Option<T>(name)
        {
            HelpName = helpName,
            Description = variables is null ? description : $"{description} [{VariableOf(name)}]",
        };
        if (variables is not null || !EqualityComparer<T>.Default.Equals(otherwise, default))
        {
            // An empty variable counts as unset, since a deployment template cannot omit a variable.
            option.DefaultValueFactory =
                result => variables?.Invoke(VariableOf(name)) is { Length: > 0 } text ? parse(text, result) : otherwise;
        }

        return option;
    }

    private T Refuse<T>(ArgumentResult result, string name, string wanted)
        where T : struct
    {
        result.AddError($"{VariableOf(name)} must be {wanted}, not '{variables!(VariableOf(name))}'.");
        return default;
    }
}
