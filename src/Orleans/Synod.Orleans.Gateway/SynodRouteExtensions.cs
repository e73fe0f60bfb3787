using Synod.Orleans;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Conventions for an application's own routes in a silo.</summary>
public static class SynodRouteExtensions
{
    /// <summary>
    /// Lets a route call grains as the application itself, so that <c>GrainCaller.Current</c> is null. Use it only for a route that checks
    /// its sender in another way, such as by the signature of a payment provider's callback.
    /// </summary>
    public static TBuilder CallGrainsAsApplication<TBuilder>(this TBuilder route)
        where TBuilder : IEndpointConventionBuilder =>
        route.WithMetadata(new RouteCallers.WithoutCaller());
}
