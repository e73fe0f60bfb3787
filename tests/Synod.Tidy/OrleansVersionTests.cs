using System.Xml.Linq;

namespace Synod.Tidy;

/// <summary>NuGet warns only about a package that has the upper bound itself. <c>Microsoft.Orleans.Server</c> has no code.</summary>
public class OrleansVersionTests
{
    [Theory]
    [InlineData("Synod.Orleans", "Core", "Runtime", "Server")]
    [InlineData("Synod.Orleans.Client", "Client", "Connections.Security", "Core")]
    [InlineData("Synod.Grains.Abstractions")]
    public void Packages_accept_only_patches_of_the_parts_of_Orleans_that_may_break_them(string project, params string[] parts)
    {
        var central = XDocument.Parse(Repository.Read("Directory.Packages.props"));
        var versions = central.Descendants("PackageVersion").ToLookup(NameOf, package => package.Attribute("Version")!.Value);
        var tested = Version.Parse(versions["Microsoft.Orleans.Sdk"].Single());

        var bounded = XDocument.Parse(Repository.Read($"{Repository.FolderOf(project)}{project}.csproj")).Descendants("PackageReference")
            .Where(package => (package.Attribute("VersionOverride")?.Value ?? versions[NameOf(package)].Single()) == "$(OrleansPatches)");

        Assert.Equal(parts.Select(part => "Microsoft.Orleans." + part), bounded.Select(NameOf).Order(StringComparer.Ordinal));
        Assert.Equal($"[{tested},{tested.Major}.{tested.Minor + 1}.0)", central.Descendants("OrleansPatches").Single().Value);
    }

    private static string? NameOf(XElement package) => package.Attribute("Include")?.Value;
}
