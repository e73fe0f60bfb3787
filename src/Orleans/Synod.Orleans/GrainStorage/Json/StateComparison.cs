using System.Collections;
using System.Runtime.CompilerServices;
using Newtonsoft.Json.Serialization;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>Compares a state with the one that its JSON yields.</summary>
/// <remarks>
/// It trusts Synod's own types, and those for which the application has a converter or a serialization callback.
/// A callback may rebuild or normalize anything below its object, so none of that is compared.
/// </remarks>
internal sealed class StateComparison(StateTypes types, bool includesComparers)
{
    private const string AnotherValue = "would come back with another value. Give the field that holds it an [Id]";

    // These pairs are equal, or are being compared.
    private readonly Dictionary<object, object> _met = new(ReferenceEqualityComparer.Instance);

    /// <summary>Says where the first difference is, and what to do about it; null if there is none.</summary>
    public static string? FindDifference(StateTypes types, object? saved, object? back, Type type) =>
        new StateComparison(types, includesComparers: true).Compare(saved, back, new StateSlot(type));

    public static bool HaveSameItems(StateTypes types, object? one, object? other) =>
        new StateComparison(types, includesComparers: false).Compare(one, other, new StateSlot(typeof(object))) is null;

    private static string? Below(string step, string? difference) => difference is null ? null : step + difference;

    // A collection without a comparer may get that of the member's initial value.
    private static bool IsComparerKept(object? saved, object? back) =>
        saved is null || saved.Equals(back) || (saved.GetType() == back?.GetType() && saved is not StringComparer);

    private string? Compare(object? saved, object? back, StateSlot slot)
    {
        if (RuntimeHelpers.Equals(saved, back))
        {
            return null;
        }

        if (saved is null || back is null)
        {
            return " " + AnotherValue;
        }

        if ((slot.Converter ?? types.ShapeOf(slot.Type).Converter) is { CanWrite: true } || _met.GetValueOrDefault(saved) == back)
        {
            return null;
        }

        var shape = types.ShapeOf(saved.GetType());
        if (shape is not CollectionShape and not ObjectShape { Type.IsValueType: false })
        {
            return CompareContent(saved, back, slot, shape);
        }

        _met[saved] = back;
        var difference = CompareContent(saved, back, slot, shape);
        if (difference is not null)
        {
            _met.Remove(saved);
        }

        return difference;
    }

    private string? CompareContent(object saved, object back, StateSlot slot, StateShape shape)
    {
        var backShape = types.ShapeOf(back.GetType());
        var mayChangeClass = shape is CollectionShape { Promised: [] } && backShape is CollectionShape
            && (shape is IDictionaryShape) == (backShape is IDictionaryShape);
        if (shape != backShape && !mayChangeClass)
        {
            return $" is a {shape.Type}, and would come back as a {backShape.Type}. Declare the member with its own type";
        }

        return shape switch
        {
            _ when StateContracts.IsModel(shape.Type) => null,
            { Converter.CanWrite: true } or { Contract: JsonLinqContract } => null,
            { Contract.OnDeserializedCallbacks.Count: > 0 } or { Contract.OnSerializedCallbacks.Count: > 0 } => null,
            _ when saved is byte[] bytes && back is byte[] read && bytes.AsSpan().SequenceEqual(read) => null,
            { Contract: JsonPrimitiveContract or JsonStringContract } => AreSameText(saved, back) ? null : " " + AnotherValue,
            ObjectShape members => CompareObjects(saved, back, members),
            _ => ComparePromised(saved, back, shape) ?? CompareCollections(saved, back, slot, shape, backShape),
        };
    }

    // The application's settings may round dates, and UTF-8 has no half of a surrogate pair.
    private bool AreSameText(object saved, object back) => saved.Equals(back)
        || StateWriter.Write(types, saved, saved.GetType()).ToString() == StateWriter.Write(types, back, back.GetType()).ToString();

    private string? CompareMembers(object saved, object back, IEnumerable<StateMember> members) => members
        .Where(member => member.IsWrittenFor(saved))
        .Select(member => Below("." + member.Name, Compare(member.Peek(saved), member.Peek(back), member.Slot)))
        .FirstOrDefault(difference => difference is not null);

    private string? ComparePromised(object saved, object back, StateShape shape) =>
        shape.Promised.FirstOrDefault(member => CompareMembers(saved, back, [member]) is not null) is { } lost
            ? $".{lost.Name} would be lost, since a {shape.Type.Name} is not stored as its members. Move it to a plain class"
            : null;

    private string? CompareObjects(object saved, object back, ObjectShape shape) =>
        CompareMembers(saved, back, shape.Members)
        ?? CompareMembers(saved, back, shape.Views.Where(view => types.FindHeldValue(saved, view) is not null))
        ?? (shape.HasOrleansSerializer ? null : ComparePrivateFields(saved, back, shape));

    // A type without ids does not say which of its fields are state. One that is lost matters if it shows, or if nothing is stored.
    private string? ComparePrivateFields(object saved, object back, ObjectShape shape)
    {
        var views = shape.Views.Where(view => types.ShapeOf(view.Slot.Type) is not ObjectShape).ToList();
        if ((views.Count == 0 && shape.Members.Count > 0)
            || shape.Fields.All(field => Compare(field.GetValue(saved), field.GetValue(back), new StateSlot(field.FieldType)) is null))
        {
            return null;
        }

        return views.Count == 0 || CompareMembers(saved, back, views) is not null
            ? $" would lose private fields of {shape.Type}. Give them an [Id], give the type a JsonConverter, or use another type"
            : null;
    }

    private string? CompareCollections(object saved, object back, StateSlot slot, StateShape shape, StateShape backShape)
    {
        if (shape is not CollectionShape collection)
        {
            return saved is IEnumerable untyped ? CompareLists(untyped, (IEnumerable)back, new StateSlot(typeof(object))) : null;
        }

        if (includesComparers && !IsComparerKept(collection.ComparerOf(saved), ((CollectionShape)backShape).ComparerOf(back)))
        {
            return " would come back with another comparer. Give the member an initial value with the comparer that it is to have";
        }

        var items = collection.ItemSlotIn(slot);
        return shape is IDictionaryShape dictionary
            ? CompareDictionaries([.. dictionary.EntriesOf(saved)], ((IDictionaryShape)backShape).EntriesOf(back).ToDictionary(), items)
            : CompareLists((IEnumerable)saved, (IEnumerable)back, items, collection.IsUnordered);
    }

    private string? CompareDictionaries(List<(object Key, object? Value)> saved, Dictionary<object, object?> back, StateSlot slot)
    {
        if (saved.Count != back.Count || !saved.TrueForAll(entry => back.ContainsKey(entry.Key)))
        {
            return " would come back with other keys. Use strings, numbers or ids as keys, or give their type a TypeConverter";
        }

        return saved.Select(entry => Below("[]", Compare(entry.Value, back[entry.Key], slot))).FirstOrDefault(found => found is not null);
    }

    private string? CompareLists(IEnumerable savedItems, IEnumerable backItems, StateSlot slot, bool isUnordered = false)
    {
        List<object?> saved = [.. savedItems.Cast<object?>()];
        List<object?> back = [.. backItems.Cast<object?>()];
        if (saved.Count != back.Count)
        {
            return $" has {saved.Count} items, and would come back with {back.Count}. Keep them in a List";
        }

        var equals = new Lazy<ILookup<object?, object?>>(() => back.ToLookup(item => item), LazyThreadSafetyMode.None);
        foreach (var (index, item) in saved.Index())
        {
            if (Compare(item, back[index], slot) is { } difference
                && !(isUnordered && equals.Value[item].Concat(back).Any(other => Compare(item, other, slot) is null)))
            {
                return $"[{index}]{difference}";
            }
        }

        return null;
    }
}
