using System.Globalization;

namespace Synod.Storage.Postgres;

/// <summary>The versions of rows. They are random, so that none returns after a deletion or a restore.</summary>
internal static class RowVersions
{
    public static long New() => Random.Shared.NextInt64(1, long.MaxValue);

    public static string TextOf(long version) => version.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns -1, which no row has, for a text that is no version.</summary>
    public static long Parse(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) && number > 0 ? number : -1;
}
