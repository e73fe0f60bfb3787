using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <content>The failures of the work that is done for the shard in the background.</content>
public sealed partial class Shard
{
    private readonly ConcurrentDictionary<BackgroundWork, string?> _troubles = new(concurrencyLevel: 1, capacity: 2);

    /// <summary>The shard's work in the background that fails now.</summary>
    public IEnumerable<Trouble> Troubles =>
    [
        .. _troubles.SelectMany(noted => Trouble.Of(noted.Key, noted.Value)),
        .. Trouble.Of(BackgroundWork.Snapshots, _chain.SnapshotTrouble),
        .. Trouble.Of(BackgroundWork.Members, (_member?.Warnings ?? []).Concat(AbsentMembers)),
        .. _witnesses?.Troubles ?? [],
    ];

    /// <inheritdoc cref="WitnessCollector.Unwitnessed"/>
    internal TimeSpan Unwitnessed => _witnesses?.Unwitnessed ?? TimeSpan.Zero;

    private IEnumerable<string> AbsentMembers => _member is { HasLeft: false, View: var view }
        ? view.Members.Where((member, number) => number != view.Self && !member.IsConnected)
            .Select(member => $"The member {member.Member.Name} of the ledger '{Key.Ledger}' is not connected.")
        : [];

    /// <summary>A line of the status for each shard that has witnesses, or for the ten that are furthest behind.</summary>
    public static IReadOnlyList<string> SummarizeWitnesses(IEnumerable<Shard> shards) =>
        [.. shards.OrderByDescending(shard => shard.Unwitnessed).Select(shard => shard._witnesses?.Summary).OfType<string>().Take(10)];

    /// <summary>Notes how a round of some work has ended, and logs a failure when it begins.</summary>
    /// <param name="work">The work.</param>
    /// <param name="failure">What is wrong; null for nothing.</param>
    internal void NoteRound(BackgroundWork work, string? failure)
    {
        if (failure is not null && _troubles.GetValueOrDefault(work) is null)
        {
            _log.LogWarning("{Trouble}", failure);
        }

        _troubles[work] = failure;
    }
}
