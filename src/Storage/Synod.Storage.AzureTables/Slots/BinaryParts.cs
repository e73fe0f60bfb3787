using System.Globalization;

namespace Synod.Storage.AzureTables;

/// <summary>
/// Bytes in the properties <c>Data</c>, <c>Data1</c>, ..., <c>Data14</c>: 64 KiB in each but the last, as the Orleans table provider does.
/// </summary>
internal static class BinaryParts
{
    private const int MaxParts = 15;

    /// <summary>The most bytes that the service takes in a property ("Understanding the Table service data model").</summary>
    private const int PartBytes = 64 << 10;

    /// <summary>
    /// The most bytes that an entity takes; the rest of its 1 MiB is for its keys and names. An emulator lets more through, so it is
    /// checked before anything is sent.
    /// </summary>
    public const int MaxBytes = MaxParts * PartBytes;

    /// <summary>Puts bytes into an entity.</summary>
    /// <exception cref="ArgumentException">There are too many bytes.</exception>
    public static void Write(TableRow entity, ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxBytes)
        {
            throw new ArgumentException($"An entity takes {MaxBytes} bytes of data, not {bytes.Length}.", nameof(bytes));
        }

        for (var part = 0; part == 0 || !bytes.IsEmpty; part++)
        {
            var length = Math.Min(bytes.Length, PartBytes);
            entity[Name(part)] = bytes[..length].ToArray();
            bytes = bytes[length..];
        }
    }

    /// <summary>Takes the bytes out of an entity.</summary>
    /// <exception cref="FormatException">
    /// A part is missing or has the wrong type or size, or the entity has other properties.
    /// </exception>
    public static byte[] Read(TableRow entity)
    {
        // With n data properties, these must be the first n parts. That rules out both missing parts and foreign properties.
        var parts = Enumerable.Range(0, Math.Max(1, entity.Values.Count)).Select(Name)
            .Select(name => entity[name] is byte[] part
                ? part
                : throw new FormatException($"The property '{name}' is missing, or has the wrong type."))
            .ToArray();
        if (parts.SkipLast(1).Any(part => part.Length != PartBytes))
        {
            throw new FormatException("A part of the data is too short.");
        }

        using var joined = new MemoryStream(parts.Sum(part => part.Length));
        Array.ForEach(parts, part => joined.Write(part));
        return joined.GetBuffer();
    }

    private static string Name(int part) => part == 0 ? "Data" : "Data" + part.ToString(CultureInfo.InvariantCulture);
}
