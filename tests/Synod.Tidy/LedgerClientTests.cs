using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Synod.Tidy;

/// <summary>
/// Generates the methods of <c>LedgerClient</c> from those of <c>ISynodClient</c> and its extensions. UPDATE_CLIENT=1 rewrites the file.
/// </summary>
public class LedgerClientTests
{
    private const string Folder = "src/Api/Synod.Client/";
    private const string Generated = Folder + "LedgerClient.Calls.cs";
    private const string Update = "dotnet test tests/Synod.Tidy --filter LedgerClientTests -e UPDATE_CLIENT=1";
    private const int MaxColumns = 140;

    // A name stands for all its overloads. Administration and the parts of proofs stay on ISynodClient alone.
    private static readonly string[] EverydayCalls =
    [
        "SubmitAsync", "SubmitManyAsync", "SubmitBatchAsync", "PostAsync", "CaptureAsync", "VoidAsync", "SettleAsync", "CorrectAsync",
        "ReverseAsync", "ChangeMetadataAsync", "ReadTransactionAsync", "FindTransactionAsync", "ListTransactionsAsync",
        "OpenAccountAsync", "ChangeAccountAsync", "ReadAccountAsync", "ReadAccountsAsync",
        "FindAccountAsync", "FindAccountsAsync", "SumBalancesAsync", "ReadStatementAsync", "ChangeGrantAsync", "ListGrantsAsync",
        "ReadMonthAsync", "CloseMonthAsync", "SumPeriodBalancesAsync", "ReadPeriodStatementAsync", "ReadVerifiedStatementAsync",
        "VerifiedReceiptAsync", "WatchAsync",
    ];

    private static readonly ILookup<string, MethodDeclarationSyntax> Originals = (
        from file in Repository.Files
        where file.StartsWith(Folder, StringComparison.Ordinal) && file.EndsWith(".cs", StringComparison.Ordinal)
        from method in Repository.Parse(file).GetRoot().DescendantNodes().OfType<MethodDeclarationSyntax>()
        where OwnerOf(method) == "ISynodClient" || IsExtension(method)
        select method).ToLookup(method => method.Identifier.Text);

    [Fact]
    public void Each_everyday_call_exists() => Assert.All(EverydayCalls, name => Assert.NotEmpty(Originals[name]));

    [Fact]
    public void The_generated_file_is_current()
    {
        var methods = EverydayCalls.SelectMany(name => Originals[name]).Select(Forwarding);
        string[] head =
        [
            "// Generated from ISynodClient and its extension methods. Do not edit it, but run:", $"// {Update}", "using Synod.Proofs;", "",
            "namespace Synod.Client;", "", "/// <content>The calls, each of which passes the ledger's name to the client.</content>",
            "public sealed partial class LedgerClient", "{",
        ];
        var current = $"{string.Join('\n', head)}\n{string.Join("\n\n", methods)}\n}}\n";
        if (Environment.GetEnvironmentVariable("UPDATE_CLIENT") == "1")
        {
            File.WriteAllText(Path.Combine(Repository.Root, Generated), current);
            return;
        }

        Assert.True(current == Repository.Read(Generated).ReplaceLineEndings("\n"), $"{Generated} is outdated. Run: {Update}");
    }

    private static string OwnerOf(MethodDeclarationSyntax method) => ((TypeDeclarationSyntax)method.Parent!).Identifier.Text;

    private static bool IsExtension(MethodDeclarationSyntax method) =>
        method.ParameterList.ToString().Contains("this ISynodClient ", StringComparison.Ordinal);

    private static string Forwarding(MethodDeclarationSyntax original)
    {
        var name = original.Identifier.Text;
        var all = original.ParameterList.Parameters;

        // The ledger's name comes first, after the client in an extension method.
        var kept = all.Skip(IsExtension(original) ? 2 : 1).ToArray();
        var arguments = kept.Select(parameter => parameter.Identifier.Text).Prepend("Name");
        var overload = Originals[name].Count() > 1 ? $"({string.Join(", ", all.Select(TypeInComment))})" : "";
        string[] lines =
        [
            $"    /// <inheritdoc cref=\"{OwnerOf(original)}.{name}{overload}\"/>",
            .. Wrap($"    public {original.ReturnType} {name}(", [.. kept.Select(parameter => parameter.ToString())], ") =>"),
            $"        Client.{name}({string.Join(", ", arguments)});",
        ];
        return string.Join('\n', lines);
    }

    // A reference in a comment has braces for generics, and no mark on a reference type that may be null.
    private static string TypeInComment(ParameterSyntax parameter)
    {
        var type = parameter.Type!.ToString().Replace('<', '{').Replace('>', '}');
        return type == "string?" || type.EndsWith("}?", StringComparison.Ordinal) ? type.TrimEnd('?') : type;
    }

    // On one line if that fits. Otherwise the parameters fill the lines below the method's name.
    private static List<string> Wrap(string start, string[] parameters, string end)
    {
        var whole = start + string.Join(", ", parameters) + end;
        if (whole.Length <= MaxColumns)
        {
            return [whole];
        }

        List<string> lines = [start];
        foreach (var word in parameters.Select((parameter, i) => parameter + (i == parameters.Length - 1 ? end : ",")))
        {
            if (lines.Count > 1 && lines[^1].Length + 1 + word.Length <= MaxColumns)
            {
                lines[^1] += " " + word;
            }
            else
            {
                lines.Add("        " + word);
            }
        }

        return lines;
    }
}
