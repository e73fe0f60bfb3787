namespace Synod.Client;

/// <summary>Makes a change without a revision safe to resend (docs/reference/retries.md, "Changes without an id").</summary>
internal static class Revisions
{
    /// <summary>
    /// Reads the revision, and sends the change with it. If another change comes first, it begins again, unless one of its own attempts may
    /// have been applied: it would then undo the other change. Each round is lost only to a change that has succeeded.
    /// </summary>
    /// <param name="read">Reads the revision.</param>
    /// <param name="send">Sends the change.</param>
    /// <param name="stale">The code of the problem for a revision that is not the newest.</param>
    public static async Task<T> ChangeNewestAsync<T>(Func<Task<int>> read, Func<int?, Task<T>> send, string stale)
    {
        while (true)
        {
            try
            {
                return await send(await read());
            }
            catch (SynodProblemException refusal) when (refusal.Problem.Code == stale && !refusal.FollowsUnknown)
            {
                // No attempt was applied, and none can be any more.
            }
        }
    }

    /// <summary>
    /// Sends a change without a revision, which saves a read. Only erased metadata refuses that, and the change is then sent as by
    /// <see cref="ChangeNewestAsync"/>. Without a revision, <paramref name="send"/> must not repeat an attempt that may have been applied.
    /// </summary>
    public static async Task<T> ChangeUnconditionallyAsync<T>(Func<Task<int>> read, Func<int?, Task<T>> send, string stale)
    {
        try
        {
            // The embedded client keeps its calls out of the caller's synchronization context.
            return await send(null).ConfigureAwait(false);
        }
        catch (SynodProblemException refusal) when (refusal.Problem.Code == stale)
        {
            return await ChangeNewestAsync(read, send, stale).ConfigureAwait(false);
        }
    }
}
