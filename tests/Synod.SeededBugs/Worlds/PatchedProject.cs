using System.Collections.Concurrent;
using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Synod.SeededBugs;

/// <summary>
/// Compiles a project's sources with a bug in them. Unpatched files are read and parsed once in a process, so a further bug
/// costs only its own file and the compilation.
/// </summary>
internal sealed class PatchedProject
{
    private static readonly ConcurrentDictionary<string, Lazy<PatchedProject>> Projects = new();

    private static readonly Lazy<IReadOnlyList<MetadataReference>> Platform = new(LoadPlatform);

    // What the SDK imports into every file of a project with implicit usings.
    private static readonly string[] ImplicitUsings =
    [
        "System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Net.Http", "System.Threading",
        "System.Threading.Tasks",
    ];

    private static readonly CSharpParseOptions ParseOptions =
        new(LanguageVersion.Latest, DocumentationMode.None, preprocessorSymbols: ["RELEASE", "NET", "NET10_0", "NET10_0_OR_GREATER"]);

    private readonly ProjectFile _project;
    private readonly CSharpCompilation _unpatched;
    private readonly ConcurrentDictionary<SeededBug, byte[]> _images = new();

    private PatchedProject(ProjectFile project)
    {
        _project = project;
        var trees = project.Files.Select(f => Parse(f, File.ReadAllText(Checkout.PathOf(f))));
        var options = new CSharpCompilationOptions(
            OutputKind.DynamicallyLinkedLibrary,
            optimizationLevel: OptimizationLevel.Release,
            allowUnsafe: project.AllowsUnsafe,
            deterministic: true,

            // The regular build checks warnings. Here nullable annotations are parsed but not analyzed.
            generalDiagnosticOption: ReportDiagnostic.Suppress,
            nullableContextOptions: NullableContextOptions.Annotations);
        var references = project.References.Select(name => MetadataReference.CreateFromFile(BuiltProject.PathOf(name)));
        _unpatched = CSharpCompilation.Create(
            project.Name,
            [.. trees, Parse("GlobalUsings.cs", GlobalUsings(project)), Parse("AssemblyInfo.cs", AssemblyInfo(project))],
            [.. Platform.Value, .. LibrariesOf(project), .. references],
            options);
    }

    /// <summary>The image of a project with a bug in it.</summary>
    /// <exception cref="BugDoesNotFitException">The patch does not apply, or the result does not compile.</exception>
    public static byte[] Compile(SeededBug bug, string project) => Of(project)._images.GetOrAdd(bug, _ =>
    {
        using var image = new MemoryStream();
        var result = Of(project).Apply(bug, out var _).Emit(image);
        ThrowIfBroken(bug, result.Diagnostics);
        return image.ToArray();
    });

    /// <summary>The changed files of a project with their new texts. Nothing is compiled.</summary>
    /// <exception cref="BugDoesNotFitException">The patch does not apply.</exception>
    public static Dictionary<SyntaxTree, SourceText> Patch(SeededBug bug, string project) =>
        SourcePatch.Apply(bug, project, Of(project)._unpatched.SyntaxTrees);

    /// <summary>
    /// Checks that the patch applies and that the changed files compile, in a tenth of the time of a full compilation. No bug changes
    /// declarations that other files use; if one did, <see cref="Compile"/> would report it.
    /// </summary>
    /// <exception cref="BugDoesNotFitException">The patch does not apply, or a changed file does not compile.</exception>
    public static void Check(SeededBug bug, string project)
    {
        var compilation = Of(project).Apply(bug, out var changed);
        ThrowIfBroken(bug, changed.SelectMany(tree => compilation.GetSemanticModel(tree).GetDiagnostics()));
    }

    private static PatchedProject Of(string project) =>
        Projects.GetOrAdd(project, name => new Lazy<PatchedProject>(() => new PatchedProject(ProjectFile.Load(name)))).Value;

    private static void ThrowIfBroken(SeededBug bug, IEnumerable<Diagnostic> diagnostics)
    {
        var errors = diagnostics.Where(d => d.Severity == DiagnosticSeverity.Error).ToArray();
        if (errors.Length > 0)
        {
            throw new BugDoesNotFitException(bug, $"It does not compile: {string.Join<Diagnostic>(' ', errors)}");
        }
    }

    private CSharpCompilation Apply(SeededBug bug, out List<SyntaxTree> changed)
    {
        changed = [];
        var compilation = _unpatched;
        foreach (var (tree, text) in Patch(bug, _project.Name))
        {
            var patched = Parse(tree.FilePath, text.ToString());
            compilation = compilation.ReplaceSyntaxTree(tree, patched);
            changed.Add(patched);
        }

        return compilation;
    }

    private static SyntaxTree Parse(string file, string text) =>
        CSharpSyntaxTree.ParseText(SourceText.From(WithoutGenerators(text)), ParseOptions, file);

    // No source generators run here. A generated regular expression becomes an ordinary one, and a generated log method a plain call.
    private static string WithoutGenerators(string text)
    {
        text = Regex.Replace(text, @"\[GeneratedRegex(\(.*\))\]\s+(.*) partial (Regex \w+\(\));", "$2 $3 => new$1;");
        return Regex.Replace(
            text,
            @"\[LoggerMessage\(\s*EventId = (?<id>\d+),(?: Level = (?<level>LogLevel\.\w+),)?\s+Message = (?<message>[\s\S]*?)\)\]\s+"
                + @"private static partial (?<signature>void \w+\([^;]*\));",
            ToPlainLogCall);
    }

    // Keeps the level, the exception and the text, which checkers and transcripts need.
    private static string ToPlainLogCall(Match method)
    {
        var signature = method.Groups["signature"].Value;
        var message = method.Groups["message"].Value;
        var level = method.Groups["level"].Success ? method.Groups["level"].Value : ParameterOfType("LogLevel");
        var exception = ParameterOfType("Exception") ?? "(Exception?)null";
        var values = Regex.Matches(message, @"\{(\w)(\w*)")
            .Select(placeholder => placeholder.Groups[1].Value.ToLowerInvariant() + placeholder.Groups[2].Value);
        return $"private static {signature} => {ParameterOfType("ILogger")}.Log("
            + $"{level}, new EventId({method.Groups["id"].Value}), {exception}, {message}, [{string.Join(", ", values)}]);";

        string? ParameterOfType(string type) =>
            Regex.Match(signature, $@"\b{type}\?? (\w+)") is { Success: true } parameter ? parameter.Groups[1].Value : null;
    }

    // The identity must be that of the built project: the other projects ask for it by name and version.
    private static string AssemblyInfo(ProjectFile project)
    {
        var version = AssemblyName.GetAssemblyName(BuiltProject.PathOf(project.Name)).Version;
        var friends = project.Friends.Select(
            f => $"[assembly: System.Runtime.CompilerServices.InternalsVisibleTo(\"{f}\")]");
        return string.Join('\n', friends.Prepend($"[assembly: System.Reflection.AssemblyVersion(\"{version}\")]"));
    }

    private static string GlobalUsings(ProjectFile project) =>
        string.Join('\n', ImplicitUsings.Concat(project.Usings).Select(name => $"global using {name};"));

    // All patched projects get only these libraries. The compiler would read and search every other assembly of the process too.
    private static MetadataReference[] LoadPlatform() => Load(IsOfPlatform);

    private static bool IsOfPlatform(string file) => file.StartsWith("System.", StringComparison.Ordinal)
        || file.StartsWith("SQLitePCLRaw.", StringComparison.Ordinal)
        || file is "Microsoft.Data.Sqlite.dll" or "NodaTime.dll"
        || file is "Microsoft.Extensions.Logging.Abstractions.dll" or "BouncyCastle.Cryptography.dll";

    private static MetadataReference[] LibrariesOf(ProjectFile project) => project.Name == "Synod.EntityFrameworkCore"
        ? Load(file => !IsOfPlatform(file) && Regex.IsMatch(file, @"^Microsoft\.(EntityFrameworkCore|Extensions)\."))
        : [];

    private static MetadataReference[] Load(Func<string, bool> isWanted) =>
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => isWanted(Path.GetFileName(path)))
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];
}
