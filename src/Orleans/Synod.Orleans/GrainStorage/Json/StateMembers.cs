using System.Reflection;
using System.Runtime.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Synod.Orleans;

/// <summary>Finds the members of a type in grain state.</summary>
internal static class StateMembers
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The members that Newtonsoft.Json knows, and then the other ones that have an <see cref="IdAttribute"/>.</summary>
    public static List<StateMember> Of(Type type, JsonObjectContract contract)
    {
        var known = contract.Properties.Where(property => !property.Ignored).ToList();
        var members = known.ConvertAll(property => OfKnown(property, contract));
        var settable = known.Zip(members).Where(pair => pair.Second.Set is not null).Select(pair => pair.First).ToList();
        foreach (var member in WithId(type).Where(member => !settable.Any(property => Covers(property, member))))
        {
            // Newtonsoft.Json matches names without regard to case, and must not take this member for another.
            var name = member.Name;
            while (members.Any(other => other.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
            {
                name = "_" + name;
            }

            members.Add(OfHidden(member, name));
        }

        return members;
    }

    /// <summary>The members that must come back although the type is stored in another form, such as a list.</summary>
    public static List<StateMember> Promised(Type type)
    {
        var settable = LineOf(type).Where(owner => owner.Namespace?.Split('.')[0] != nameof(System))
            .SelectMany(owner => owner.GetProperties(Declared))
            .Where(property => property.SetMethod is { IsPublic: true } && property.GetIndexParameters() is [] && !IsExcluded(property));
        return [.. WithId(type).Union(settable).Select(member => OfHidden(member, member.Name))];
    }

    public static FieldInfo[] FieldsOf(Type type) =>
        [.. LineOf(type).SelectMany(owner => owner.GetFields(Declared)).Where(field => !field.FieldType.IsPointer)];

    private static IEnumerable<Type> LineOf(Type? type) => type is null ? [] : LineOf(type.BaseType).Append(type);

    private static IEnumerable<MemberInfo> WithId(Type type) =>
        from owner in LineOf(type)
        from member in owner.GetMembers(Declared)
        where HasId(member) && !IsExcluded(member)
        where member is PropertyInfo or FieldInfo { Name: [not '<', ..] }
        select member;

    private static bool HasId(MemberInfo member) =>
        member.IsDefined(typeof(IdAttribute), inherit: false) || BackingFieldOf(member)?.IsDefined(typeof(IdAttribute), false) == true;

    private static bool IsExcluded(MemberInfo member) =>
        member.IsDefined(typeof(JsonIgnoreAttribute)) || member.IsDefined(typeof(IgnoreDataMemberAttribute))
        || (BackingFieldOf(member) ?? member).IsDefined(typeof(NonSerializedAttribute));

    private static bool Covers(JsonProperty known, MemberInfo member) => known.UnderlyingName == member.Name
        && (known.DeclaringType == member.DeclaringType || member is PropertyInfo { GetMethod: { IsVirtual: true, IsFinal: false } });

    private static StateMember OfKnown(JsonProperty property, JsonObjectContract owner)
    {
        var member = property.DeclaringType?.GetMember(property.UnderlyingName ?? "", Declared).FirstOrDefault();
        var values = property.ValueProvider!;
        var slot = new StateSlot(
            property.PropertyType!,
            property.Converter ?? owner.ItemConverter,
            property.ItemConverter,
            StateSlot.AsksForTypeNames(owner, property));
        return new(property.PropertyName!, slot)
        {
            Get = property.Readable ? values.GetValue : GetterOf(member),
            Set = property.Writable ? values.SetValue : member is null || IsExcluded(member) ? null : SetterOf(member),
            Condition = property.ShouldSerialize ?? property.GetIsSpecified,
            DefaultHandling = property.DefaultValueHandling,
            DeclaredDefault = property.DefaultValue,
            IsPlain = IsPlain(member),
            IsWritable = property.Writable,
        };
    }

    private static StateMember OfHidden(MemberInfo member, string name) =>
        new(name, new StateSlot((member as FieldInfo)?.FieldType ?? ((PropertyInfo)member).PropertyType))
        {
            Get = GetterOf(member),
            Set = SetterOf(member),
            IsPlain = IsPlain(member),
            IsHidden = true,
        };

    private static bool IsPlain(MemberInfo? member) => member is FieldInfo || BackingFieldOf(member) is not null;

    private static Func<object, object?>? GetterOf(MemberInfo? member) => member switch
    {
        FieldInfo field => field.GetValue,
        PropertyInfo { CanRead: true } property => property.GetValue,
        _ => null,
    };

    private static Action<object, object?>? SetterOf(MemberInfo? member) => member switch
    {
        FieldInfo field => field.SetValue,
        PropertyInfo { CanWrite: true } property => property.SetValue,
        PropertyInfo property => SetterOf(BackingFieldOf(property) ?? FieldNamedLike(property)),
        _ => null,
    };

    private static FieldInfo? BackingFieldOf(MemberInfo? member) =>
        member is PropertyInfo ? member.DeclaringType!.GetField($"<{member.Name}>k__BackingField", Declared) : null;

    // Orleans' own serializer restores a read-only property with an id in the same way.
    private static FieldInfo? FieldNamedLike(PropertyInfo property) => !HasId(property)
        ? null
        : property.DeclaringType!.GetFields(Declared)
            .FirstOrDefault(field => field.FieldType == property.PropertyType && StateMember.AreAlike(field.Name, property.Name));
}
