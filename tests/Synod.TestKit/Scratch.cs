namespace Synod.TestKit;

/// <summary>A folder that is deleted at the end of its test.</summary>
internal sealed class Scratch : IDisposable
{
    public Scratch() => Root = Directory.CreateTempSubdirectory("synod-").FullName;

    private Scratch(string root) => Root = root;

    public string Root { get; }

    public string Data => this["data"];

    public string this[string name] => Path.Combine(Root, name);

    /// <summary>Takes over a folder that exists.</summary>
    public static Scratch At(string root) => new(root);

    /// <summary>Writes a file and returns its path.</summary>
    public string Write(string name, string text)
    {
        File.WriteAllText(this[name], text);
        return this[name];
    }

    public void Dispose() => Directory.Delete(Root, recursive: true);
}
