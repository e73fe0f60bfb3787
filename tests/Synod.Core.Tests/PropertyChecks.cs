using FsCheck;

namespace Synod;

/// <summary>Checks properties on the same cases in every run. The environment variable <c>PROPERTY_SEED</c> selects other cases.</summary>
internal static class PropertyChecks
{
    private static readonly Rnd Seed = new((ulong)Effort.Seed);

    public static void AssertHolds(this Property property, int cases = 100) =>
        property.Check(Config.QuickThrowOnFailure.WithMaxTest(cases).WithReplay(Seed.Seed, Seed.Gamma));
}
