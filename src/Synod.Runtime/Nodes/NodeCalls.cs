namespace Synod.Runtime;

/// <summary>The answer of one node, or why there is none.</summary>
/// <param name="Number">The number of the node's acceptor, or its place in the list.</param>
/// <param name="Value">The answer; null for none.</param>
/// <param name="Failure">Why there is none.</param>
internal sealed record NodeAnswer<T>(int Number, T? Value, string? Failure)
    where T : class;

/// <summary>What a node waits for at its start.</summary>
/// <param name="Summary">A sentence that names nodes by their places only, and may be shown to any caller.</param>
/// <param name="Causes">Why each of them is missing, for the operator.</param>
public sealed record NodeWait(string Summary, string Causes)
{
    /// <summary>Both, for the operator.</summary>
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

    /// <summary>The pause of a start before it asks again.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    public static AcceptorSet AcceptorsOf(ShardKey chain, IReadOnlyList<ISlotStore?> votes, TimeProvider time) =>
        new([.. votes.Select(store => store is null ? null : new StoredAcceptor(chain, store))], Timeout, time) { YieldsAtOnce = true };

    /// <summary>Asks nodes at once, and waits until each has answered or failed.</summary>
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
