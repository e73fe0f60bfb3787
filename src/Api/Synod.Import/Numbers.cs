using System.Globalization;
using System.Numerics;

namespace Synod.Import;

/// <summary>Numbers in messages, which are English in every culture.</summary>
internal static class Numbers
{
    /// <summary>The number with commas between its thousands.</summary>
    public static string Grouped<T>(this T number)
        where T : INumber<T> => number.ToString("N0", CultureInfo.InvariantCulture);
}
