using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Synod.Tidy;

/// <summary>The folders of a project are layers: a type names only types of its own layer and of those below.</summary>
public class LayerTests
{
    private const string Engine = "Synod.Engine";

    // From the bottom up. A layer includes the folders in it that are no layers themselves. A "." stands for a folder's own files.
    private static readonly Dictionary<string, string[]> Layers = new()
    {
        ["Synod.Proofs"] = [".", "Hashing", "Merkle", "Notes", "Witnesses", "Consortium", "Receipts"],
        ["Synod.Ledger"] =
        [
            ".", "Accounts", "Transactions", "Encoding", "Entries", "Commands", "Blocks", "Execution", "Consortium", "Receipts",
            "Bulk", "Export",
            "Audit",
        ],
        ["Synod.Engine"] =
        [
            "Ports/Time", "Ports/.", "Ports/Results", "Ports/Health", "Votes/Acceptors", "Votes/Values", "Votes/Nodes", "Access",
            "Shards/Chain", "Shards/Failover", "Shards", "Consortium", "Repair/Backup", "Repair/.", "Ledgers/CrossShard", "Ledgers/Memory",
            "Ledgers/.", "Ledgers/Queries", "Ledgers/Billing", "Ledgers/Webhooks", "Hosts/Reconfiguration", "Hosts/Sleep", "Hosts/Service",
            "Hosts/Silos", "Replicas",
        ],
        ["Synod.Hosting"] = ["Files", "Keys", "Process", ".", "Memory"],
        ["Synod.Storage"] =
        [
            "Index/Segments", "Index/Lsm", "Index/Statements", "Index/Corrections", "Index/.", "Index/Blobs", "Sqlite/Database",
            "Sqlite/Index", "Sqlite/Slots", "Sqlite/Consortium", "Sqlite/DataDirectory", "Tables/Backend", "Tables/Rows", "Tables/Store",
        ],
        ["Synod.Storage.AzureTables"] = ["Tables", "Blobs", "KeyVault", "Slots", "."],
        ["Synod.Storage.Postgres"] = ["Connection", "Guard", "Tables", "."],
        ["Synod.Orleans"] =
        [
            "Grains/Ports", "Grains/Placement", "Grains/Access", "Grains/Slots", "Grains/Failover", "Grains/Shards", "Grains/Silos",
            "Grains/Ledgers", "Grains/.", "GrainStorage", ".",
        ],
        ["Synod.Import"] = [".", "Words", "Reading", "Mapping", "Running", "Suggesting", "Reconciling", "Previewing", "Http"],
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
        ["Grains/Failover/StandbyGrain -> Grains/Shards/ShardGrain"] =
            "a standby has the key of its shard's grain",
        ["Grains/Failover/SiloHeartbeats -> Grains/Silos/ISiloGrain"] =
            "heartbeats and the status share the one grain of a silo",
        ["Notes/VerifierKey -> Consortium/MemberList"] = "a consortium's key is the list of its members' keys",
        ["Notes/VerifierKey -> Consortium/MembersSignature"] = "the signature of that key consists of the members' signatures",
        ["Options/GatewayOptions -> Input/BodyRegion"] = "the limit of all bodies together must leave room for one region of memory",
        ["Shards/LoadedShard -> Consortium/MemberRole"] = "a shard constructs its role",
    };

    // The table of src/README.md: each room of the engine, with the rooms that it may use.
    private static readonly Dictionary<string, string[]> Rooms = Regex
        .Matches(Repository.Read("src/README.md").Split("\n## The rooms of Engine\n")[1].Split("\n## ")[0], @"(?m)^\| `(\w+)` \|(.*)")
        .ToDictionary(row => row.Groups[1].Value, row => Regex.Matches(row.Groups[2].Value, @"(?<=`)\w+").Select(m => m.Value).ToArray());

    [Fact]
    public void Types_name_only_types_of_their_layer_and_of_those_below()
    {
        var arrows = Layers.SelectMany(project => UpwardArrows(FilesOf(project.Key), project.Value, project.Key == Engine ? Rooms : null));

        Assert.Equal(Upward.Keys.Order(), arrows.Order());
    }

    [Fact]
    public void Each_file_of_the_engine_has_the_namespace_of_its_room() => Assert.All(FilesOf(Engine), file => Assert.Equal(
        $"{Engine}.{RoomOf(file.Path)}",
        file.Tree.GetCompilationUnitRoot().Members.Cast<BaseNamespaceDeclarationSyntax>().Single().Name.ToString()));

    // The build refuses an unused import, so this also finds a permission that is no longer needed.
    [Fact]
    public void The_rooms_import_exactly_those_that_the_map_permits()
    {
        var permitted = Rooms.SelectMany(room => room.Value, (room, other) => $"{room.Key} -> {other}");
        var imported =
            from file in FilesOf(Engine)
            from import in file.Tree.GetCompilationUnitRoot().Usings
            let other = Regex.Match(import.ToString(), @"(?<=Synod\.Engine\.)\w+").Value
            where other != "" && other != RoomOf(file.Path) && (file.Path, other) != ("Shards/LoadedShard.cs", "Consortium")
            select $"{RoomOf(file.Path)} -> {other}";

        Assert.Equal(Rooms.Keys.Order(), FilesOf(Engine).Select(file => RoomOf(file.Path)).Distinct().Order());
        Assert.Equal(permitted.Order(), imported.Distinct().Order());
    }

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

    [Fact]
    public void An_arrow_to_a_lower_room_is_found_unless_it_is_permitted()
    {
        (string, SyntaxTree)[] files =
        [
            ("Cellar/Wine/Cask.cs", CSharpSyntaxTree.ParseText("namespace House.Cellar; class Cask;")),
            ("Hall/Guest.cs", CSharpSyntaxTree.ParseText("namespace House.Hall; class Guest(Cellar.Cask cask);")),
        ];
        string[] layers = ["Cellar/Wine", "Hall"];

        Assert.Equal(["Hall/Guest -> Cellar/Wine/Cask"], UpwardArrows(files, layers, new() { ["Cellar"] = [], ["Hall"] = [] }));
        Assert.Empty(UpwardArrows(files, layers, new() { ["Cellar"] = [], ["Hall"] = ["Cellar"] }));
    }

    private static string RoomOf(string path) => path.Split('/')[0];

    private static IEnumerable<(string Path, SyntaxTree Tree)> FilesOf(string project)
    {
        var folder = Repository.FolderOf(project);
        return Repository.Files
            .Where(f => f.StartsWith(folder, StringComparison.Ordinal) && f.EndsWith(".cs", StringComparison.Ordinal))
            .Select(f => (f[folder.Length..], Repository.Parse(f)));
    }

    // With rooms, an arrow down counts too if the room may not use the other.
    private static IEnumerable<string> UpwardArrows(
        IEnumerable<(string Path, SyntaxTree Tree)> files, string[] layers, Dictionary<string, string[]>? rooms = null)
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
            where types.TryGetValue(name.Identifier.ValueText, out var used) && !MayUse(layer, used)
            where IsTypeOf(model, name)
            let owner = name.Ancestors().First(IsOutermostType)
            select $"{layers[layer]}/{NameOf(owner)} -> {layers[types[name.Identifier.ValueText]]}/{name.Identifier.ValueText}").Distinct();

        bool MayUse(int layer, int used) => used <= layer
            && (rooms is null || rooms[RoomOf(layers[layer])].Append(RoomOf(layers[layer])).Contains(RoomOf(layers[used])));
    }

    private static int LayerOf(string path, string[] layers)
    {
        var folders = path.Split('/')[..^1];
        var enclosing = Enumerable.Range(1, folders.Length).Reverse().Select(depth => string.Join('/', folders[..depth]));
        var layer = enclosing.Prepend(string.Join('/', folders.Append("."))).FirstOrDefault(layers.Contains)
            ?? throw new InvalidOperationException($"The folder of {path} has no place among the layers.");
        return Array.IndexOf(layers, layer);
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
