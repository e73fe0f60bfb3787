using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Storage;

namespace Synod.Orleans;

/// <summary>
/// Stores grain state so that it comes back as it was saved, or refuses it. The form is that of Orleans' JSON serializer, and each reads
/// the other's rows (docs/reference/formats.md, "Grain state").
/// </summary>
/// <remarks>
/// Orleans' serializer omits zeros and nulls, adds stored items to initial ones, and skips private members. Settings of Newtonsoft.Json
/// cannot change all of that, so objects and collections have a writer and a reader here. The application's settings, attributes and
/// converters still apply.
/// </remarks>
internal sealed class StateSerializer(IOptions<OrleansJsonSerializerOptions> options) : IGrainStorageSerializer
{
    private readonly StateTypes _types = new(options.Value.JsonSerializerSettings);

    /// <summary>The serializer that the application has registered, or else this one in the place of Orleans' default.</summary>
    /// <param name="registered">The silo's registrations. An instance cannot tell whether it has the application's own settings.</param>
    public static IGrainStorageSerializer Choose(IServiceCollection registered, IServiceProvider silo)
    {
        var last = registered.Last(service => service.ServiceType == typeof(IGrainStorageSerializer) && !service.IsKeyedService);
        return last.ImplementationType == typeof(JsonGrainStorageSerializer)
            ? new StateSerializer(silo.GetRequiredService<IOptions<OrleansJsonSerializerOptions>>())
            : silo.GetRequiredService<IGrainStorageSerializer>();
    }

    /// <exception cref="OrleansException">The state would not come back as it is.</exception>
    public BinaryData Serialize<T>(T? input)
    {
        string problem;
        try
        {
            var data = StateWriter.Write(_types, input, typeof(T));
            var back = StateReader.Read(_types, data, typeof(T));
            if (StateComparison.FindDifference(_types, input, back, typeof(T)) is not { } difference)
            {
                return data;
            }

            problem = $"State{difference}.";
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            problem = StateMemberException.Describe(e);
        }

        // The failure reaches the grain's caller, which may lack the types of Newtonsoft.Json.
        throw new OrleansException(
            $"A grain state of the type {typeof(T)} cannot be saved. {problem} Mark a member that need not be saved with [JsonIgnore] "
            + "of Newtonsoft.Json.");
    }

    /// <exception cref="OrleansException">The row does not fit the type.</exception>
    public T? Deserialize<T>(BinaryData input)
    {
        try
        {
            return (T?)StateReader.Read(_types, input, typeof(T));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new OrleansException($"A grain state of the type {typeof(T)} cannot be read. {StateMemberException.Describe(e)}");
        }
    }
}
