using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Synod.Engine.Shards;
using Synod.Grains;
using Synod.Grains.Tests;
using Synod.Ledger;

namespace Synod.Orleans.Tests;

/// <summary>A cluster's calls to Synod's grains and the rows of its store, by kind. Local calls count like the others.</summary>
internal sealed partial class Costs
{
    public const string AlarmReads = "read SynodAlarms synod_alarm";
    public const string DirectoryReads = "read votes directory";

    private static readonly string Directory = ShardKey.Directory.ToString();

    // Fencing, the reports behind a health check, the API keys and the plan of the acceptors. The last two are rows or replicated values.
    private static readonly string[] SystemKinds =
        ["call IShardGrain.ListSettings", "call ISiloGrain.ReportAsync", "read SynodStore", "read votes synod/"];

    private readonly ConcurrentDictionary<string, int> _counts = [];
    private readonly ConcurrentDictionary<string, int> _storeRequests = [];

    // The heartbeats of one tick of one silo have the same time.
    private readonly ConcurrentDictionary<DateTimeOffset, int> _heartbeats = [];

    /// <summary>The ticks of all silos in which they have sent heartbeats.</summary>
    public int Ticks => _heartbeats.Count;

    /// <summary>The median, since a slow call adds a heartbeat.</summary>
    public int HeartbeatsPerTick => _heartbeats.Values.Order().ElementAt(Ticks / 2);

    /// <summary>The work that the test causes, by its calls and by the ledgers' clock.</summary>
    public Dictionary<string, int> OfLedgerClock => _counts.Where(one => !IsOfSystemClock(one.Key)).ToDictionary();

    /// <summary>The other work, without heartbeats. A slow machine can only lower its rate.</summary>
    public Dictionary<string, int> OfSystemClock => _counts.Where(one => IsOfSystemClock(one.Key)).ToDictionary();

    public int this[string kind] => _counts.GetValueOrDefault(kind);

    /// <summary>A request that finds nothing counts as one row.</summary>
    public void AddRows(string request, int rows)
    {
        var kind = Numbers().Replace(request.Replace(Directory, "directory", StringComparison.Ordinal), "");
        Add(kind, Math.Max(1, rows));
        _storeRequests.AddOrUpdate(kind, 1, (_, before) => before + 1);
    }

    /// <summary>The requests of a kind to the store, however many rows each had.</summary>
    public int CountRequests(string kind) => _storeRequests.GetValueOrDefault(kind);

    public void AddCall(IGrainCallContext call)
    {
        if (call.InterfaceMethod.Name == nameof(ISiloGrain.BeatAsync))
        {
            _heartbeats.AddOrUpdate(((Heartbeat)call.Request.GetArgument(0)!).Clock, 1, (_, before) => before + 1);
        }
        else if (call.InterfaceMethod.DeclaringType == typeof(ILinkGrain))
        {
            // The frames count, since the number of messages that they share depends on the machine's speed.
            foreach (var frame in ShardGrainCalls.FramesIn(call))
            {
                Add($"call over a link{(frame.Shard == Directory ? " directory" : "")}", 1);
            }
        }
        else if (call.InterfaceMethod.DeclaringType is { Namespace: "Synod.Grains" } type && type != typeof(ILedgerGrain))
        {
            Add($"call {type.Name}.{ShardGrainCalls.NameOf(call)}{(call.TargetId.Key.ToString() == Directory ? " directory" : "")}", 1);
        }
    }

    private static bool IsOfSystemClock(string kind) => SystemKinds.Any(prefix => kind.StartsWith(prefix, StringComparison.Ordinal));

    [GeneratedRegex(@"[-_]\d.*")]
    private static partial Regex Numbers();

    private void Add(string kind, int count) => _counts.AddOrUpdate(kind, count, (_, before) => before + count);
}
