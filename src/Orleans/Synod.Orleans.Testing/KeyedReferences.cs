using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Orleans.CodeGeneration;
using Orleans.Serialization.Cloning;
using Orleans.Serialization.Invocation;
using Orleans.Serialization.Serializers;
using Synod.Grains;

namespace Synod.Orleans.Testing;

/// <summary>Makes grain references that send one API key, and keep it when they are cast.</summary>
/// <remarks>
/// Orleans calls a method that streams through a cast of the reference. A cast makes a new reference, and only the runtime of the old one
/// sees that. So this class is that runtime, and passes the calls on to the client's.
/// </remarks>
/// <param name="client">The services of a client that has the call filter <see cref="SendKeyAsync"/>.</param>
internal sealed class KeyedReferences(IServiceProvider client, SynodKey key) : IGrainReferenceRuntime
{
    private const BindingFlags AnyConstructor = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly ConditionalWeakTable<object, SynodKey> KeysOfReferences = [];

    private readonly IGrainReferenceRuntime _runtime = client.GetRequiredService<IGrainReferenceRuntime>();

    /// <summary>The outgoing call filter that adds a reference's key to its calls.</summary>
    public static Task SendKeyAsync(IOutgoingGrainCallContext call) =>
        KeysOfReferences.TryGetValue(call.Grain, out var found) ? found.Invoke(call) : call.Invoke();

    /// <summary>Returns a reference to the same grain that sends the key.</summary>
    public object WithKey(GrainReference reference)
    {
        var shared = new GrainReferenceShared(
            reference.GrainId.Type, reference.InterfaceType, reference.InterfaceVersion, this, InvokeMethodOptions.None,
            client.GetRequiredService<CodecProvider>(), client.GetRequiredService<CopyContextPool>(), client);

        // Each generated proxy repeats the protected constructor of GrainReference.
        var keyed = Activator.CreateInstance(reference.GetType(), AnyConstructor, binder: null, [shared, reference.GrainId.Key], null)!;
        KeysOfReferences.Add(keyed, key);
        return keyed;
    }

    public object Cast(IAddressable grain, Type interfaceType) => WithKey((GrainReference)_runtime.Cast(grain, interfaceType));

    public ValueTask<T?> InvokeMethodAsync<T>(GrainReference reference, IInvokable request, InvokeMethodOptions options) =>
        _runtime.InvokeMethodAsync<T>(reference, request, options);

    public ValueTask InvokeMethodAsync(GrainReference reference, IInvokable request, InvokeMethodOptions options) =>
        _runtime.InvokeMethodAsync(reference, request, options);

    public void InvokeMethod(GrainReference reference, IInvokable request, InvokeMethodOptions options) =>
        _runtime.InvokeMethod(reference, request, options);
}
