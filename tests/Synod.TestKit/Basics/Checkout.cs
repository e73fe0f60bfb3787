namespace Synod.TestKit;

/// <summary>The sources that the tests were built from.</summary>
internal static class Checkout
{
    // The files and folders that tests/inputs.txt declares for the running unit of the long tier; null in any other run.
    private static readonly string[]? Inputs = Environment.GetEnvironmentVariable("SYNOD_TEST_INPUTS")?.Split(' ');

    /// <summary>The top folder. A test that reads a file gets its path from <see cref="PathOf"/> instead.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>Debug or Release: that of bin/CONFIGURATION/FRAMEWORK, where the tests run.</summary>
    public static string Configuration { get; } = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;

    /// <summary>Where this machine has the packages that the build has restored.</summary>
    public static string PackageFolder { get; } = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    /// <summary>The full path of a file or folder that a test reads.</summary>
    /// <param name="path">Its path from the top folder, with / between folders.</param>
    /// <exception cref="InvalidOperationException">The long tier would not repeat this test after a change of the file.</exception>
    public static string PathOf(string path) => IsDeclared(path)
        ? Path.GetFullPath(path, Root)
        : throw new InvalidOperationException($"This test reads {path}. Add that to the line of its class in tests/inputs.txt.");

    private static bool IsDeclared(string path) =>
        Inputs is null || Inputs.Any(input => $"{path}/".StartsWith($"{input}/", StringComparison.Ordinal));

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "Orleans.sln")))
        {
            folder = folder.Parent ?? throw new InvalidOperationException("The tests run outside of a checkout.");
        }

        return folder.FullName;
    }
}
