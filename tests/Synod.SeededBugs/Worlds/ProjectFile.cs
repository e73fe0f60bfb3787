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
    // The project files of the libraries, by the names of their assemblies.
    private static readonly Dictionary<string, string> Paths = Directory
        .EnumerateFiles(Checkout.PathOf("src"), "*.csproj", new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2 })
        .ToDictionary(AssemblyOf);

    public static ProjectFile Load(string name)
    {
        var project = XDocument.Load(Paths[name]);
        var folder = Path.GetDirectoryName(Paths[name])!;
        var files = Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories)
            .Select(Checkout.Relative)
            .Where(f => !f.StartsWith($"{Checkout.Relative(folder)}/obj/", StringComparison.Ordinal))
            .Where(f => !f.StartsWith($"{Checkout.Relative(folder)}/bin/", StringComparison.Ordinal))
            .Concat(project.Descendants("Compile").Select(linked => linked.Attribute("Include")?.Value).OfType<string>()
                .Select(path => Checkout.Relative(Path.GetFullPath(path, folder))))
            .Order(StringComparer.Ordinal);
        var references = new HashSet<string>();
        AddReferences(Paths[name], references);
        return new ProjectFile(
            name,
            [.. files],
            references,
            [.. project.Descendants("Using").Select(e => e.Attribute("Include")!.Value)],
            project.Descendants("AllowUnsafeBlocks").Any(e => e.Value == "true"),
            [.. project.Descendants("InternalsVisibleTo").Select(e => e.Attribute("Include")!.Value)]);
    }

    private static string AssemblyOf(string path) =>
        XDocument.Load(path).Descendants("AssemblyName").SingleOrDefault()?.Value ?? Path.GetFileNameWithoutExtension(path);

    private static void AddReferences(string path, HashSet<string> references)
    {
        foreach (var reference in XDocument.Load(path).Descendants("ProjectReference"))
        {
            var referenced = Path.GetFullPath(reference.Attribute("Include")!.Value, Path.GetDirectoryName(path)!);
            if (references.Add(AssemblyOf(referenced)))
            {
                AddReferences(referenced, references);
            }
        }
    }
}
