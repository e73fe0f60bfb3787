using System.Xml.Linq;

namespace Synod.SeededBugs;

/// <summary>The settings of a project file that affect its compilation. All other settings are the same for all projects.</summary>
/// <param name="Name">The project's name, which is its assembly's.</param>
/// <param name="Files">Its sources, from the root of the checkout.</param>
/// <param name="References">The projects that it may use, directly or through others.</param>
/// <param name="Usings">The namespaces that it imports into every file, beside the implicit ones.</param>
/// <param name="AllowsUnsafe">True if it may hold unsafe code.</param>
/// <param name="Friends">The assemblies that see its internals.</param>
internal sealed record ProjectFile(
    string Name,
    IReadOnlyList<string> Files,
    IReadOnlyCollection<string> References,
    IReadOnlyList<string> Usings,
    bool AllowsUnsafe,
    IReadOnlyList<string> Friends)
{
    public static ProjectFile Load(string name)
    {
        var project = Read(name);
        var folder = Checkout.PathOf($"src/{name}");
        var files = Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories)
            .Select(Checkout.Relative)
            .Where(f => !f.StartsWith($"src/{name}/obj/", StringComparison.Ordinal))
            .Where(f => !f.StartsWith($"src/{name}/bin/", StringComparison.Ordinal))
            .Concat(project.Descendants("Compile").Select(linked => linked.Attribute("Include")?.Value).OfType<string>()
                .Select(path => Checkout.Relative(Path.GetFullPath(path, folder))))
            .Order(StringComparer.Ordinal);
        var references = new HashSet<string>();
        AddReferences(project, references);
        return new ProjectFile(
            name,
            [.. files],
            references,
            [.. project.Descendants("Using").Select(e => e.Attribute("Include")!.Value)],
            project.Descendants("AllowUnsafeBlocks").Any(e => e.Value == "true"),
            [.. project.Descendants("InternalsVisibleTo").Select(e => e.Attribute("Include")!.Value)]);
    }

    private static XDocument Read(string name) => XDocument.Load(Checkout.PathOf($"src/{name}/{name}.csproj"));

    private static void AddReferences(XDocument project, HashSet<string> references)
    {
        foreach (var reference in project.Descendants("ProjectReference"))
        {
            var name = Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value.Replace('\\', '/'));
            if (references.Add(name))
            {
                AddReferences(Read(name), references);
            }
        }
    }
}
