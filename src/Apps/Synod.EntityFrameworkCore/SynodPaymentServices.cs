using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Synod.EntityFrameworkCore;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Lets a <see cref="DbContext"/> pay in a ledger.</summary>
public static class SynodPaymentServices
{
    /// <summary>
    /// Lets a context pay inside <c>SaveChangesAsync</c>. Call it after the context is added, and call
    /// <see cref="SynodDbContextExtensions.AddSynodPayments"/> in the context's <c>OnModelCreating</c>.
    /// </summary>
    /// <remarks>
    /// It adds <see cref="SynodPayments{TContext}"/>, a hosted service that finishes the work of a process that has died, and the health
    /// check <c>synod-payments:CONTEXT</c>.
    /// </remarks>
    /// <typeparam name="TContext">The context. The services must supply it or its factory, also outside a request.</typeparam>
    /// <param name="services">The application's services.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <exception cref="ArgumentOutOfRangeException">The retention is shorter than a day, or longer than ten years.</exception>
    /// <exception cref="InvalidOperationException">It was called for this context before.</exception>
    public static IServiceCollection AddSynodPayments<TContext>(this IServiceCollection services, SynodPaymentOptions? options = null)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(services);
        options ??= new SynodPaymentOptions();
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Retention, TimeSpan.FromDays(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.Retention, TimeSpan.FromDays(3_660));
        var context = typeof(TContext);
        if (services.Any(service => service.ServiceType == typeof(SynodPayments<TContext>)))
        {
            throw new InvalidOperationException($"{context.Name} can pay already. Call AddSynodPayments only once for each context.");
        }

        services.AddLogging().AddMetrics();
        services.AddSingleton(provider => new SynodPayments<TContext>(new PaymentRuntime(provider, context, options)));
        services.ConfigureDbContext<TContext>((provider, builder) => builder.AddInterceptors(PaymentsOf(provider).Interceptor));

        // For an application that has only a factory. The scope disposes of the context.
        services.AddKeyedScoped<DbContext>(
            context, (provider, _) => provider.GetRequiredService<IDbContextFactory<TContext>>().CreateDbContext());
        services.AddHealthChecks().Add(new HealthCheckRegistration(
            $"synod-payments:{context.Name}", provider => PaymentsOf(provider).Health, failureStatus: null, options.HealthTags));

        // Not AddHostedService, which keeps one service of a type.
        return services.AddSingleton<IHostedService>(provider => PaymentsOf(provider).CreateService());

        static SynodPayments<TContext> PaymentsOf(IServiceProvider provider) => provider.GetRequiredService<SynodPayments<TContext>>();
    }
}
