using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>Sends a request to the nodes or storage accounts of a set of acceptors, and waits only for a majority.</summary>
public static class MajorityAnswers
{
    /// <summary>Asks all at once, and returns when a majority has answered, or all have answered or failed.</summary>
    /// <returns>
    /// The responses so far, and a failure text. That text is null if a majority has responded, and otherwise has the messages of the
    /// failures.
    /// </returns>
    public static async Task<(IReadOnlyList<T> Answers, string? Failure)> AskAsync<T>(
        IReadOnlyList<AcceptorPlace> places, Func<AcceptorPlace, Task<T>> ask)
    {
        var answers = new List<T>();
        var failures = new List<string>();
        var pending = places.Select(ask).ToList();
        while (pending.Count > 0)
        {
            var call = await Task.WhenAny(pending);
            pending.Remove(call);
            try
            {
                answers.Add(await call);
            }
            catch (Exception e) when (e is StoreException or OperationCanceledException)
            {
                failures.Add(e.Message);
            }

            if (answers.Count == Quorum.Majority(places.Count))
            {
                return (answers, null);
            }
        }

        return (answers, string.Join(' ', failures.Distinct()));
    }
}
