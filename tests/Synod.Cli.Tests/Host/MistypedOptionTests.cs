using System.CommandLine;
using Synod.Server.Shared;
using Command = System.CommandLine.Command;

namespace Synod.Cli.Tests;

/// <summary>docs/reference/cli.md, "Mistyped options".</summary>
public class MistypedOptionTests
{
    private const string Pay = "transfer --ledger bank --debit a --credit b --amount 5 --minor-units --id t";

    private readonly RootCommand _root =
        SynodCli.BuildRoot(new CommonOptions(new CliHost { Out = TextWriter.Null, Error = TextWriter.Null }));

    [Fact]
    public void Every_command_refuses_it_as_an_argument_and_after_each_option()
    {
        const string Message = "Unknown option --jsonn. Did you mean --json?";
        var commands = Below(_root, []).Where(found => found.Command.Action is not null).ToArray();
        Assert.True(commands.Length > 50);
        foreach (var (path, command) in commands)
        {
            Assert.Equal(Message, Mistyped([.. path, "--jsonn"]));
            foreach (var option in command.Options)
            {
                string[] given = option.ValueType == typeof(bool) ? [option.Name] : [option.Name, "x=1"];
                Assert.Equal(Message, Mistyped([.. path, .. given, "--jsonn=1"]));

                var takesOne = option.ValueType != typeof(bool) && !option.AllowMultipleArgumentsPerToken;
                Assert.True(takesOne == Mistyped([.. path, option.Name, "--odd"]) is null, $"{string.Join(' ', path)} {option.Name}");
            }
        }
    }

    [Theory]
    [InlineData(Pay + " --metadata memo=x --pendng=3600", "Unknown option --pendng. Did you mean --pending?")]
    [InlineData("account show --ledger bank --effective-befor", "Unknown option --effective-befor. Did you mean --effective-before?")]
    [InlineData("transaction mark t --ledger bank --remove --revision 7", "--remove needs a value before --revision.")]
    [InlineData("serve --URL=http://secret", "Unknown option --URL. Did you mean --urls?\nTry: synod serve --help")]
    [InlineData("trasnfer --debit a", "Unknown command 'synod trasnfer'. Did you mean 'synod transfer'?")]
    [InlineData("transfer --from a --to b", "Unknown option --from. Did you mean --debit?\nUnknown option --to. Did you mean --credit?")]
    [InlineData("ledger list --verbose", "Unknown option --verbose.\nTry")]
    [InlineData("--server http://127.0.0.1:1 ledger list", "Put --server after the command's name.")]
    public async Task It_is_exit_code_2_and_nothing_is_sent(string line, string message)
    {
        var run = await CliRun.Of(line.Split(' '), CliRun.NoNetwork);

        Assert.Equal((ExitCode.Usage, ""), (run.Code, run.Out));
        Assert.Contains(message, run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Pay + " --reference --draft")]
    [InlineData(Pay + " --metadata a=--b --1=2")]
    [InlineData("account show --ledger bank -- --odd")]
    [InlineData("transaction mark t --ledger bank --remove=--odd")]
    [InlineData("transfer --pendng --help")]
    public void Values_that_are_meant_pass(string line)
    {
        var (result, mistyped) = ParsedLine.Of(_root, line.Split(' '));

        Assert.Null(mistyped);
        Assert.Empty(result.Errors);
    }

    [Fact]
    public void It_is_found_in_a_file_of_arguments()
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, "--metadata memo=x\n--pendng=3600\n");
        var message = Mistyped([.. Pay.Split(' '), "@" + file]);
        File.Delete(file);

        Assert.Equal("Unknown option --pendng. Did you mean --pending?", message);
    }

    private static IEnumerable<(string[] Path, Command Command)> Below(Command command, string[] path) =>
        command.Subcommands.SelectMany(inner => Below(inner, [.. path, inner.Name])).Prepend((path, command));

    private string? Mistyped(string[] line) => ParsedLine.Of(_root, line).Mistyped;
}
