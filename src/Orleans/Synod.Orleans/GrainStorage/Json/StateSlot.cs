using System.Runtime.CompilerServices;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Synod.Orleans;

/// <summary>A place for a value in grain state: a member, a constructor's parameter, an item, or the state itself.</summary>
/// <param name="Type">The declared type.</param>
/// <param name="Converter">The converter that an attribute gives this place.</param>
/// <param name="ItemConverter">The converter that an attribute gives the items of a collection in this place.</param>
/// <param name="HasTypeNames">True if an attribute asks for a <c>$type</c> in this place or in its items.</param>
internal readonly record struct StateSlot(
    Type Type, JsonConverter? Converter = null, JsonConverter? ItemConverter = null, bool HasTypeNames = false)
{
    public bool AllowsNull => !Type.IsValueType || Nullable.GetUnderlyingType(Type) is not null;

    public object? Default => AllowsNull ? null : RuntimeHelpers.GetUninitializedObject(Type);

    public static bool AsksForTypeNames(JsonContainerContract owner, JsonProperty? property = null) =>
        (property?.ItemTypeNameHandling ?? property?.TypeNameHandling ?? owner.ItemTypeNameHandling) is not (null or TypeNameHandling.None);

    /// <summary>False if the application has turned <c>$type</c> off for this place.</summary>
    public bool AllowsTypeName(JsonSerializer serializer) => HasTypeNames || serializer.TypeNameHandling != TypeNameHandling.None;

    /// <summary>Compares bits, so that <c>0.00m</c> keeps its scale.</summary>
    public bool IsDefault(object? value) => RuntimeHelpers.Equals(value, Default);
}
