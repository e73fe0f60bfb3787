using System.Runtime.CompilerServices;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace Synod.Orleans;

internal sealed partial class StateReader
{
    private static StoredJson? FindAlike(Dictionary<string, StoredJson> stored, StateMember member, Func<string, bool> mayTake)
    {
        if (stored.TryGetValue(member.Name, out var exact))
        {
            return exact;
        }

        return stored.Keys.FirstOrDefault(name => StateMember.AreAlike(name, member.Name) && mayTake(name)) is { } alike
            ? stored[alike]
            : null;
    }

    // The field behind a view is the one with the view's name, or else the only one of its type.
    private static StateMember? FindSource(Owner owner, StateMember view, object? held, List<StateMember> missing)
    {
        var candidates = missing.FindAll(member =>
            view.Slot.Type.IsAssignableFrom(member.Slot.Type) && (held is null || ReferenceEquals(held, member.Peek(owner.Value))));
        return candidates.Find(member => StateMember.AreAlike(member.Name, view.Name)) ?? (candidates is [var only] ? only : null);
    }

    private object ReadObject(StoredJson json, ObjectShape shape, InitialValue initial)
    {
        var stored = json.ToMembers();
        var isInPlace = initial.Value?.GetType() == shape.Type && (initial.IsFixed || !shape.IsMadeFromMembers)
            && TryClaim(initial, shape);
        var arguments = isInPlace ? [] : ReadArguments(json.Id, stored, shape);
        var owner = new Owner(
            Remember(json, isInPlace ? initial.Value! : shape.Create(arguments)), shape, stored,
            new Lazy<object?>(() => isInPlace ? initial.OfTwin() : shape.Create(arguments), LazyThreadSafetyMode.None));

        Notify(shape.Contract.OnDeserializingCallbacks, owner.Value);
        var missing = ReadMembers(owner, arguments);
        PopulateDefaults(owner, missing);
        ReadViews(owner, missing);
        ReadExtensionData(owner);
        Notify(shape.Contract.OnDeserializedCallbacks, owner.Value);
        return owner.Value;
    }

    private object?[] ReadArguments(string? id, Dictionary<string, StoredJson> stored, ObjectShape shape)
    {
        if (id is not null && !_awaitingArguments.Add(id))
        {
            throw new JsonSerializationException(
                $"An argument of the constructor of {shape.Type.Name} refers to the object itself. Add a constructor without parameters.");
        }

        object?[] arguments =
        [
            .. from parameter in shape.Parameters
               select ReadMember(shape, parameter, FindAlike(stored, parameter, _ => true) ?? default, initial: default),
        ];
        _awaitingArguments.Remove(id ?? "");
        return arguments;
    }

    /// <summary>Sets the members that the state has, and returns the other ones.</summary>
    private List<StateMember> ReadMembers(Owner owner, object?[] arguments)
    {
        List<StateMember> missing = [];
        List<(StateMember Member, object? Value, bool MayBeKept)> read = [];
        foreach (var member in owner.Shape.Members.Where(member => member.Set is not null))
        {
            if (Find(owner, member) is not { } json)
            {
                missing.Add(member);
                continue;
            }

            var index = owner.Shape.ParameterIndexOf(member);
            var isArgument = index >= 0 && index < arguments.Length && member.Slot.Type.IsInstanceOfType(arguments[index]);
            var value = isArgument ? arguments[index] : ReadMember(owner.Shape, member, json, owner.InitialValueOf(member));

            // The constructor may have copied a collection with a comparer, or may have wrapped one that another member has.
            var mayBeKept = value is not null && _types.ShapeOf(value.GetType()) is CollectionShape collection
                && (Array.Exists(arguments, argument => ReferenceEquals(argument, value)) || !(member.IsWritable || collection.IsMutable));
            read.Add((member, value, mayBeKept));
            if (!mayBeKept)
            {
                owner.Assign(member, value);
            }
        }

        // A setter may have changed other members, such as the time of the last change.
        foreach (var (member, value, mayBeKept) in read)
        {
            if (mayBeKept ? !StateComparison.HaveSameItems(_types, value, member.Peek(owner.Value)) : member.IsPlain)
            {
                owner.Assign(member, value);
            }
        }

        return missing;
    }

    // Orleans' serializer has stored a private collection only under the name of the property that shows it.
    private StoredJson? Find(Owner owner, StateMember member)
    {
        if (FindAlike(owner.Stored, member, name => !owner.Shape.HasMemberNamed(name)) is { } own)
        {
            return own;
        }

        if (FindAlike(owner.Stored, member, name => ShowsItemsOf(owner.Shape, name, member)) is { } shown)
        {
            return shown with { IsView = true };
        }

        return null;
    }

    private bool ShowsItemsOf(ObjectShape shape, string name, StateMember member) =>
        member.IsHidden && _types.ShapeOf(member.Slot.Type) is CollectionShape items
        && shape.Views.Concat(shape.Members).Any(shown => shown.Name == name && !shown.IsWritable && !shown.IsHidden
            && (_types.ShapeOf(shown.Slot.Type) as CollectionShape)?.ItemType == items.ItemType);

    private object? ReadMember(ObjectShape shape, StateMember member, StoredJson json, InitialValue initial)
    {
        try
        {
            return Read(json, member.Slot, initial);
        }
        catch (Exception e) when (e is not StateMemberException)
        {
            throw new StateMemberException(shape.Type, member, e);
        }
    }

    // An application that has asked Newtonsoft.Json for this has rows in which a missing member stands for its default.
    private void PopulateDefaults(Owner owner, List<StateMember> missing)
    {
        foreach (var member in missing.Where(member => member.IsWritable))
        {
            if ((member.DefaultHandling ?? _serializer.DefaultValueHandling).HasFlag(DefaultValueHandling.Populate))
            {
                var declared = member.DeclaredDefault is null ? null : JToken.FromObject(member.DeclaredDefault);
                owner.Assign(member, declared?.ToObject(member.Slot.Type) ?? member.Slot.Default);
            }
        }
    }

    /// <summary>Restores the private fields of which the state has only a view.</summary>
    private void ReadViews(Owner owner, List<StateMember> missing)
    {
        missing.RemoveAll(member => !member.IsHidden || !member.IsPlain);
        var views = owner.Shape.Views.Where(view => owner.Stored.ContainsKey(view.Name))
            .OrderByDescending(view => missing.Any(member => StateMember.AreAlike(member.Name, view.Name)));
        foreach (var view in views.ToList())
        {
            var held = _types.FindHeldValue(owner.Value, view);
            if (held is not null && _filled.Contains(held))
            {
                continue;
            }

            var isReplaced = held is null || _types.ShapeOf(held.GetType()) is ObjectShape { IsMadeFromMembers: true };
            if (isReplaced && FindSource(owner, view, held, missing) is { } source)
            {
                Recover(owner, view, source, missing);
            }
            else if (held is not null)
            {
                ReadMember(owner.Shape, view, owner.Stored[view.Name], owner.InitialValueOf(view) with { IsFixed = true });
            }
        }
    }

    // The field keeps the value only if the view then shows it.
    private void Recover(Owner owner, StateMember view, StateMember source, List<StateMember> missing)
    {
        var value = ReadMember(owner.Shape, view, owner.Stored[view.Name], initial: default);
        if (!source.Slot.Type.IsInstanceOfType(value) || Equals(value, view.Peek(owner.Value)))
        {
            return;
        }

        var before = source.Peek(owner.Value);
        owner.Assign(source, value);
        if (Equals(value, view.Peek(owner.Value)))
        {
            missing.Remove(source);
            return;
        }

        owner.Assign(source, before);
    }

    private void ReadExtensionData(Owner owner)
    {
        if (owner.Shape.ObjectContract is not { ExtensionDataSetter: { } add, ExtensionDataValueType: { } type })
        {
            return;
        }

        foreach (var (name, json) in owner.Stored.Where(entry => !entry.Value.IsAbsent && !owner.Shape.HasMemberNamed(entry.Key)))
        {
            add(owner.Value, name, ReadDelegated(json, new StateSlot(type)));
        }
    }

    private void Notify(IList<SerializationCallback> callbacks, object value)
    {
        foreach (var callback in callbacks)
        {
            callback(value, _serializer.Context);
        }
    }

    /// <summary>An object that is being read.</summary>
    /// <param name="Twin">A second object as the same constructor makes it.</param>
    private sealed record Owner(object Value, ObjectShape Shape, Dictionary<string, StoredJson> Stored, Lazy<object?> Twin)
    {
        public InitialValue InitialValueOf(StateMember member) =>
            new(member.Peek(Value), () => Twin.Value?.GetType() == Shape.Type ? member.Peek(Twin.Value) : null);

        // A setter may refuse the null that its member has had from the start, or clear the list that it is given.
        public void Assign(StateMember member, object? value)
        {
            try
            {
                if (!RuntimeHelpers.Equals(value, member.Peek(Value)))
                {
                    member.Set!(Value, value);
                }
            }
            catch (Exception e)
            {
                throw new StateMemberException(Shape.Type, member, e);
            }
        }
    }
}
