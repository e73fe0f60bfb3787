using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>The answer of one node, or why there is none.</summary>
/// <param name="Number">The number of the node's acceptor, or the node's position in the configured list of nodes.</param>
/// <param name="Value">The answer; null for none.</param>
/// <param name="Failure">Why the node gave no answer; null if it answered.</param>
internal sealed record NodeAnswer<T>(int Number, T? Value, string? Failure)
    where T : class;

/// <summary>What a node waits for at its start.</summary>
/// <param name="Summary">A sentence that identifies nodes only by number and reveals no address, so any caller may see it.</param>
/// <param name="Causes">Why each of the awaited nodes is missing, for the operator.</param>
public sealed record NodeWait(string Summary, string Causes)
{
    /// <summary>Returns the summary followed by the causes, for the operator.</summary>
    public override string ToString() => $"{Summary} {Causes}".TrimEnd();

    internal static NodeWait For(string purpose, IReadOnlyList<(int Number, string Why)> missing) => new(
        $"Waiting for {purpose}. Missing: node {string.Join(", ", missing.Select(one => one.Number))}.",
        string.Join(' ', missing.Select(one => one.Why)));
}

/// <summary>Calls to all nodes of a store.</summary>
internal static class NodeCalls
{
    /// <summary>How long one node may take for one request.</summary>
    public static readonly TimeSpan Timeout = Timeouts.Acceptor;

    /// <summary>How long a starting node pauses before it polls the other nodes again.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    public static AcceptorSet AcceptorsOf(ShardKey chain, IReadOnlyList<ISlotStore?> votes, TimeProvider time) =>
        new([.. votes.Select(store => store is null ? null : new StoredAcceptor(chain, store))], Timeout, time) { YieldsAtOnce = true };

    /// <summary>Calls the given nodes in parallel, and waits until each has answered, failed or timed out.</summary>
    public static async Task<NodeAnswer<T>[]> AskEachAsync<T>(
        IEnumerable<int> numbers, Func<int, CancellationToken, ValueTask<T>> ask, TimeProvider time, CancellationToken cancellationToken)
        where T : class
    {
        var answers = await Task.WhenAll(numbers.Select(async number =>
        {
            using var limit = new CancellationTokenSource(Timeout, time);
            using var caller = cancellationToken.Register(limit.Cancel);
            try
            {
                return new NodeAnswer<T>(number, await ask(number, limit.Token).AsTask().WaitAsync(limit.Token), null);
            }
            catch (OperationCanceledException)
            {
                return new NodeAnswer<T>(number, null, $"Node {number} did not answer in {Timeout.TotalSeconds} s.");
            }
            catch (StoreException e)
            {
                return new NodeAnswer<T>(number, null, e.Message);
            }
        }));
        cancellationToken.ThrowIfCancellationRequested();
        return answers;
    }

    /// <summary>The nodes that did not answer, and why.</summary>
    public static (int Number, string Why)[] Missing<T>(this IEnumerable<NodeAnswer<T>> answers)
        where T : class => [.. answers.Where(answer => answer.Value is null).Select(answer => (answer.Number, answer.Failure!))];
}
