using Orleans.Metadata;

namespace Synod.Grains;

/// <summary>Removes keys and passes from the request context in which the application's grains activate.</summary>
/// <remarks>
/// Orleans activates a grain with the context of its first call, before any call filter has run. The grain may log that context, and a
/// stream stores it. This class hooks into the grain's activator, since other hooks do not reach the activations of a stateless worker.
/// </remarks>
internal sealed class ActivationContext : IConfigureGrainTypeComponents
{
    public void Configure(GrainType grainType, GrainProperties properties, GrainTypeSharedContext shared)
    {
        if (!CallRules.IsOfSynod(grainType) && shared.GetComponent<IGrainActivator>() is { } activator)
        {
            shared.SetComponent<IGrainActivator>(new CleaningActivator(activator));
        }
    }

    /// <summary>Removes the credentials from the current request context, through its <paramref name="entries"/>.</summary>
    /// <remarks>
    /// <c>RequestContext.Remove</c> would change only a copy that ends with this step. So this changes the activation's own dictionary,
    /// which all steps share. The first call has another dictionary, and keeps its entries.
    /// </remarks>
    /// <exception cref="NotSupportedException">Orleans has not handed out that dictionary. The grain must not activate.</exception>
    internal static void RemoveCredentials(IEnumerable<KeyValuePair<string, object>> entries)
    {
        foreach (var name in (ReadOnlySpan<string>)[SynodKey.ContextName, DeliveryPass.ContextName])
        {
            (entries as IDictionary<string, object>)?.Remove(name);
            if (RequestContext.Get(name) is not null)
            {
                throw new NotSupportedException(
                    "With this version of Orleans, an activating grain would see its caller's credentials. "
                    + "Use the version that Synod's packages depend on.");
            }
        }
    }

    private static Task RemoveCredentialsAsync(CancellationToken cancellationToken)
    {
        RemoveCredentials(RequestContext.Entries);
        return Task.CompletedTask;
    }

    private sealed class CleaningActivator(IGrainActivator inner) : IGrainActivator
    {
        public object CreateInstance(IGrainContext context)
        {
            context.ObservableLifecycle.Subscribe(nameof(ActivationContext), GrainLifecycleStage.First, RemoveCredentialsAsync);
            return inner.CreateInstance(context);
        }

        public ValueTask DisposeInstance(IGrainContext context, object instance) => inner.DisposeInstance(context, instance);
    }
}
