using System.Reflection;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Synod.Orleans;

/// <summary>How a type is stored in grain state. This class itself stands for a value that is left to Newtonsoft.Json.</summary>
/// <param name="contract">The contract of the application's resolver, which has applied its attributes and its naming strategy.</param>
/// <param name="converter">The type's converter, if it has one.</param>
internal class StateShape(JsonContract contract, JsonConverter? converter)
{
    public JsonContract Contract { get; } = contract;

    public JsonConverter? Converter => converter;

    /// <summary>The type, without <see cref="Nullable{T}"/>.</summary>
    public Type Type { get; } = Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType;

    /// <summary>True if Newtonsoft.Json writes and reads the value.</summary>
    public bool IsDelegated => converter is not null || GetType() == typeof(StateShape);

    /// <inheritdoc cref="StateMembers.Promised"/>
    public IReadOnlyList<StateMember> Promised => field ??= StateMembers.Promised(Type);

    public IReadOnlyList<FieldInfo> Fields => field ??= StateMembers.FieldsOf(Type);

    /// <summary>True if an existing value of this type can take stored content.</summary>
    public virtual bool CanFill(object value) => false;
}
