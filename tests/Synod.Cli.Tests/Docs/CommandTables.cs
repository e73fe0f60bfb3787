using System.CommandLine;

namespace Synod.Cli.Tests;

/// <summary>The commands and options of docs/reference/cli.md, from the parser's own definitions.</summary>
internal sealed class CommandTables
{
    private static readonly string[] ListOptions = ["--period", "--effective-from", "--effective-before", "--csv", "--output", "--bom"];

    private readonly RootCommand _root;
    private readonly Option[] _common;
    private readonly Option[] _shared;

    public CommandTables()
    {
        var options = new CommonOptions(new CliHost { Out = TextWriter.Null, Error = TextWriter.Null, Environment = _ => null });
        _root = SynodCli.BuildRoot(options);
        _common = [options.Server, options.OptionalLedger, options.Ledger, options.ApiKey, options.Timeout, options.Json];
        var (tables, buckets) = (new TablesOption(), new ObjectStoreOptions());
        var lists = Find("transaction", "list").Options.Where(option => ListOptions.Contains(option.Name));
        _shared = [tables.Stores, tables.ServiceId, buckets.S3Endpoint, buckets.Addressing, buckets.Blobs, .. lists];
    }

    public IEnumerable<string> Names => _root.Subcommands.Select(command => command.Name);

    public string Common() => Table(_common.DistinctBy(option => option.Name).Select(Row));

    public string Shared() => Table(_shared.Select(Row));

    /// <summary>These commands and their subcommands. A repeated option links to its first description, unless it is required.</summary>
    public string Commands(IEnumerable<string> names)
    {
        var links = _shared.ToDictionary(KeyOf, _ => "[Shared](#shared-options)");
        return string.Join('\n', names.SelectMany(name => Sections(Find(name), "synod")));

        IEnumerable<string> Sections(Command command, string parent)
        {
            var path = $"{parent} {command.Name}";
            var below = command.Subcommands.SelectMany(inner => Sections(inner, path));
            return command.Action is null ? below : below.Prepend(Section(command, path, links));
        }
    }

    private static string Table(IEnumerable<string[]> rows) => Markdown.Table(["Argument or option", "Description"], rows);

    private static string Usage(Argument argument)
    {
        var name = (argument.HelpName ?? argument.Name).ToUpperInvariant() + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 || argument.HasDefaultValue ? $"[{name}]" : name;
    }

    private static string[] Row(Option option)
    {
        var isFlag = (Nullable.GetUnderlyingType(option.ValueType) ?? option.ValueType) == typeof(bool);

        // One amount can be two words, as in 25 USD. Several servers are one word, with commas.
        var isList = option.Arity.MaximumNumberOfValues > 2 && option is not Option<Uri[]>;
        var value = isFlag ? "" : $" {option.HelpName ?? "VALUE"}{(isList ? "..." : "")}";
        var names = Markdown.Codes(option.Aliases.Order(StringComparer.Ordinal).Prepend(option.Name + value));

        // A text default can come from the environment, and be a connection string.
        var preset = option is Option<int?> { HasDefaultValue: true } ? $"{option.GetDefaultValue()}" : "";
        return [names, (option.Required ? "Required. " : "") + option.Description + (preset.Length == 0 ? "" : $" Default: `{preset}`.")];
    }

    // A silo's descriptions end with a variable, whose name the page explains once.
    private static string KeyOf(Option option) => string.Join(' ', Row(option))
        .Replace($" [SYNOD_{option.Name[2..].Replace('-', '_').ToUpperInvariant()}]", "", StringComparison.Ordinal);

    private Command Find(params string[] path) =>
        path.Aggregate((Command)_root, (parent, name) => parent.Subcommands.Single(command => command.Name == name));

    private string Section(Command command, string path, Dictionary<string, string> links)
    {
        var options = command.Options.Except(_common).ToList();
        var own = options.FindAll(option => option.Required || !links.ContainsKey(KeyOf(option)));
        foreach (var option in own)
        {
            links[KeyOf(option)] = $"As for [`{path["synod ".Length..]}`](#{path.Replace(' ', '-')})";
        }

        var arguments = command.Arguments.Select(one => new[] { $"`{Usage(one)}`", $"{one.Description}" });
        var described = arguments.Concat(own.Select(Row)).ToList() switch
        {
            [] => "",
            [var row] => "\n" + Markdown.Paragraph($"{row[0]}: {row[1]}"),
            var rows => "\n" + Table(rows),
        };
        var linked = options.Except(own).GroupBy(option => links[KeyOf(option)], option => option.Name)
            .Select(names => "\n" + Markdown.Paragraph($"{names.Key}: {Markdown.Codes(names)}."));
        return $"### {path}\n\n{Markdown.Paragraph($"{command.Description}")}{described}{string.Concat(linked)}";
    }
}
