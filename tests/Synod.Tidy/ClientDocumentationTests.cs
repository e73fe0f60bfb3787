using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Synod.Tidy;

/// <summary>The comments of <c>ISynodClient</c> are the .NET reference, and the text that users see in their editors.</summary>
public partial class ClientDocumentationTests
{
    // Any other method counts as a write.
    private static readonly string[] ReadVerbs = ["Find", "List", "Read", "Sum", "VerifiedReceipt", "Watch", "WhyNotReady"];

    private static readonly Method[] Methods = MethodsIn("src/Api/Synod.Client/ISynodClient.");

    [Fact]
    public void A_method_says_what_it_does_and_what_it_returns()
    {
        Assert.NotEmpty(Methods);
        Assert.All(Methods, method =>
        {
            Assert.NotEmpty(method.TextOf("summary"));
            Assert.NotEmpty(method.TextOf("returns"));
        });
    }

    [Fact]
    public void A_write_says_what_to_do_when_its_outcome_is_unknown()
    {
        var writes = Methods.Where(method => !ReadVerbs.Any(verb => method.Name.StartsWith(verb, StringComparison.Ordinal)));

        Assert.NotEmpty(writes);
        Assert.All(writes, write => Assert.Contains("SynodOutcomeUnknownException", write.Exceptions));
    }

    [Fact]
    public void A_method_says_so_exactly_if_an_embedded_ledger_lacks_it()
    {
        var remoteOnly = MethodsIn("src/Api/Synod.Client/SynodClient.")
            .Where(method => RemoteSender().IsMatch(method.Code)).Select(method => method.Name).ToHashSet();

        Assert.All(Methods, method => Assert.Equal(remoteOnly.Contains(method.Name), method.Exceptions.Contains("NotSupportedException")));
    }

    [Fact]
    public void The_HTTP_client_inherits_the_comments_of_the_interface()
    {
        var methods = MethodsIn("src/Api/Synod.Client/SynodClient.");

        Assert.Equal(Methods.Length, methods.Length);
        Assert.All(methods, method => Assert.Equal("<inheritdoc />", string.Concat(method.Comment.Elements())));
    }

    [Theory]
    [InlineData("CreateLedgerAsync")]
    [InlineData("OpenAccountAsync")]
    [InlineData("ReadAccountAsync")]
    [InlineData("SubmitAsync")]
    [InlineData("SubmitManyAsync")]
    [InlineData("SubmitBatchAsync")]
    [InlineData("PostAsync")]
    [InlineData("CaptureAsync")]
    [InlineData("VoidAsync")]
    [InlineData("ReverseAsync")]
    [InlineData("ListTransactionsAsync")]
    [InlineData("VerifiedReceiptAsync")]
    public void A_common_method_has_an_example_that_calls_it(string name)
    {
        var examples = Methods.Where(method => method.Name == name).Select(method => method.TextOf("example"));

        Assert.Contains(examples, example => example.Contains($".{name}(", StringComparison.Ordinal));
    }

    [Fact]
    public void An_example_is_quoted_from_the_tour()
    {
        var tour = Repository.Read("samples/tour/Program.cs");
        var examples = SourceFiles("src/Api/Synod.Client/").SelectMany(file => CommentsIn(Repository.Read(file)).Descendants("code"));

        Assert.NotEmpty(examples);
        Assert.All(examples, example => Assert.Contains(example.Value, tour, StringComparison.Ordinal));
    }

    [Fact]
    public void Comments_say_pending_transaction_and_never_reservation()
    {
        var found = SourceFiles("src/Api/Synod.Client/")
            .Where(file => CommentsIn(Repository.Read(file)).Value.Contains("reservation", StringComparison.OrdinalIgnoreCase));

        Assert.Empty(found);
    }

    private static IEnumerable<string> SourceFiles(string prefix) =>
        Repository.Files.Where(file => file.StartsWith(prefix, StringComparison.Ordinal) && file.EndsWith(".cs", StringComparison.Ordinal));

    /// <summary>The public methods of the type whose files begin with a prefix.</summary>
    private static Method[] MethodsIn(string prefix) =>
    [
        .. from file in SourceFiles(prefix)
           from method in Repository.Parse(file).GetRoot().DescendantNodes().OfType<MethodDeclarationSyntax>()
           where IsPublic(method)
           select new Method(method.Identifier.Text, CommentsIn(method.GetLeadingTrivia().ToFullString()), method.ToString()),
    ];

    private static bool IsPublic(MethodDeclarationSyntax method) => method.Parent is InterfaceDeclarationSyntax
        ? method.Modifiers.Count == 0
        : method.Modifiers.Any(modifier => modifier.Text == "public");

    /// <summary>The documentation comments in a piece of code, as the children of one element.</summary>
    private static XElement CommentsIn(string code)
    {
        var lines = CommentLine().Matches(code).Select(line => line.Groups[1].Value);
        return XElement.Parse($"<comments>{string.Join('\n', lines)}</comments>");
    }

    [GeneratedRegex("^ */// ?(.*)$", RegexOptions.Multiline)]
    private static partial Regex CommentLine();

    // These members of SynodClient throw NotSupportedException if the ledger is embedded.
    [GeneratedRegex(@"\b(Remote|Key|Member)Sender\b")]
    private static partial Regex RemoteSender();

    private sealed record Method(string Name, XElement Comment, string Code)
    {
        public IEnumerable<string?> Exceptions => Comment.Elements("exception").Select(exception => exception.Attribute("cref")?.Value);

        public string TextOf(string tag) => Comment.Element(tag)?.Value.Trim() ?? "";
    }
}
