using System.Diagnostics;

namespace Synod.Engine.Ports;

/// <summary>Asserts conditions that can be false only if the program has a bug.</summary>
internal static class Invariant
{
    /// <param name="holds">True unless there is a bug.</param>
    /// <param name="rule">The invariant, in a sentence.</param>
    public static void Require(bool holds, string rule)
    {
        if (!holds)
        {
            throw new UnreachableException($"An invariant is broken: {rule}");
        }
    }
}
