namespace Synod.Runtime;

/// <summary>The callers of gathered payments whose ids are claimed. Each is answered as soon as its own payment has ended.</summary>
/// <param name="payments">The payments, by their numbers in the batch.</param>
/// <param name="claim">The claim of their ids.</param>
/// <param name="validity">Goes to the homes with the payments.</param>
/// <param name="background">Counts the group's work, which goes on after a caller is answered.</param>
internal sealed class PaymentGroup(WaitingPayment[] payments, SharedClaim claim, Validity validity, WorkCount background)
{
    /// <summary>Goes to the homes with the payments.</summary>
    public Validity Validity => validity;

    /// <summary>The same for a call that decides these payments. One that is done then does not wait for a lost copy of the call.</summary>
    public Validity ValidityFor(int[] numbers) => validity with { OnFinal = (index, result) => End(numbers[index], result) };

    /// <inheritdoc cref="SharedClaim.HasEnded"/>
    public bool HasEnded(int number) => claim.HasEnded(number);

    /// <summary>Ends a payment, unless it has ended.</summary>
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
            // Only queries throw these, so no home is deciding the payments.
            Array.ForEach(numbers, number => End(number, ServiceAnswer.NotExecuted(e)));
        }
        catch (Exception e)
        {
            // The callers get the exception, and their ids stay claimed.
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

    // CommandSender resends only whole calls. A shard may take part of a call into a block, and then drain, or find the rest expired.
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
