using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Synod.Tidy;

/// <summary>The folders of a project are layers: a type names only types of its own layer and of those below.</summary>
public class LayerTests
{
    // From the bottom up; "." is the project's own folder.
    private static readonly Dictionary<string, string[]> Layers = new()
    {
        ["Synod.Proofs"] = [".", "Hashing", "Merkle", "Notes", "Witnesses", "Consortium", "Receipts"],
        ["Synod.Ledger"] =
        [
            ".", "Accounts", "Transactions", "Encoding", "Entries", "Commands", "Blocks", "Execution", "Consortium", "Receipts",
            "Bulk", "Export",
            "Audit",
        ],
        ["Synod.Runtime"] = ReadFoldersOfRuntime(),
        ["Synod.Hosting"] = ["Files", "Keys", "Process", "."],
        ["Synod.Index"] = ["Segments", "Lsm", "Statements", "Corrections", ".", "Blobs"],
        ["Synod.Storage.Sqlite"] = ["Database", "Index", "Slots", "Consortium", "DataDirectory"],
        ["Synod.Storage.AzureTables"] = ["Tables", "Blobs", "KeyVault", "Slots", "."],
        ["Synod.Storage.Postgres"] = ["Connection", "Guard", "Tables", "."],
        ["Synod.Storage.Tables"] = ["Backend", "Rows", "Store"],
        ["Synod.Grains"] = ["Ports", "Placement", "Access", "Slots", "Failover", "Shards", "Silos", "Ledgers", "."],
        ["Synod.Import"] = [".", "Words", "Reading", "Mapping", "Running", "Suggesting", "Reconciling", "Previewing"],
        ["Synod.Gateway"] =
        [
            "Options", "Problems", "Input", "Views", "OpenApi", "Requests", "Access", "Pipeline", "Webhooks", "Connections", "Endpoints",
            ".", "InProcess",
        ],
        ["Synod.Server.Shared"] = ["Tokens", "Telemetry", "."],
        ["Synod.Server"] = ["Consortium", "."],
        ["Synod.Orleans.Host"] = ["Nodes", "Applications", "GrainStorage", "."],
        ["Synod.Cli"] = ["Host", "Import", "Audit", "Stores", "Backup", "Mirror", "Relay", "Bench", "Commands", "."],
    };

    // The allowed upward references, each with its reason.
    private static readonly Dictionary<string, string> Upward = new()
    {
        ["./Refusal -> Accounts/AccountDebitLimit"] = "a refusal shows the limit that a debit would exceed",
        ["Accounts/Account -> Transactions/Held"] = "an account shows what is held of it, and a hold has transfers between accounts",
        ["Entries/AuthorsNamed -> Blocks/Block"] = "the entry names authors by runs of a block's entries, of which a block has a limit",
        ["Failover/StandbyGrain -> Shards/ShardGrain"] = "a standby has the key of its shard's grain",
        ["Failover/SiloHeartbeats -> Silos/ISiloGrain"] = "heartbeats and the status share the one grain of a silo",
        ["Notes/VerifierKey -> Consortium/MemberList"] = "a consortium's key is the list of its members' keys",
        ["Notes/VerifierKey -> Consortium/MembersSignature"] = "the signature of that key consists of the members' signatures",
        ["Shards/ShardGrain -> Silos/SiloFencing"] = "a shard takes no command before its silo knows that it is not fenced",
        ["Options/GatewayOptions -> Input/BodyRegion"] = "the limit of all bodies together must leave room for one region of memory",
    };

    [Fact]
    public void Types_name_only_types_of_their_layer_and_of_those_below() =>
        Assert.Equal(Upward.Keys.Order(), Layers.SelectMany(project => UpwardArrows(FilesOf(project.Key), project.Value)).Order());

    [Fact]
    public void The_map_lists_each_folder_of_Runtime_once() =>
        Assert.Equal(FilesOf("Synod.Runtime").Select(file => file.Path.Split('/')[0]).Distinct().Order(), ReadFoldersOfRuntime().Order());

    // The project may use these libraries, and the folder must not.
    [Theory]
    [InlineData("src/Synod.Server/Consortium/", @"Synod\.(Gateway|Server\.Shared|Storage)|Microsoft\.AspNetCore")]
    [InlineData("src/Orleans/Synod.Orleans.Host/Nodes/", @"Orleans|Synod\.(Gateway|Grains|Server|Storage\.(Azure)?Tables)")]
    public void A_network_knows_nothing_of_its_host(string folder, string foreign)
    {
        var files = Repository.Files.Where(f => f.StartsWith(folder, StringComparison.Ordinal)).ToArray();

        Assert.NotEmpty(files);
        Assert.DoesNotContain(files, f => Regex.IsMatch(Repository.Read(f), $"^using ({foreign})", RegexOptions.Multiline));
    }

    [Fact]
    public void An_arrow_that_points_up_is_found()
    {
        (string Path, string Text)[] texts =
        [
            ("Ground/Stone.cs", "namespace House; class Stone { /* Roof */ string Roof => nameof(Wall); object Up() => new Roof(); }"),
            ("Walls/Wall.cs", "namespace House; class Wall(Stone stone) { Stone Below => stone; }"),
            ("Roof/Roof.cs", "namespace House; class Roof : Wall;"),
        ];
        var files = Array.ConvertAll(texts, file => (file.Path, CSharpSyntaxTree.ParseText(file.Text)));

        Assert.Equal(["Ground/Stone -> Roof/Roof", "Ground/Stone -> Walls/Wall"], UpwardArrows(files, ["Ground", "Walls", "Roof"]).Order());
        Assert.Throws<InvalidOperationException>(() => UpwardArrows(files, ["Ground", "Walls"]).ToArray());
    }

    private static string[] ReadFoldersOfRuntime()
    {
        var section = Repository.Read("src/README.md").Split("\n## The folders of Runtime\n")[1].Split("\n## ")[0];
        return [.. Regex.Matches(section, @"^\| `(\w+)` \|", RegexOptions.Multiline).Select(row => row.Groups[1].Value)];
    }

    private static IEnumerable<(string Path, SyntaxTree Tree)> FilesOf(string project)
    {
        var folder = Repository.FolderOf(project);
        return Repository.Files
            .Where(f => f.StartsWith(folder, StringComparison.Ordinal) && f.EndsWith(".cs", StringComparison.Ordinal))
            .Select(f => (f[folder.Length..], Repository.Parse(f)));
    }

    private static IEnumerable<string> UpwardArrows(IEnumerable<(string Path, SyntaxTree Tree)> files, string[] layers)
    {
        var trees = files.Select(f => f.Tree.WithFilePath(f.Path)).ToArray();
        var types = trees
            .SelectMany(
                tree => tree.GetRoot().DescendantNodes().Where(IsOutermostType), (tree, type) => (Name: NameOf(type), tree.FilePath))
            .GroupBy(type => type.Name, type => LayerOf(type.FilePath, layers)).ToDictionary(type => type.Key, type => type.Min());

        // The compilation has no references to other projects: only this project's types need to resolve.
        var platform = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => Path.GetDirectoryName(path) == Path.GetDirectoryName(typeof(object).Assembly.Location));
        var compilation = CSharpCompilation.Create("project", trees, platform.Select(path => MetadataReference.CreateFromFile(path)));
        return (
            from tree in trees
            let layer = LayerOf(tree.FilePath, layers)
            let model = compilation.GetSemanticModel(tree)
            from name in tree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
            where types.GetValueOrDefault(name.Identifier.ValueText) > layer
            where IsTypeOf(model, name)
            let owner = name.Ancestors().First(IsOutermostType)
            select $"{layers[layer]}/{NameOf(owner)} -> {layers[types[name.Identifier.ValueText]]}/{name.Identifier.ValueText}").Distinct();
    }

    private static int LayerOf(string path, string[] layers)
    {
        var folder = path.Contains('/', StringComparison.Ordinal) ? path.Split('/')[0] : ".";
        return Array.IndexOf(layers, folder) is >= 0 and var layer
            ? layer
            : throw new InvalidOperationException($"The folder {folder} has no place among the layers.");
    }

    private static bool IsOutermostType(SyntaxNode node) =>
        node is BaseTypeDeclarationSyntax or DelegateDeclarationSyntax && node.Parent is BaseNamespaceDeclarationSyntax;

    private static string NameOf(SyntaxNode type) =>
        type is DelegateDeclarationSyntax named ? named.Identifier.ValueText : ((BaseTypeDeclarationSyntax)type).Identifier.ValueText;

    // A property may have the name of a type.
    private static bool IsTypeOf(SemanticModel model, SimpleNameSyntax name)
    {
        var info = model.GetSymbolInfo(name);
        var symbol = info.Symbol ?? info.CandidateSymbols.FirstOrDefault();
        return (symbol is IMethodSymbol constructor ? constructor.ContainingType : symbol) is INamedTypeSymbol { ContainingType: null } type
            && type.Name == name.Identifier.ValueText && !type.Locations.IsEmpty && type.Locations[0].IsInSource;
    }
}
