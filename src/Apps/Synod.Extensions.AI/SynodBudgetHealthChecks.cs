using Microsoft.Extensions.AI;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers the health check of a chat client's budget.</summary>
public static class SynodBudgetHealthChecks
{
    /// <summary>Adds a check that is degraded while a charge is delayed, and for ten minutes after one was given up.</summary>
    /// <param name="checks">The application's health checks.</param>
    /// <param name="name">The check's name.</param>
    /// <param name="serviceKey">The key of the singleton <see cref="IChatClient"/> that has the budget; null if it has no key.</param>
    public static IHealthChecksBuilder AddSynodBudget(
        this IHealthChecksBuilder checks, string name = "synod-budget", object? serviceKey = null)
    {
        ArgumentNullException.ThrowIfNull(checks);
        return checks.Add(new HealthCheckRegistration(
            name,
            services => SynodChatExtensions.BudgetOf(services.GetRequiredKeyedService<IChatClient>(serviceKey)).Monitor,
            failureStatus: null,
            tags: null));
    }
}
