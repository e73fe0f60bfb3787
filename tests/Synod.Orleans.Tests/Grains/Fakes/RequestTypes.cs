using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;
using Synod.Ledger;

namespace Synod.Grains.Tests;

/// <summary>Finds the surrogates and serializable records that can occur in a call to a shard, at any depth.</summary>
internal static class RequestTypes
{
    // Orleans writes these as one value without fields.
    private static readonly Type[] Scalars =
        [typeof(string), typeof(Guid), typeof(TimeSpan), typeof(UInt128), typeof(byte[]), typeof(ReadOnlyMemory<byte>)];

    /// <exception cref="NotSupportedException"><see cref="RequestSchema"/> cannot check one of the types.</exception>
    public static Type[] FindAll()
    {
        using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var schema = new RequestSchema(services.GetRequiredService<IOptions<TypeManifestOptions>>().Value);
        var found = new HashSet<Type>();
        var calls = typeof(IShardCall).Assembly.GetTypes()
            .Where(type => type.IsAssignableTo(typeof(IShardCall)) && !type.IsAssignableTo(typeof(IOperationCall)));
        var commands = typeof(Command).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Command)));
        var arguments = new OperationCatalog().All.SelectMany(operation => operation.TypesByNumber.OfType<Type>());
        var waiting = new Stack<Type>(calls.Concat(commands).Concat(arguments));
        while (waiting.TryPop(out var type))
        {
            var isScalar = type.IsPrimitive || type.IsEnum || Scalars.Contains(type);
            if (!isScalar && !IsBaseOfRoots(type) && found.Add(type))
            {
                Array.ForEach(schema.FieldsOf(type), waiting.Push);
            }
        }

        return [.. found.Select(schema.SerializedFormOf).Where(type => type.IsDefined(typeof(GenerateSerializerAttribute), false))];
    }

    private static bool IsBaseOfRoots(Type type) => type == typeof(IShardCall) || (type.IsAbstract && type.IsAssignableTo(typeof(Command)));
}
