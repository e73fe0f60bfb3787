using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Synod.Gateway.Tests;

/// <summary>
/// Measures the objects that a root keeps alive, by following their fields. The collector's own figures would include the other tests of
/// the process, and the pools of .NET.
/// </summary>
/// <param name="isShared">Selects the types of objects that are not counted, and whose fields are not followed.</param>
internal sealed class LiveObjects(Func<Type, bool> isShared)
{
    private const int ObjectHeader = 16;
    private const int ArrayHeader = 24;

    // These lead to the whole process.
    private static readonly Type[] Global =
    [
        typeof(MemberInfo), typeof(Pointer), typeof(Thread), typeof(ExecutionContext), typeof(SynchronizationContext),
        typeof(TaskScheduler), typeof(TimeProvider), typeof(ITimer), typeof(ILogger), typeof(ILoggerFactory), typeof(Meter),
        typeof(Instrument), typeof(Activity),
    ];

    private static readonly ConcurrentDictionary<Type, FieldInfo[]> Fields = new();

    private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);
    private readonly Queue<(object Value, string Owner)> _unvisited = new();
    private readonly Dictionary<string, long> _bytes = [];

    /// <summary>The bytes of all objects, by the nearest of Synod's types that refers to them.</summary>
    public IReadOnlyDictionary<string, long> Measure(object root)
    {
        Reach(root, owner: "");
        while (_unvisited.TryDequeue(out var next))
        {
            var type = next.Value.GetType();
            var owner = !type.IsArray && type.Namespace?.StartsWith("Synod", StringComparison.Ordinal) == true ? type.Name : next.Owner;
            _bytes[owner] = _bytes.GetValueOrDefault(owner) + SizeOf(next.Value);
            Follow(next.Value, owner);
        }

        return _bytes;
    }

    private static FieldInfo[] FieldsOf(Type type) => Fields.GetOrAdd(type, static type =>
    [
        .. type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly),
        .. type.BaseType is { } parent ? FieldsOf(parent) : [],
    ]);

    private static bool HasReferences(Type type) =>
        !type.IsPrimitive && !type.IsPointer && (!type.IsValueType || FieldsOf(type).Any(field => HasReferences(field.FieldType)));

    private static long SizeOf(object value) => value switch
    {
        string text => ArrayHeader + (sizeof(char) * text.Length),
        Array array => ArrayHeader + (array.LongLength * RuntimeHelpers.SizeOf(array.GetType().GetElementType()!.TypeHandle)),
        _ => ObjectHeader + FieldsOf(value.GetType()).Sum(field => RuntimeHelpers.SizeOf(field.FieldType.TypeHandle)),
    };

    private void Follow(object value, string owner)
    {
        if (value is not Array array)
        {
            foreach (var field in FieldsOf(value.GetType()).Where(field => HasReferences(field.FieldType)))
            {
                Reach(field.GetValue(value), owner);
            }
        }
        else if (HasReferences(array.GetType().GetElementType()!))
        {
            foreach (var element in array)
            {
                Reach(element, owner);
            }
        }
    }

    private void Reach(object? value, string owner)
    {
        if (value?.GetType() is not { } type)
        {
            return;
        }

        // A struct's bytes are a part of the object that has it.
        if (type.IsValueType)
        {
            Follow(value, owner);
        }
        else if (_seen.Add(value) && !Global.Any(type.IsAssignableTo) && !isShared(type))
        {
            _unvisited.Enqueue((value, owner));
        }
    }
}
