using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Orleans.Concurrency;
using Synod.Client;
using Synod.Grains;
using Synod.Grains.Tests;
using Synod.Runtime;

namespace Synod.Orleans.Tests;

/// <summary>A route or a grain's method.</summary>
/// <param name="Name">Its name in ways-in.txt.</param>
/// <param name="AdmitsAsync">Calls it with a secret or without, and returns false if access control refuses the call.</param>
internal sealed record WayIn(string Name, Func<string?, Task<bool>> AdmitsAsync);

/// <summary>Finds the ways into the ledger "bank" by reflection.</summary>
internal static partial class WaysIn
{
    /// <summary>The grain interfaces of Synod, and those of the application and of Orleans that the tests' silos have.</summary>
    public static IEnumerable<Type> GrainInterfaces =>
        new[] { typeof(ILedgerGrain), typeof(SynodGrains), typeof(SiloRoutes) }
            .SelectMany(type => type.Assembly.GetTypes())
            .Where(type => type.IsInterface && type.IsAssignableTo(typeof(IAddressable)))
            .Concat([typeof(IClerk), typeof(INumberedClerk)]);

    /// <param name="endpoints">All endpoints of a gateway.</param>
    /// <param name="http">Sends requests to that gateway.</param>
    public static IEnumerable<WayIn> OfRoutes(IEnumerable<Endpoint> endpoints, HttpClient http) =>
        OfRoutes(endpoints, HttpTransport.Of(http, options: null), http.BaseAddress!);

    /// <summary>The same through any transport of the client.</summary>
    public static IEnumerable<WayIn> OfRoutes(IEnumerable<Endpoint> endpoints, IApiTransport transport, Uri server) =>
        from route in endpoints.OfType<RouteEndpoint>()
        from method in route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["GET"]
        where method != HttpMethods.Head
        let pattern = "/" + route.RoutePattern.RawText!.TrimStart('/')
        select new WayIn($"{method} {pattern}", secret => AdmitsAsync(transport, server, method, pattern, secret));

    /// <param name="contract">A grain interface.</param>
    /// <param name="grain">A client app's reference to a grain that has it.</param>
    /// <remarks>A one-way method returns no refusal, so it needs a test of its own, as in <see cref="LinkAccessTests"/>.</remarks>
    public static IEnumerable<WayIn> OfGrain(Type contract, IAddressable grain) =>
        from method in contract.GetMethods()
        where !method.IsStatic && !method.IsDefined(typeof(OneWayAttribute))
        select new WayIn($"{contract.Name}.{NameOf(method)}", secret => AdmitsAsync(grain, method, secret));

    // Overloads have aliases of their own.
    private static string NameOf(MethodInfo method) => method.GetCustomAttribute<AliasAttribute>()?.Alias ?? method.Name;

    private static async Task<bool> AdmitsAsync(IApiTransport transport, Uri server, string method, string pattern, string? secret)
    {
        var path = Parameter().Replace(pattern, parameter => parameter.Value == "{ledger}" ? "bank" : "1");
        var isWrite = method != HttpMethods.Get;
        var request = new ApiRequest(HttpMethod.Parse(method), path[1..], isWrite ? "{}"u8.ToArray() : null, "application/json", isWrite);
        var response = await transport.SendAsync(server, request, secret, TimeSpan.FromHours(1), default);

        // A store that has lost its keys cannot check any.
        var isClosed = response.Status == 503 && Encoding.UTF8.GetString(response.Body).Contains(":starting", StringComparison.Ordinal);
        return response.Status is not (401 or 403) && !isClosed;
    }

    private static async Task<bool> AdmitsAsync(IAddressable grain, MethodInfo method, string? secret)
    {
        RequestContext.Clear();
        if (secret is not null)
        {
            RequestContext.Set(SynodKey.ContextName, secret);
        }

        var closed = method.IsGenericMethod ? method.MakeGenericMethod(typeof(int)) : method;
        var arguments = closed.GetParameters().Select(parameter => ArgumentOf(parameter.ParameterType)).ToArray();
        var failure = await Record.ExceptionAsync(() => (Task)closed.Invoke(grain, arguments)!);
        return failure is not (UnauthorizedAccessException or UnavailableException { Reason: UnavailableReason.Starting });
    }

    // An admitted call may fail on these arguments.
    private static object? ArgumentOf(Type type)
    {
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>))
        {
            return Array.CreateInstance(type.GenericTypeArguments[0], 0);
        }

        if (type == typeof(string) || (type.IsValueType && Samples.IsHandMade(type)))
        {
            return Samples.Least(type);
        }

        return type.IsValueType ? Activator.CreateInstance(type) : null;
    }

    [GeneratedRegex(@"\{[^}]+\}")]
    private static partial Regex Parameter();
}
