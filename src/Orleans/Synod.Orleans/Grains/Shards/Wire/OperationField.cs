using System.Reflection;
using System.Runtime.CompilerServices;

namespace Synod.Grains;

/// <summary>One parameter of a <see cref="ShardOperation"/>, as it travels between silos.</summary>
internal sealed class OperationField
{
    private readonly PropertyInfo _property;

    // Null unless the parameter is an IReadOnlyList.
    private readonly MethodInfo? _toArray;

    /// <exception cref="InvalidOperationException">The parameter has no number.</exception>
    public OperationField(ParameterInfo parameter)
    {
        var owner = parameter.Member.DeclaringType!;
        if (parameter.GetCustomAttribute<FieldAttribute>() is not { Number: > 0 } attribute)
        {
            throw new InvalidOperationException($"{owner.Name}.{parameter.Name} has no [Field] number of 1 or more.");
        }

        Number = attribute.Number;
        Position = parameter.Position;
        _property = owner.GetProperty(parameter.Name!)!;
        var type = parameter.ParameterType;
        Default = parameter is { HasDefaultValue: true, DefaultValue: { } declared } ? declared : ZeroOf(type);
        WireType = type;
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>))
        {
            WireType = type.GenericTypeArguments[0].MakeArrayType();
            _toArray = typeof(Enumerable).GetMethod(nameof(Enumerable.ToArray))!.MakeGenericMethod(type.GenericTypeArguments);
        }
    }

    public string Name => _property.Name;

    public uint Number { get; }

    /// <summary>The parameter's position in the constructor, which is not sent.</summary>
    public int Position { get; }

    /// <summary>The value that is not sent: the parameter's default value, or else the default of its type.</summary>
    public object? Default { get; }

    /// <summary>The type that is sent. A list is sent as an array, because each class of lists has its own layout.</summary>
    public Type WireType { get; }

    /// <summary>Returns the argument as a <see cref="WireType"/>.</summary>
    public object? ValueIn(ShardOperation operation)
    {
        var value = _property.GetValue(operation);
        return _toArray is null || value is null or Array ? value : _toArray.Invoke(null, [value]);
    }

    private static object? ZeroOf(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? RuntimeHelpers.GetUninitializedObject(type) : null;
}
