using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Synod.Tidy;

/// <summary>In the libraries that track their public API, IntelliSense offers exactly the types of src/PromisedTypes.txt.</summary>
public class IntelliSenseTests
{
    private const string Hiding = "[EditorBrowsable(EditorBrowsableState.Never)]";
    private const string TrackedApi = "PublicAPI.Shipped.txt";

    private static readonly HashSet<string> Promised = [.. Repository.Read("src/PromisedTypes.txt").ReplaceLineEndings("\n").Split('\n')];

    // The CLI is a tool, which no application references.
    private static readonly string[] Libraries =
    [
        .. from file in Repository.Files
           where file.EndsWith(TrackedApi, StringComparison.Ordinal) && file != "src/Synod.Cli/" + TrackedApi
           select file[..^TrackedApi.Length],
    ];

    // For each public type, whether each of its parts has the attribute.
    private static readonly ILookup<string, bool> PublicTypes = (
        from file in Repository.Files
        where file.EndsWith(".cs", StringComparison.Ordinal) && Libraries.Any(folder => file.StartsWith(folder, StringComparison.Ordinal))
        from space in Repository.Parse(file).GetRoot().ChildNodes().OfType<BaseNamespaceDeclarationSyntax>()
        from type in space.Members
        where type.Modifiers.Any(modifier => modifier.Text == "public")
        select (Name: $"{space.Name}.{NameOf(type)}", IsHidden: type.AttributeLists.Any(list => list.ToString() == Hiding)))
        .ToLookup(part => part.Name, part => part.IsHidden);

    [Fact]
    public void A_public_type_is_promised_or_hidden()
    {
        var offered = PublicTypes.Where(parts => !parts.Contains(true)).Select(parts => parts.Key).ToArray();
        var undecided = offered.Except(Promised).ToArray();

        Assert.Contains("Synod.Ledger.Amount", offered);
        Assert.True(
            undecided.Length == 0,
            $"If applications use these types, add them to src/PromisedTypes.txt. Otherwise make them internal, or give them {Hiding}:\n"
                + string.Join('\n', undecided));
    }

    [Fact]
    public void No_promised_type_is_hidden()
    {
        var hidden = PublicTypes.Where(parts => parts.Contains(true)).Select(parts => parts.Key).ToArray();

        Assert.Contains("Synod.Ledger.BlockArena", hidden);
        Assert.Empty(hidden.Intersect(Promised));
    }

    private static string NameOf(MemberDeclarationSyntax type) =>
        type is DelegateDeclarationSyntax named ? named.Identifier.Text : ((BaseTypeDeclarationSyntax)type).Identifier.Text;
}
