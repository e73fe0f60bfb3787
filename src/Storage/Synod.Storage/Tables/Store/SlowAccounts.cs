namespace Synod.Storage.Tables;

/// <summary>Prevents a table service that hangs from delaying the startup of a process.</summary>
internal static class SlowAccounts
{
    /// <summary>
    /// Waits for all requests to finish. Once <paramref name="areEnough"/> returns true, the remaining requests get only a short grace
    /// period.
    /// </summary>
    /// <param name="isServing">
    /// True for a server or silo. A CLI command gets a longer grace period, because it does not later retry a table service that has not
    /// answered.
    /// </param>
    /// <param name="isRestLeaving">
    /// Returns true if the only acceptor that has not answered is the one that the command replaces. The command then skips the longer
    /// grace period.
    /// </param>
    public static async Task WaitAsync(
        IEnumerable<Task> requests, Func<bool> areEnough, bool isServing, Func<bool> isRestLeaving, TimeProvider clock,
        CancellationToken cancellationToken)
    {
        var pending = requests.ToList();
        while (pending.Count > 0 && !areEnough())
        {
            var finished = await Task.WhenAny(pending);
            pending.Remove(finished);
            await finished;
        }

        // The caller treats any request that is still unfinished after this as a table service that did not answer.
        if (!await TryWaitAsync(Timeouts.SpareAccount) && !isServing && !isRestLeaving())
        {
            await TryWaitAsync(Timeouts.Acceptor - Timeouts.SpareAccount);
        }

        async Task<bool> TryWaitAsync(TimeSpan patience)
        {
            try
            {
                await Task.WhenAll(pending).WaitAsync(patience, clock, cancellationToken);
                return true;
            }
            catch (TimeoutException)
            {
                return false;
            }
        }
    }
}
