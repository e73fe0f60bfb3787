using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;
using Synod.Ledger;

namespace Synod.Grains.Tests;

/// <summary>Finds the surrogates and serializable records that can occur in a request, at any depth.</summary>
internal static class RequestTypes
{
    // Orleans writes these as one value without fields.
    private static readonly Type[] Scalars =
        [typeof(string), typeof(Guid), typeof(TimeSpan), typeof(DateOnly), typeof(UInt128), typeof(byte[]), typeof(ReadOnlyMemory<byte>)];

    private static readonly Type[] Commands =
        [.. typeof(Command).Assembly.GetExportedTypes().Where(type => type.IsSubclassOf(typeof(Command)))];

    /// <exception cref="NotSupportedException"><see cref="RequestSchema"/> cannot check one of the types.</exception>
    public static Type[] OfShards()
    {
        var calls = typeof(IShardCall).Assembly.GetTypes()
            .Where(type => type.IsAssignableTo(typeof(IShardCall)) && !type.IsAssignableTo(typeof(IOperationCall)));
        var arguments = new OperationCatalog().All.SelectMany(operation => operation.TypesByNumber.OfType<Type>());
        return FindWithin(calls.Concat(Commands).Concat(arguments));
    }

    public static Type[] OfLedgerGrain()
    {
        var arguments = typeof(ILedgerGrain).GetMethods().SelectMany(method => method.GetParameters())
            .Select(parameter => parameter.ParameterType)
            .Where(type => type != typeof(CancellationToken))
            .SelectMany(type => type.IsGenericType ? type.GenericTypeArguments : [type]);

        // The grain refuses the steps of a cross-shard transaction.
        return FindWithin(arguments.Concat(Commands.Where(type => !type.IsAssignableTo(typeof(CrossShardCommand)))));
    }

    private static Type[] FindWithin(IEnumerable<Type> roots)
    {
        using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var schema = new RequestSchema(services.GetRequiredService<IOptions<TypeManifestOptions>>().Value);
        var found = new HashSet<Type>();
        var waiting = new Stack<Type>(roots);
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
