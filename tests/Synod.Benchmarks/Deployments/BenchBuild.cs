namespace Synod.Benchmarks;

/// <summary>The programs of a build.</summary>
/// <param name="Cli">The path of <c>synod.dll</c>.</param>
/// <param name="Silo">The path of <c>Synod.Silo.dll</c>.</param>
/// <param name="Folder">The clone that has them; null for this one.</param>
internal sealed record BenchBuild(string Cli, string Silo, string? Folder)
{
    private const string AppProject = "tests/Synod.OverloadApp";

    /// <summary>The build that this program belongs to.</summary>
    public static BenchBuild Own => new(ChildProgram.Cli, ChildProgram.Silo, Folder: null);

    /// <summary>The environment variables that its programs get in addition, as <c>NAME=VALUE</c>.</summary>
    public string[] Variables { get; init; } = [];

    /// <summary>The words before <c>dotnet</c> that set the <see cref="Variables"/>.</summary>
    public string[] Launcher => Variables is [] ? [] : ["env", .. Variables];

    /// <summary>The Release build in another clone.</summary>
    /// <exception cref="BenchmarkException">It is not built.</exception>
    public static BenchBuild In(string clone) =>
        new(PathIn(clone, "src/Synod.Cli", "synod.dll"), PathIn(clone, "src/Synod.Silo", "Synod.Silo.dll"), clone);

    /// <summary>The path of the benchmarks' application, built against this version of Synod.</summary>
    /// <exception cref="BenchmarkException">The clone's application is not built, or is too old to pay into many ledgers.</exception>
    public string FindApp()
    {
        if (Folder is null)
        {
            return ChildProgram.OverloadApp;
        }

        return File.Exists(Path.Combine(Folder, AppProject, "TenantRun.cs"))
            ? PathIn(Folder, AppProject, "Synod.OverloadApp.dll")
            : throw new BenchmarkException(
                $"The application in {Folder} lacks this load. Copy {AppProject}/*.cs there, and build that project in Release.",
                ExitCode.Usage);
    }

    private static string PathIn(string clone, string project, string file) =>
        Path.GetFullPath(Path.Combine(clone, project, "bin/Release/net10.0", file)) is var path && File.Exists(path)
            ? path
            : throw new BenchmarkException($"{path} is missing. Run 'dotnet build -c Release' in {clone}.", ExitCode.Usage);
}
