using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using Synod.Grains.Tests;

namespace Synod.Orleans.Tests.States;

/// <summary>Shows all fields of a state. It shares no code with the storage's own comparison.</summary>
internal static class StateText
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    public static string Of(object? value) => value switch
    {
        null => "null",
        string text => $"'{text}'",
        DateTimeOffset time => time.ToString("O", CultureInfo.InvariantCulture),
        ImmutableArray<int> { IsDefault: true } => "default",
        IDictionary or IReadOnlySet<int> => $"{{{string.Join(", ", ItemsOf(value).Order(StringComparer.Ordinal))}}}",
        IEnumerable => $"[{string.Join(", ", ItemsOf(value))}]",
        IFormattable plain => $"{plain.GetType().Name} {plain.ToString(null, CultureInfo.InvariantCulture)}",
        bool => $"{value}",
        _ when PublicTypes.IsOwn(value.GetType()) => string.Join(", ", Samples.Describe(value)),
        _ => $"{value.GetType().Name}({string.Join(", ", FieldsOf(value, value.GetType()))})",
    };

    private static IEnumerable<string> ItemsOf(object items) => ((IEnumerable)items).Cast<object?>().Select(Of);

    private static IEnumerable<string> FieldsOf(object value, Type? type) => type is null
        ? []
        : type.GetFields(Declared).Select(field => $"{field.Name} = {Of(field.GetValue(value))}").Concat(FieldsOf(value, type.BaseType));
}
