namespace Synod.SeededBugs;

/// <summary>One change of one type. Code is compared token by token, so files, layout and comments do not matter.</summary>
/// <param name="Place">
/// The assembly and the type: <c>Synod.Engine.Shard</c>. Where the type has the code twice, also the method:
/// <c>Synod.Engine.Shard.RunLoopAsync</c>.
/// </param>
/// <param name="Original">The code to replace, which occurs exactly once in that place.</param>
/// <param name="Replacement">The new code.</param>
public sealed record SourceEdit(string Place, string Original, string Replacement)
{
    private const int ProjectParts = 2;

    /// <summary>The assembly that the type belongs to.</summary>
    public string Project => string.Join('.', Place.Split('.').Take(ProjectParts));

    internal string? Type => Place.Split('.').ElementAtOrDefault(ProjectParts);

    internal string? Method => Place.Split('.').ElementAtOrDefault(ProjectParts + 1);
}
