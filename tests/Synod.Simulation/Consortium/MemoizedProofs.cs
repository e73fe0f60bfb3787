namespace Synod.Simulation;

/// <summary>
/// Runs a campaign with two pure functions memoized: reading a member list, and verifying a member's signature. All members of a run call
/// them with the same arguments, which costs as much as all else. The transcripts stay the same.
/// </summary>
public static class MemoizedProofs
{
    private static readonly SeededBug Patch = new()
    {
        Name = "memoized-proofs",
        Checker = Checkers.Deterministic,
        MaxSeeds = 1,
        Harm = "None.",
        Edits =
        [
            Memoize(
                "MemberList", "private static", "MemberList", "Read", "(string text, bool hasAddresses)", "(text, hasAddresses)",
                "hasAddresses + text"),
            Memoize(
                "Member", "public", "bool", "HasSigned", "(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)",
                "(message, signature)",
                "Convert.ToBase64String([.. Key.PublicKey.Span, (byte)signature.Length, .. signature, .. message])"),
        ],
    };

    /// <summary>Runs seeds of whole members, and prints the report.</summary>
    /// <returns>True if none failed.</returns>
    public static bool Run(ulong first, int runs, int threads, bool isQuiet) => (bool)new BuggyWorld(Patch).Call(
        "Synod.Simulation", typeof(MemoizedProofs).FullName!, nameof(RunPatched), first, runs, threads, isQuiet)!;

    /// <summary>Called in the patched world.</summary>
    public static bool RunPatched(ulong first, int runs, int threads, bool isQuiet) =>
        new Campaign(Console.Out) { First = new(first, SimulationKind.Consortium), Runs = runs, Threads = threads, IsQuiet = isQuiet }
            .Run();

    private static SourceEdit Memoize(
        string type, string access, string result, string name, string parameters, string arguments, string key)
    {
        var head = $"{access} {result} {name}{parameters}";
        return new($"Synod.Proofs.{type}", head, $$"""
            {{head}}
            {
                var (key, known) = ({{key}}, Known = Known is { Count: < 1000 } ? Known : []);
                return known.TryGetValue(key, out var result) ? result : known[key] = Compute{{arguments}};
            }

            [ThreadStatic]
            private static Dictionary<string, {{result}}>? Known;

            {{access}} {{result}} Compute{{parameters}}
            """);
    }
}
