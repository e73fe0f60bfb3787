using Synod.Engine.Ports;

namespace Synod.Engine.Ledgers;

/// <summary>
/// A running group of payments from different callers (see <see cref="PaymentBatcher"/>), whose transaction ids are already reserved
/// (claimed). Each caller gets its response as soon as its own payment has ended.
/// </summary>
/// <param name="payments">The payments, by their numbers in the batch.</param>
/// <param name="claim">The claim of their ids.</param>
/// <param name="submitOptions">
/// The conditions that are sent to the shards with the payments, such as the fencing number under which their ids were reserved.
/// </param>
/// <param name="background">Counts the group's work, which goes on after a caller is answered.</param>
internal sealed class PaymentGroup(WaitingPayment[] payments, SharedClaim claim, SubmitOptions submitOptions, WorkCount background)
{
    /// <summary>
    /// The conditions that are sent to the shards with the payments, such as the fencing number under which their ids were reserved.
    /// </summary>
    public SubmitOptions SubmitOptions => submitOptions;

    /// <summary>
    /// Returns the <see cref="SubmitOptions"/> for a call that decides these payments, with a callback that ends each payment as soon as
    /// its result is final. A finished payment then does not wait while the call finds out what became of a lost message.
    /// </summary>
    public SubmitOptions SubmitOptionsFor(int[] numbers) => submitOptions with { OnFinal = (index, result) => End(numbers[index], result) };

    /// <inheritdoc cref="SharedClaim.HasEnded"/>
    public bool HasEnded(int number) => claim.HasEnded(number);

    /// <summary>Records a payment's result and responds to its caller, unless the payment already has a result.</summary>
    public void End(int number, CommandResult result) => _ = EndAsync(number, result);

    /// <summary>Runs a step of some payments. An exception ends these payments and no others, so the task never fails.</summary>
    public async Task RunAsync(int[] numbers, Func<Task> step)
    {
        background.Begin();
        try
        {
            await step();
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // Only queries throw these exceptions. So no shard is deciding the payments, and they were not executed.
            Array.ForEach(numbers, number => End(number, ServiceAnswer.NotExecuted(e)));
        }
        catch (Exception e)
        {
            // The callers get the exception, and the payments' ids stay reserved.
            var unknown = new CommandResult.Failed(new OutcomeUnknownException(e.Message, e));
            foreach (var number in numbers.Where(number => claim.TryEnd(number, unknown) is not null))
            {
                payments[number].Result.TrySetException(e);
            }
        }
        finally
        {
            background.End();
        }
    }

    // True for a failure after which the payment must be resent individually, because CommandSender resends only whole calls. A shard may
    // execute part of a call, and reject the rest because it is shutting down, or because the deadline has passed or the reservation of the
    // ids is void (their term has ended).
    private static bool MustRunAlone(CommandResult result) => result is CommandResult.Failed
    {
        Why: UnavailableException { Reason: UnavailableReason.TermOver or UnavailableReason.Draining or UnavailableReason.TooLate },
    };

    private async Task EndAsync(int number, CommandResult result)
    {
        try
        {
            if (claim.TryEnd(number, result) is { } released)
            {
                await released;
                payments[number].Result.TrySetResult(MustRunAlone(result) ? null : result);
            }
        }
        catch (Exception e)
        {
            payments[number].Result.TrySetException(e);
        }
    }
}
