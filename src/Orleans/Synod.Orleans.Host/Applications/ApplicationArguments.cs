using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;

namespace Synod.Silo;

/// <summary>An application's command line, divided between Synod's options and the settings of ASP.NET Core's configuration.</summary>
internal sealed partial class ApplicationArguments
{
    private const string Dashes = "--";
    private const string Urls = "--urls";

    private static readonly string[] OptionsOfParser = ["--help", "--version"];

    private readonly Dictionary<string, Option> _options;
    private readonly bool _isFromTool;
    private readonly Queue<string> _words;
    private readonly List<string> _ofSilo = [];
    private readonly List<string> _settings = [];
    private readonly List<string> _problems = [];

    /// <param name="options">Synod's options.</param>
    /// <param name="isFromTool">
    /// True if a tool has written the arguments. It puts dashes before every setting and section, so none counts as a misspelled option.
    /// </param>
    public ApplicationArguments(IEnumerable<string> arguments, IEnumerable<Option> options, bool isFromTool)
    {
        _options = options.ToDictionary(option => option.Name);
        _isFromTool = isFromTool;
        _words = new Queue<string>(arguments.SelectMany(Expand));
        while (_words.TryDequeue(out var word))
        {
            if (!TryTakeOption(word) && !TryTakeSetting(word))
            {
                _ofSilo.Add(word);
            }
        }
    }

    /// <summary>Synod's options with their values, and the words that are no setting either. The parser refuses the latter.</summary>
    public IReadOnlyList<string> OfSilo => _ofSilo;

    /// <summary>The settings, each as <c>--KEY=VALUE</c>.</summary>
    public IReadOnlyList<string> Settings => _settings;

    /// <summary>The messages about words that may be meant as an option. They quote no value, which may be a secret.</summary>
    public IReadOnlyList<string> Problems => _problems;

    // The parser reports a file that cannot be read.
    private static IEnumerable<string> Expand(string word)
    {
        if (word is ['@', _, ..] && ArgumentFile.TryRead(word[1..], CommandLineParser.SplitCommandLine, out var words, out _))
        {
            return words!;
        }

        return [word];
    }

    [GeneratedRegex(@"^((?<prefix>--)(?<key>[^=]+)|(?<prefix>/)?(?<key>\w[\w.:-]*))(=(?<value>.*))?\z", RegexOptions.Singleline)]
    private static partial Regex Setting();

    // Such as a second one after a single --store. Taken as a setting, it would silently leave the store with fewer servers.
    [GeneratedRegex(@"^\w+=[^=;]*;.*=", RegexOptions.Singleline)]
    private static partial Regex ConnectionString();

    private bool TryTakeOption(string word)
    {
        var parts = word.Split('=', 2);
        var isSection = _isFromTool && parts is [_, ""];
        if (isSection || !_options.TryGetValue(parts[0], out var option))
        {
            return false;
        }

        _ofSilo.Add(word);
        if (parts is [_] && option.Arity.MinimumNumberOfValues > 0 && _words.TryDequeue(out var value))
        {
            _ofSilo.Add(value);
        }

        // A shell splits "Host=db; Database=books" if it has no quotes. With its rest taken as settings, it would name another database.
        if (_ofSilo[^1].EndsWith(';') && _words.TryPeek(out var next) && next is [var first, ..] && char.IsLetter(first))
        {
            _problems.Add(
                $"The value of {option.Name} ends with a semicolon, so the next word may be its rest. "
                + "Put the whole value in quotes, or remove that semicolon.");
        }

        return true;
    }

    private bool TryTakeSetting(string word)
    {
        var match = Setting().Match(word);
        if (!match.Success || OptionsOfParser.Contains(word) || ConnectionString().IsMatch(word))
        {
            return false;
        }

        var prefix = match.Groups["prefix"].Value;
        var key = match.Groups["key"].Value;
        var value = match.Groups["value"] is { Success: true } inline ? inline.Value : TakeValueAfter(prefix);
        if (value is null && prefix != Dashes)
        {
            return false;
        }

        Add(key, value, hasDashes: prefix == Dashes);
        return true;
    }

    private string? TakeValueAfter(string prefix) =>
        prefix.Length > 0 && _words.TryPeek(out var next) && !next.StartsWith(Dashes, StringComparison.Ordinal) ? _words.Dequeue() : null;

    private void Add(string key, string? value, bool hasDashes)
    {
        var name = Dashes + key;
        if (!_isFromTool && value is not null && name.Equals(Urls, StringComparison.OrdinalIgnoreCase))
        {
            // ASP.NET Core has this setting too, in all its spellings.
            _ofSilo.AddRange([Urls, value]);
        }
        else if (!_isFromTool && FindMeantOption(key, hasDashes) is { } meant)
        {
            var shown = Shorten(key);
            _problems.Add(
                $"Unknown option {(hasDashes ? Dashes : "")}{shown}. Did you mean {meant}? "
                + $"To give the application this setting, write {char.ToUpperInvariant(shown[0])}{shown[1..]}=VALUE, without dashes.");
        }
        else if (value is null)
        {
            _problems.Add(
                $"Unknown option {Shorten(name)}. A setting of the application needs a value, as in --NAME=VALUE. "
                + "--help lists Synod's options.");
        }
        else
        {
            _settings.Add($"{name}={value}");
        }

        static string Shorten(string text) => text.Split(':', 2) is [var section, _] ? section + ":NAME" : text;
    }

    // Settings ignore case and options do not, so a key with a capital letter and without dashes is always a setting.
    private string? FindMeantOption(string key, bool hasDashes)
    {
        if (hasDashes && !key.Contains(':', StringComparison.Ordinal))
        {
            return Spelling.Nearest(Dashes + key, _options.Keys);
        }

        var name = Dashes + (hasDashes ? key.Split(':')[0] : key);
        return _options.ContainsKey(name) ? name : null;
    }
}
