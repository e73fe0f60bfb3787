using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Synod.Grains;

namespace Synod.Orleans.Testing;

/// <summary>A grain factory whose references send an API key. They share the connection of the test cluster's client.</summary>
/// <remarks>It is a proxy, so that it also has the methods that a later version of Orleans adds to <see cref="IGrainFactory"/>.</remarks>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives a class from it.")]
internal class KeyedGrains : DispatchProxy
{
    private IGrainFactory _client = null!;
    private KeyedReferences _references = null!;

    /// <param name="client">A client that has the call filter <see cref="KeyedReferences.SendKeyAsync"/>.</param>
    public static IGrainFactory Of(IClusterClient client, string secret)
    {
        var factory = Create<IGrainFactory, KeyedGrains>();
        var proxy = (KeyedGrains)factory;
        proxy._client = client;
        proxy._references = new KeyedReferences(client.ServiceProvider, new SynodKey(secret));
        return factory;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        var result = targetMethod!.Invoke(_client, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
        return result is GrainReference reference ? _references.WithKey(reference) : result;
    }
}
