using System.Collections;
using System.Runtime.CompilerServices;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Synod.Orleans;

/// <summary>A type that is stored as its members.</summary>
internal sealed class ObjectShape : StateShape
{
    private readonly HashSet<string> _names;
    private readonly Func<object?[], object>? _constructor;

    public ObjectShape(JsonObjectContract contract, JsonConverter? converter)
        : base(contract, converter)
    {
        ObjectContract = contract;
        HasOrleansSerializer = Type.IsDefined(typeof(GenerateSerializerAttribute), inherit: false);
        _constructor = ConstructorOf(contract);
        var takesArguments = contract.OverrideCreator is not null || contract.DefaultCreator is null;
        Parameters = takesArguments ? [.. contract.CreatorParameters.Select(ParameterOf)] : [];

        var all = StateMembers.Of(Type, contract);
        var stored = all.Where(member => member.Set is not null || ParameterIndexOf(member) >= 0).ToList();
        _names = [.. all.Select(member => member.Name)];
        Members = [.. stored.OrderBy(RankOf)];
        Views = [.. all.Except(stored).Where(member => member.Get is not null && !member.IsHidden)];
    }

    public JsonObjectContract ObjectContract { get; }

    /// <summary>True if the type says by its ids which of its private fields are state.</summary>
    public bool HasOrleansSerializer { get; }

    /// <summary>The members that can be set, or that the constructor takes.</summary>
    public IReadOnlyList<StateMember> Members { get; }

    /// <summary>The other public properties, which show or compute something.</summary>
    public IReadOnlyList<StateMember> Views { get; }

    public IReadOnlyList<StateMember> Parameters { get; }

    /// <summary>True if the constructor takes members. A new object then replaces an initial one wherever it can.</summary>
    public bool IsMadeFromMembers => Members.Any(member => ParameterIndexOf(member) >= 0);

    public bool HasMemberNamed(string name) => _names.Contains(name);

    /// <summary>The position of the constructor's parameter for a public member; -1 if it has none.</summary>
    public int ParameterIndexOf(StateMember member)
    {
        for (var index = 0; index < Parameters.Count && !member.IsHidden; index++)
        {
            if (Parameters[index].Name.Equals(member.Name, StringComparison.OrdinalIgnoreCase))
            {
                return index;
            }
        }

        return -1;
    }

    public override bool CanFill(object value) => !IsDelegated && !Type.IsValueType;

    /// <summary>Runs the constructor, so that members have their initial values. Without a usable one, all fields are zero.</summary>
    public object Create(object?[] arguments)
    {
        try
        {
            return _constructor?.Invoke(arguments) ?? RuntimeHelpers.GetUninitializedObject(Type);
        }
        catch (Exception) when (HasOrleansSerializer && Parameters.Count > 0)
        {
            // The constructor may refuse a value that only a method can reach, or miss an argument that is not state.
            return RuntimeHelpers.GetUninitializedObject(Type);
        }
    }

    // A parameter finds its property by the name in JSON, or else by the name in code.
    private StateMember ParameterOf(JsonProperty parameter)
    {
        var name = parameter.PropertyName!;
        var named = ObjectContract.Properties.GetClosestMatchProperty(name);
        var renamed = ObjectContract.Properties.FirstOrDefault(property =>
            named is null && !property.Ignored && name.Equals(property.UnderlyingName, StringComparison.OrdinalIgnoreCase));
        var slot = new StateSlot(
            parameter.PropertyType!,
            parameter.Converter ?? renamed?.Converter,
            parameter.ItemConverter ?? renamed?.ItemConverter,
            StateSlot.AsksForTypeNames(ObjectContract, parameter) || StateSlot.AsksForTypeNames(ObjectContract, named ?? renamed));
        return new(renamed?.PropertyName ?? name, slot) { Get = null, Set = null };
    }

    private Func<object?[], object>? ConstructorOf(JsonObjectContract contract) => contract switch
    {
        { OverrideCreator: { } marked } => arguments => marked(arguments),
        { DefaultCreator: { } withoutParameters } => _ => withoutParameters(),
        _ => Type.GetConstructors() is [var only] ? only.Invoke : null,
    };

    // Orleans' JSON serializer cannot follow a reference into a member that it has skipped. So those that it surely reads come first.
    private int RankOf(StateMember member) =>
        member.IsHidden ? 3
        : member.IsWritable || ParameterIndexOf(member) >= 0 ? 0
        : member.Slot.Type.IsAssignableTo(typeof(IEnumerable)) ? 1
        : 2;
}
