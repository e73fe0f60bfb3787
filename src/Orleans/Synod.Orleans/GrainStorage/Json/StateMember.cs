using System.Reflection;
using Newtonsoft.Json;

namespace Synod.Orleans;

/// <summary>A field or a property of a type in grain state.</summary>
/// <param name="name">The name in JSON.</param>
internal sealed class StateMember(string name, StateSlot slot)
{
    public string Name => name;

    public StateSlot Slot => slot;

    /// <summary>Null if the property has only a setter.</summary>
    public required Func<object, object?>? Get { get; init; }

    /// <summary>Null if the property has neither a setter nor a field of its own.</summary>
    public required Action<object, object?>? Set { get; init; }

    /// <summary>The application's <c>ShouldSerialize</c> method, if it has one.</summary>
    public Predicate<object>? Condition { get; init; }

    /// <summary>How the application's attribute treats defaults; null if the settings decide.</summary>
    public DefaultValueHandling? DefaultHandling { get; init; }

    /// <summary>The value of the member's <see cref="System.ComponentModel.DefaultValueAttribute"/>.</summary>
    public object? DeclaredDefault { get; init; }

    /// <summary>True for a field or an automatic property, whose assignment has no side effect.</summary>
    public bool IsPlain { get; init; }

    /// <summary>True if Orleans' JSON serializer sets the member.</summary>
    public bool IsWritable { get; init; }

    /// <summary>True if only its <see cref="IdAttribute"/> makes the member part of the state. Orleans' JSON serializer skips it.</summary>
    public bool IsHidden { get; init; }

    /// <summary>True if the names differ only as those of a field and its property do, such as <c>_owed</c> and <c>Owed</c>.</summary>
    public static bool AreAlike(string one, string other) =>
        one.AsSpan().TrimStart('_').Equals(other.AsSpan().TrimStart('_'), StringComparison.OrdinalIgnoreCase);

    public bool IsWrittenFor(object owner) => Get is not null && Condition?.Invoke(owner) != false;

    /// <summary>Returns the value; null if the getter throws, as it may on an object that is empty or not yet complete.</summary>
    public object? Peek(object owner)
    {
        try
        {
            return Get?.Invoke(owner);
        }
        catch (Exception e) when (e is JsonSerializationException or TargetInvocationException)
        {
            return null;
        }
    }
}
