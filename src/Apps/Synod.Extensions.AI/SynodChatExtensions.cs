using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Client;
using Synod.Extensions.AI;

namespace Microsoft.Extensions.AI;

/// <summary>Bills the calls of an <see cref="IChatClient"/> to a Synod ledger.</summary>
public static class SynodChatExtensions
{
    /// <summary>
    /// Reserves money before each call of the model, and charges the reported usage afterwards. Add it after all other middleware, and
    /// make each call through <see cref="PaidBy"/>. It uses the application's <see cref="ISynodClient"/>.
    /// </summary>
    /// <remarks>A call that the payer cannot afford throws <see cref="SynodProblemException"/>, and does not reach the model.</remarks>
    /// <param name="builder">The pipeline. Its services also supply the log and the <see cref="TimeProvider"/>.</param>
    /// <param name="budget">The prices and options.</param>
    public static ChatClientBuilder UseSynodBudget(this ChatClientBuilder builder, ChatBudget budget) =>
        builder.UseSynodBudget(budget, services => services.GetService<ISynodClient>() ?? throw new InvalidOperationException(
            "The pipeline's services have no ISynodClient. Register one and call Build(services), or pass one to UseSynodBudget."));

    /// <summary>Adds a budget, as the overload without a client does, that uses the given client.</summary>
    /// <param name="builder">The pipeline. Its services also supply the log and the <see cref="TimeProvider"/>.</param>
    /// <param name="budget">The prices and options.</param>
    /// <param name="client">The client of the payers' ledgers.</param>
    public static ChatClientBuilder UseSynodBudget(this ChatClientBuilder builder, ChatBudget budget, ISynodClient client)
    {
        ArgumentNullException.ThrowIfNull(client);
        return builder.UseSynodBudget(budget, _ => client);
    }

    /// <summary>Adds a budget, as the overload without a client does, that uses a client of your choice, such as a keyed one.</summary>
    /// <param name="builder">The pipeline. Its services also supply the log and the <see cref="TimeProvider"/>.</param>
    /// <param name="budget">The prices and options.</param>
    /// <param name="getClient">Gets the client of the payers' ledgers, once for each pipeline that is built.</param>
    public static ChatClientBuilder UseSynodBudget(
        this ChatClientBuilder builder, ChatBudget budget, Func<IServiceProvider, ISynodClient> getClient)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(budget);
        ArgumentNullException.ThrowIfNull(getClient);
        return builder.Use((inner, services) =>
        {
            RequireSingleCalls(inner);
            var clock = services.GetService<TimeProvider>() ?? TimeProvider.System;
            var logs = services.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance;
            var stopped = services.GetService<IHostApplicationLifetime>()?.ApplicationStopped ?? CancellationToken.None;
            var monitor = new BudgetMonitor(logs.CreateLogger(BudgetMonitor.Name), clock, stopped);
            return new BudgetChatClient(inner, new BudgetServices(budget, getClient(services), clock, monitor));
        });
    }

    /// <summary>Returns a client whose calls are all billed to one payer. It is cheap to create, and needs no disposal.</summary>
    /// <param name="chat">A pipeline that has a budget.</param>
    /// <param name="payer">The accounts that pay.</param>
    /// <param name="onCharge">
    /// Gets the charge for each call of the model, before that call returns or throws. A loop of tools has several charges, and a call
    /// that costs nothing has none.
    /// </param>
    /// <exception cref="InvalidOperationException">The pipeline has no budget, or already has a payer.</exception>
    public static IChatClient PaidBy(this IChatClient chat, ChatPayer payer, Action<ChatCharge>? onCharge = null)
    {
        ArgumentNullException.ThrowIfNull(chat);
        ArgumentNullException.ThrowIfNull(payer);
        _ = BudgetOf(chat);
        if (chat.GetService<PaidChatClient>() is not null)
        {
            throw new InvalidOperationException("This chat client already has a payer. Call PaidBy on the client without one.");
        }

        return new PaidChatClient(chat, new ChatBill(payer, onCharge));
    }

    internal static BudgetChatClient BudgetOf(IChatClient chat) =>
        chat.GetService<BudgetChatClient>() ?? throw new InvalidOperationException(
            "This chat client has no budget, so its calls would be free. Add UseSynodBudget to its builder. "
            + "Your own middleware must pass GetService on, as DelegatingChatClient does.");

    private static void RequireSingleCalls(IChatClient inner)
    {
        if (inner.GetService<FunctionInvokingChatClient>() is not null)
        {
            throw new InvalidOperationException(
                "UseSynodBudget comes before UseFunctionInvocation, so it would reserve for only one call of a loop of tools. "
                + "Write UseFunctionInvocation().UseSynodBudget(budget) instead.");
        }

        if (inner.GetService<BudgetChatClient>() is not null)
        {
            throw new InvalidOperationException("This chat client already has a budget. Call UseSynodBudget only once.");
        }
    }
}
