namespace Synod.Silo;

/// <summary>Gives nodes new names in the plan, although no two of them may reach each other under the old ones.</summary>
/// <param name="store">The store's id.</param>
/// <param name="acceptors">The acceptors, as the command reaches them.</param>
/// <param name="links">The command's connections.</param>
internal sealed class NodeRenaming(string store, NodeAcceptors acceptors, NodeLinks links)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Checks the names, tells them to the nodes, and has the acceptors decide them. It can be repeated.</summary>
    public async Task RunAsync(IEnumerable<AcceptorPlace> typed, CancellationToken cancellationToken)
    {
        AcceptorPlace[] renamed = [.. typed.Select(place => place with { At = links.ReadAddress(place.At) })];
        foreach (var place in renamed)
        {
            var machine = await links[place.At].DescribeAsync(cancellationToken);
            await acceptors.LearnAsync(machine.Store == store && machine.Place == place.Number
                ? machine.Acceptors
                : throw new AcceptorChangeException($"The node {place.At} does not have acceptor {place.Number} of this store."));
        }

        var expected = acceptors.Plan.Rename(renamed);
        acceptors.Expect(expected);
        await TellAllAsync(link => link.ExpectAsync(store, expected, cancellationToken));
        await WaitForVotersAsync(cancellationToken);
        await acceptors.RenameAsync(renamed, cancellationToken);
        await TellAllAsync(link => link.KeepPlanAsync(store, acceptors.Plan, cancellationToken));

        Task TellAllAsync(Func<NodeLink, ValueTask> tell) => Task.WhenAll(expected.All.Select(async place =>
        {
            try
            {
                await tell(links[place.At]);
            }
            catch (StoreException) when (!renamed.Contains(place))
            {
                // The command lists this node as lost. A repeat tells it when it is back.
            }
        }));
    }

    // A starting node votes only after it has found a majority.
    private async Task WaitForVotersAsync(CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        var check = new AcceptorCheck(acceptors, Patience, TimeProvider.System);
        var start = time.GetTimestamp();
        while (await check.FindProblemAsync(cancellationToken) is not null && time.GetElapsedTime(start) < Patience)
        {
            await Task.Delay(Pause, cancellationToken);
        }
    }
}
