using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Synod.Orleans;

/// <summary>A type that is stored as its items.</summary>
internal abstract class CollectionShape(JsonContainerContract contract, JsonConverter? converter) : StateShape(contract, converter)
{
    private readonly PropertyInfo? _comparer =
        contract.UnderlyingType.GetProperties().FirstOrDefault(property => property.Name is "Comparer" or "KeyComparer");

    /// <summary>The type of the items, or of a dictionary's values.</summary>
    public abstract Type ItemType { get; }

    /// <summary>True if a value is made empty and then filled.</summary>
    public abstract bool IsMutable { get; }

    public abstract bool CanCreate { get; }

    /// <summary>The class to create in a place of this type, if the state names none that can be created.</summary>
    public abstract Type Substitute { get; }

    public abstract bool IsUnordered { get; }

    protected abstract IEnumerable<object> DefaultComparers { get; }

    public StateSlot ItemSlotIn(StateSlot slot) => new(
        ItemType,
        slot.ItemConverter ?? ((JsonContainerContract)Contract).ItemConverter,
        HasTypeNames: slot.HasTypeNames || StateSlot.AsksForTypeNames((JsonContainerContract)Contract));

    /// <summary>The comparer of a set or a dictionary; null if it has none, or one that acts as the default does.</summary>
    public object? ComparerOf(object collection)
    {
        var comparer = _comparer?.GetValue(collection);
        var isOrdinal = _comparer?.PropertyType == typeof(IEqualityComparer<string>) && StringComparer.Ordinal.Equals(comparer);
        return isOrdinal || DefaultComparers.Contains(comparer) ? null : comparer;
    }

    /// <summary>Replaces the items.</summary>
    public abstract void Fill(object collection, IEnumerable<object?> items);

    /// <summary>Creates a collection through a constructor or a factory method that takes the items; null if there is none.</summary>
    /// <param name="comparer">A comparer that the method must take too; null for the default.</param>
    public abstract object? CreateFrom(IEnumerable<object?> items, object? comparer);
}

internal class CollectionShape<T>(JsonContainerContract contract, JsonConverter? converter) : CollectionShape(contract, converter)
{
    private bool? _isMutable;

    public override Type ItemType => typeof(T);

    public override bool IsMutable => _isMutable ??= !Type.IsAbstract && !Type.IsValueType
        && Type.GetConstructor(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic, []) is { } empty
        && CanFill(empty.Invoke(null));

    public override bool CanCreate => Type.IsArray || IsMutable || FactoryFor(comparer: null) is not null;

    public override Type Substitute => CanCreate ? Type : Sources.FirstOrDefault(Type.IsAssignableFrom) ?? Contract.CreatedType;

    public override bool IsUnordered =>
        Type.IsAssignableTo(typeof(IReadOnlySet<T>)) || Type.IsAssignableTo(typeof(ISet<T>)) || Type == typeof(ConcurrentBag<T>);

    protected override IEnumerable<object> DefaultComparers => [EqualityComparer<T>.Default, Comparer<T>.Default];

    /// <summary>The classes in which a factory can get the items.</summary>
    protected virtual Type[] Sources => [typeof(List<T>), typeof(T[]), typeof(HashSet<T>)];

    // A stack lists its newest item first.
    private bool IsStack =>
        Type.IsAssignableTo(typeof(Stack<T>)) || Type.IsAssignableTo(typeof(ConcurrentStack<T>)) || Type == typeof(ImmutableStack<T>);

    private MethodBase[] Factories => field ??= [.. FindConstructors(), .. FindStaticFactories()];

    public override bool CanFill(object value) => Converter is null && value is ICollection<T> { IsReadOnly: false };

    public override void Fill(object collection, IEnumerable<object?> items)
    {
        var target = (ICollection<T>)collection;
        target.Clear();
        foreach (var item in items)
        {
            target.Add((T)item!);
        }
    }

    public override object? CreateFrom(IEnumerable<object?> items, object? comparer)
    {
        if (Type.IsArray)
        {
            return items.Cast<T>().ToArray();
        }

        if (FactoryFor(comparer) is not { } factory)
        {
            return null;
        }

        T[] ordered = [.. IsStack ? items.Cast<T>().Reverse() : items.Cast<T>()];
        var arguments = Array.ConvertAll(factory.GetParameters(), parameter => SourceFor(parameter) switch
        {
            null => comparer,
            { IsArray: true } => ordered,
            var source => Activator.CreateInstance(source, (object)ordered),
        });
        return factory is ConstructorInfo constructor ? constructor.Invoke(arguments) : factory.Invoke(null, arguments);
    }

    private Type? SourceFor(ParameterInfo parameter) =>
        parameter.ParameterType.IsAssignableTo(typeof(IEnumerable<T>))
            ? Sources.FirstOrDefault(parameter.ParameterType.IsAssignableFrom)
            : null;

    private MethodBase? FactoryFor(object? comparer) => Factories.FirstOrDefault(factory =>
    {
        var parameters = factory.GetParameters();
        var others = Array.FindAll(parameters, parameter => SourceFor(parameter) is null);
        return parameters.Length == others.Length + 1 && (comparer is null
            ? others.All(other => other is { HasDefaultValue: true, DefaultValue: null })
            : others is [var only] && only.ParameterType.IsInstanceOfType(comparer));
    });

    private IEnumerable<MethodBase> FindConstructors() =>
        from constructor in Type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
        where !Type.IsAbstract && (constructor.IsPublic || constructor.IsDefined(typeof(JsonConstructorAttribute)))
        select constructor;

    // Such as ImmutableList.CreateRange<T>, FrozenSet.ToFrozenSet<T>, and ListModule.OfSeq<T> for an FSharpList<T>.
    private IEnumerable<MethodBase> FindStaticFactories()
    {
        const string FSharp = "FSharp";
        var name = Type.Name.Split('`')[0];
        var companionName = name.StartsWith(FSharp, StringComparison.Ordinal) ? $"{name[FSharp.Length..]}Module" : name;
        var companion = Type.IsGenericType ? Type.Assembly.GetType($"{Type.Namespace}.{companionName}") : null;
        return from method in companion?.GetMethods(BindingFlags.Public | BindingFlags.Static) ?? []
               where method.Name == nameof(ImmutableList.CreateRange) || method.Name == "OfSeq" || method.Name == "To" + companion!.Name
               where method.GetGenericArguments().Length == Type.GenericTypeArguments.Length
               select method.MakeGenericMethod(Type.GenericTypeArguments);
    }
}
