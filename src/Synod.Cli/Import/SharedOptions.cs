using System.CommandLine;

namespace Synod.Cli;

/// <summary>The options that a command shares with a preview's form.</summary>
/// <param name="shared">Their names and values.</param>
/// <param name="lead">The words before each description.</param>
internal sealed class SharedOptions(IReadOnlyList<AnswerOption> shared, string lead)
{
    private readonly Dictionary<AnswerOption, Option> _options = shared.ToDictionary(option => option, Option (option) => option.Repeats
        ? Parsed.Options($"--{option.Name}", option.Value, $"{lead}{option.Description}.", option.Check)
        : Parsed.Option($"--{option.Name}", option.Value, $"{lead}{option.Description}.", option.Check));

    public void AddTo(Command command) => _options.Values.ToList().ForEach(command.Add);

    public (AnswerOption Option, string Value)[] GivenIn(CommandSession session) =>
    [
        .. _options.SelectMany(
            option => option.Value is Option<string> one ? [session.Get(one)] : session.Get((Option<string[]>)option.Value) ?? [],
            (option, value) => (Option: option.Key, Value: value)).Where(given => given.Value is not null),
    ];
}
