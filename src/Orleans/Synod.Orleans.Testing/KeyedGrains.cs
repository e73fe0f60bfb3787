using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Synod.Grains;

namespace Synod.Orleans.Testing;

/// <summary>A grain factory whose references send an API key. They share the connection of the test cluster's client.</summary>
/// <remarks>It is a proxy, so that it also has the methods that a later version of Orleans adds to <see cref="IGrainFactory"/>.</remarks>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives a class from it.")]
internal class KeyedGrains : DispatchProxy
{
    private static readonly ConditionalWeakTable<object, SynodKey> KeysOfReferences = [];

    private IGrainFactory _client = null!;
    private SynodKey _key = null!;

    /// <param name="client">A client that has the call filter <see cref="SendKeyAsync"/>.</param>
    public static IGrainFactory Of(IGrainFactory client, string secret)
    {
        var factory = Create<IGrainFactory, KeyedGrains>();
        var proxy = (KeyedGrains)factory;
        proxy._client = client;
        proxy._key = new SynodKey(secret);
        return factory;
    }

    /// <summary>The outgoing call filter that adds a reference's key to its calls.</summary>
    public static Task SendKeyAsync(IOutgoingGrainCallContext call) =>
        KeysOfReferences.TryGetValue(call.Grain, out var key) ? key.Invoke(call) : call.Invoke();

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        var result = targetMethod!.Invoke(_client, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
        if (result is GrainReference reference)
        {
            // Orleans creates a new reference each time. Add throws if that ever changes, since two keys would then share one.
            KeysOfReferences.Add(reference, _key);
        }

        return result;
    }
}
