using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Synod.Tidy;

/// <summary>The references in the picture of src/README.md point down, and the documents point at things that exist.</summary>
public class StructureTests
{
    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["Synod.Proofs"] = [],
        ["Synod.Ledger"] = ["Synod.Proofs"],
        ["Synod.Consensus"] = [],
        ["Synod.Contracts"] = ["Synod.Ledger"],
        ["Synod.Engine"] = ["Synod.Consensus", "Synod.Contracts"],
        ["Synod.Hosting"] = ["Synod.Engine"],
        ["Synod.Storage"] = ["Synod.Hosting"],
        ["Synod.Storage.Postgres"] = ["Synod.Storage"],
        ["Synod.Storage.AzureTables"] = ["Synod.Storage", "Synod.Storage.AzureTables.Connection"],
        ["Synod.Storage.AzureTables.Connection"] = [],
        ["Synod.Client"] = ["Synod.Ledger"],
        ["Synod.AspNetCore"] = ["Synod.Client"],
        ["Synod.Gateway"] = ["Synod.AspNetCore", "Synod.Client", "Synod.Engine"],
        ["Synod.Server.Shared"] = ["Synod.Gateway", "Synod.Hosting"],
        ["Synod.Import"] = ["Synod.Gateway"],
        ["Synod.Grains.Abstractions"] = ["Synod.Client", "Synod.Contracts"],
        ["Synod.Orleans.Client"] = ["Synod.Grains.Abstractions", "Synod.Storage.AzureTables.Connection"],
        ["Synod.Orleans"] = ["Synod.Grains.Abstractions", "Synod.Storage"],
        ["Synod.Orleans.AzureTables"] = ["Synod.Orleans", "Synod.Storage.AzureTables"],
        ["Synod.Orleans.Postgres"] = ["Synod.Orleans", "Synod.Storage.Postgres"],
        ["Synod.Orleans.Gateway"] = ["Synod.Gateway", "Synod.Orleans"],
        ["Synod.Orleans.Host"] = ["Synod.Orleans.AzureTables", "Synod.Orleans.Gateway", "Synod.Orleans.Postgres", "Synod.Server.Shared"],
        ["Synod.Orleans.Testing"] = ["Synod.Orleans.Gateway"],
        ["Synod.Embedded"] = ["Synod.Gateway", "Synod.Storage"],
        ["Synod.EntityFrameworkCore"] = ["Synod.Client"],
        ["Synod.Testing"] = ["Synod.Gateway", "Synod.Hosting"],
        ["Synod.AppHosting"] = [],
        ["Synod.Extensions.AI"] = ["Synod.Client"],
        ["Synod.Aspire"] = ["Synod.Client"],
        ["Synod.Server"] = ["Synod.Import", "Synod.Server.Shared", "Synod.Storage.AzureTables", "Synod.Storage.Postgres"],
        ["Synod.Silo"] = ["Synod.Import", "Synod.Orleans.Host"],
        ["Synod.Cli"] = ["Synod.Server", "Synod.Silo"],
    };

    private const string AspireIntegration = "src/Apps/Synod.Aspire/Synod.Aspire.csproj";

    // From the bottom up. The programs are directly in src.
    private static readonly string[] Folders = ["src/Core", "src/Storage", "src/Api", "src/Orleans", "src/Apps", "src"];

    private static readonly string[] PartsOfHost =
    [
        "src/Orleans/Synod.Orleans.Host/Synod.Orleans.Host.csproj", "src/Api/Synod.Server.Shared/Synod.Server.Shared.csproj",
    ];

    private static IEnumerable<string> Projects =>
        Repository.Files.Where(f => f.EndsWith(".csproj", StringComparison.Ordinal));

    [Fact]
    public void Projects_depend_only_on_the_projects_below_them()
    {
        var actual = Projects.Where(f => f.StartsWith("src/", StringComparison.Ordinal))
            .ToDictionary(
                f => Path.GetFileNameWithoutExtension(f),
                f => XDocument.Parse(Repository.Read(f)).Descendants("ProjectReference")
                    .Select(r => Path.GetFileNameWithoutExtension(r.Attribute("Include")!.Value.Replace('\\', '/')))
                    .Order().ToArray());

        Assert.Equal(Allowed.Keys.Order(), actual.Keys.Order());
        Assert.All(actual, project => Assert.Equal(Allowed[project.Key].Order(), project.Value));
    }

    [Fact]
    public void References_never_point_to_a_higher_folder()
    {
        Assert.DoesNotContain(Allowed.Keys, project => HeightOf(project) < 0);
        Assert.All(Allowed, project => Assert.DoesNotContain(project.Value, used => HeightOf(used) > HeightOf(project.Key)));
    }

    [Theory]
    [InlineData("Synod.Client")]
    [InlineData("Synod.Grains.Abstractions")]
    [InlineData("Synod.Orleans.Client")]
    public void A_client_app_gets_no_engine(string package) =>
        Assert.Empty(ReachedFrom(package).Intersect(["Synod.Engine", "Synod.Consensus"]));

    [Fact]
    public void The_map_names_every_project()
    {
        var picture = Repository.Read("src/README.md").Split("```")[1];

        Assert.All(Allowed.Keys, project => Assert.Matches($@"(?m)(^ +|, ){Regex.Escape(project["Synod.".Length..])}(,|  |$)", picture));
    }

    // NuGet ignores build targets of another name. These keep signing keys out of an application's output.
    [Fact]
    public void The_targets_for_applications_have_the_name_of_their_package()
    {
        var project = XDocument.Parse(Repository.Read(Repository.FolderOf("Synod.Storage") + "Synod.Storage.csproj"));
        var packed = project.Descendants("None").Single(item => item.Attribute("PackagePath")?.Value == "buildTransitive/");

        Assert.Empty(project.Descendants("PackageId").Concat(project.Descendants("AssemblyName")));
        Assert.Equal("Synod.Storage.targets", packed.Attribute("Include")!.Value);
    }

    [Theory]
    [InlineData("Synod.Consensus")]
    [InlineData("Synod.Proofs")]
    [InlineData("Synod.Ledger")]
    [InlineData("Synod.Contracts")]
    [InlineData("Synod.Engine")]
    public void Pure_projects_are_deterministic_and_carry_no_packages_but_logging_Ed25519_and_time_zones(string name)
    {
        var project = XDocument.Parse(Repository.Read($"{Repository.FolderOf(name)}{name}.csproj"));

        Assert.Equal("true", project.Descendants("DeterministicProject").Single().Value);

        // The build for .NET 8 takes newer versions of some of the framework's own libraries.
        Assert.All(
            project.Descendants("PackageReference").Where(p => !(
                p.Attribute("Include")!.Value.StartsWith("System.", StringComparison.Ordinal)
                && p.Parent!.Attribute("Condition")?.Value == "'$(TargetFramework)' == 'net8.0'")),
            p => Assert.Equal(
                name switch
                {
                    "Synod.Proofs" => "BouncyCastle.Cryptography",
                    "Synod.Ledger" => "NodaTime",
                    _ => "Microsoft.Extensions.Logging.Abstractions",
                },
                p.Attribute("Include")!.Value));
    }

    // An application gets these at our version, which may break its other libraries. Add one only if a library cannot do without it.
    [Fact]
    public void Libraries_bring_only_the_packages_that_they_need()
    {
        var libraries = Projects.Where(f => f.StartsWith("src/", StringComparison.Ordinal) && !PartsOfHost.Contains(f));

        Assert.Equal(
            [
                "Aspire.Hosting", "BouncyCastle.Cryptography", "MediatR", "Microsoft.Data.Sqlite",
                "Microsoft.EntityFrameworkCore.Relational", "Nerdbank.MessagePack", "NodaTime", "Npgsql",
            ],
            PackagesBroughtBy(libraries.Except([AspireIntegration])));
        Assert.Equal(["OpenTelemetry.Extensions.Hosting"], PackagesBroughtBy([AspireIntegration]));
    }

    [Fact]
    public void The_host_also_brings_those_for_its_options_tokens_and_telemetry() => Assert.Equal(
        [
            "Microsoft.AspNetCore.Authentication.JwtBearer", "OpenTelemetry.Exporter.OpenTelemetryProtocol",
            "OpenTelemetry.Extensions.Hosting",
        ],
        PackagesBroughtBy(PartsOfHost));

    [Fact]
    public void No_package_is_a_prerelease() => Assert.DoesNotContain(
        XDocument.Parse(Repository.Read("Directory.Packages.props")).Descendants("PackageVersion"),
        package => package.Attribute("Version")!.Value.Contains('-', StringComparison.Ordinal));

    [Fact]
    public void Every_project_has_its_tests()
    {
        // A test project, a folder in one, or a namespace of tests has the name of the project under test.
        var tested = Repository.Files.Where(f => Regex.IsMatch(f, @"^tests/.*Tests\.cs$")).SelectMany(f => new[]
        {
            "Synod." + f.Split('/')[2],
            f.Split('/')[1].Replace(".Tests", "", StringComparison.Ordinal),
            Regex.Match(Repository.Read(f), @"^namespace ([\w.]+)\.Tests;", RegexOptions.Multiline).Groups[1].Value,
        });

        // The engine's tests cover the contracts, which only the engine fills.
        var projects = Allowed.Keys.Select(name => name == "Synod.Contracts" ? "Synod.Engine" : name);

        Assert.Subset(tested.ToHashSet(), projects.ToHashSet());
    }

    [Fact]
    public void Every_project_is_in_the_solution_but_those_that_download_a_runtime_or_need_the_packages()
    {
        var solution = Repository.Read("Orleans.sln").Replace('\\', '/');

        Assert.Equal(
            ["tests/Synod.Net8.Tests/Synod.Net8.Tests.csproj"],
            Projects.Where(project => !solution.Contains(project, StringComparison.Ordinal))
                .Where(project => !project.StartsWith("tests/Synod.CrowdedHosts/", StringComparison.Ordinal)));
        Assert.Contains(" tests/Synod.Net8.Tests\n", Repository.Read(".ci/run"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public void The_server_runs_where_its_user_stands()
    {
        var (exitCode, output) = Repository.Run("dotnet", "msbuild", "src/Synod.Server", "-getProperty:RunWorkingDirectory");

        Assert.Equal((0, ""), (exitCode, output.Trim()));
    }

    [Fact]
    public void Links_between_documents_lead_somewhere()
    {
        var broken =
            from file in Repository.Files.Where(f => f.EndsWith(".md", StringComparison.Ordinal))
            from Match link in Regex.Matches(Repository.Read(file), @"\]\((?!https?:)([^)#\s]*)(#[^)\s]*)?\)")
            let target = link.Groups[1].Length == 0
                ? Path.Combine(Repository.Root, file)
                : Path.Combine(Repository.Root, Path.GetDirectoryName(file)!, link.Groups[1].Value)
            where !Path.Exists(target) || !HasAnchor(target, link.Groups[2].Value)
            select $"{file}: {link.Value}";

        Assert.Empty(broken);
    }

    private static int HeightOf(string project) => Array.IndexOf(Folders, Repository.FolderOf(project)[..^$"/{project}/".Length]);

    private static IEnumerable<string> ReachedFrom(string project) => Allowed[project].SelectMany(ReachedFrom).Prepend(project);

    private static IEnumerable<string> PackagesBroughtBy(IEnumerable<string> projects) => projects
        .Select(f => XDocument.Parse(Repository.Read(f)))
        .Where(project => project.Root!.Attribute("Sdk")!.Value != "Microsoft.NET.Sdk.Web")
        .Where(project => !project.Descendants("IsPackable").Any() && !project.Descendants("PackAsTool").Any())
        .SelectMany(project => project.Descendants("PackageReference"), (_, package) => package.Attribute("Include")!.Value)
        .Where(name => !Regex.IsMatch(name, @"^(System|Azure|Microsoft\.(Extensions|Orleans))\."))
        .Distinct().Order(StringComparer.Ordinal);

    private static bool HasAnchor(string path, string anchor) => anchor.Length == 0 || Headings.Find(path, anchor) is not null;
}
