using System.Collections.Concurrent;
using System.Diagnostics;
using System.IO.Enumeration;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Synod.Tidy;

/// <summary>The checkout that the tests were built from.</summary>
internal static class Repository
{
    private static readonly ConcurrentDictionary<string, Lazy<SyntaxTree>> Trees = [];

    public static string Root => Checkout.Root;

    /// <summary>Every file that the root's .gitignore lets through, with / between folders.</summary>
    public static IReadOnlyList<string> Files { get; } =
        [.. ListFiles("", [".git", .. Read(".gitignore").Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(l => l.TrimEnd('/'))])];

    public static string Read(string path) => File.ReadAllText(Path.Combine(Root, path));

    /// <summary>The folder of a project under <c>src</c>, such as <c>src/Core/Synod.Ledger/</c>.</summary>
    public static string FolderOf(string project) =>
        Files.Single(file => file.EndsWith($"/{project}.csproj", StringComparison.Ordinal))[..^$"{project}.csproj".Length];

    /// <summary>A file of C#, parsed once for all tests.</summary>
    public static SyntaxTree Parse(string path) => Trees.GetOrAdd(
        path, _ => new(() => CSharpSyntaxTree.ParseText(Read(path), new(documentationMode: DocumentationMode.None)))).Value;

    public static (int ExitCode, string Output) Run(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = Root,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode, output + errors.Result);
    }

    // Does not call git, because the quick tier needs only the SDK.
    private static IEnumerable<string> ListFiles(string folder, string[] ignored)
    {
        foreach (var entry in new DirectoryInfo(Path.Combine(Root, folder)).EnumerateFileSystemInfos().OrderBy(e => e.Name))
        {
            var path = folder + entry.Name;
            if (!ignored.Any(rule => FileSystemName.MatchesSimpleExpression(rule, rule[0] == '/' ? "/" + path : entry.Name, false)))
            {
                foreach (var file in entry is DirectoryInfo ? ListFiles(path + "/", ignored) : [path])
                {
                    yield return file;
                }
            }
        }
    }
}
