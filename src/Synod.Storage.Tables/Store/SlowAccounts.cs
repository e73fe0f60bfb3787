namespace Synod.Storage.Tables;

/// <summary>Keeps an account that hangs from delaying a start.</summary>
internal static class SlowAccounts
{
    /// <summary>Waits for all requests, but only for <see cref="Timeouts.SpareAccount"/> once the finished ones are enough.</summary>
    public static async Task WaitAsync(
        IEnumerable<Task> requests, Func<bool> areEnough, TimeProvider clock, CancellationToken cancellationToken)
    {
        var pending = requests.ToList();
        while (pending.Count > 0 && !areEnough())
        {
            var finished = await Task.WhenAny(pending);
            pending.Remove(finished);
            await finished;
        }

        try
        {
            await Task.WhenAll(pending).WaitAsync(Timeouts.SpareAccount, clock, cancellationToken);
        }
        catch (TimeoutException)
        {
            // The caller counts the rest as silent.
        }
    }
}
