using Synod.Engine.Repair;

namespace Synod.Cli;

/// <summary>Reads one commit of a segmented backup, while later runs may merge and sweep its segments.</summary>
internal sealed class SegmentReader
{
    private readonly IObjectStore _place;
    private readonly Action<string>? _salvage;
    private readonly Dictionary<ShardKey, ListedChain> _chains;
    private readonly Dictionary<ShardKey, byte[]?> _inDoubt;
    private readonly HashSet<ShardKey> _shortened = [];
    private readonly bool _isRebuilt;
    private Manifest _newest;

    /// <param name="place">The backup.</param>
    /// <param name="salvage">Gets a warning for damage, and a chain then ends before it; null to throw instead.</param>
    public SegmentReader(IObjectStore place, Action<string>? salvage = null)
    {
        _place = place;
        _salvage = salvage;
        try
        {
            _newest = Manifest.Read(place)?.Manifest ?? Manifest.Empty;
        }
        catch (CliException e) when (e.Code == ExitCode.VerificationFailed && salvage is not null)
        {
            salvage("The manifest is missing or damaged, so the segments are ordered by their names.");
            _newest = Rebuild(place);
            _isRebuilt = true;
        }

        // Blocks in doubt are fetched at once: a later commit may have other blocks at their heights.
        do
        {
            Commit = _newest;
            _inDoubt = Commit.Chains.Where(one => one.InDoubt is not null).ToDictionary(one => one.Key, one => Download(one.InDoubt!));
        }
        while (_inDoubt.ContainsValue(null) && TryReload());
        _chains = Commit.Chains.Count > 0
            ? Commit.Chains.ToDictionary(chain => chain.Key)
            : throw CliException.Usage($"'{place.Location}' has no backup.");
    }

    /// <summary>The manifest at whose ends the chains end.</summary>
    public Manifest Commit { get; }

    /// <summary>The shards whose chains damage has cut short.</summary>
    public IReadOnlyCollection<ShardKey> Shortened => _shortened;

    /// <summary>The blocks of a shard, including a last one that is in doubt.</summary>
    public IEnumerable<FoundBlock> Read(ShardKey shard)
    {
        var chain = _chains.GetValueOrDefault(shard);
        var segments = chain?.Segments ?? [];
        for (var next = 1UL; next <= chain?.Height;)
        {
            var segment = segments.FirstOrDefault(one => one.First <= next && next <= one.Last) ?? throw new CliException(
                ExitCode.VerificationFailed, $"The manifest of '{_place.Location}' lacks block {next} of {shard}.");
            if (Download(segment) is { } bytes && BlockFile.Decode(bytes) is var blocks
                && (ulong)blocks.Count == segment.Last - segment.First + 1)
            {
                for (; next <= Math.Min(segment.Last, chain.Height); next++)
                {
                    yield return new FoundBlock(blocks[(int)(next - segment.First)], IsInDoubt: false);
                }
            }
            else if (IsReplaced(segment))
            {
                segments = _newest.Chains.FirstOrDefault(one => one.Key == shard)?.Segments ?? throw new CliException(
                    ExitCode.Unavailable, $"The ledger '{shard.Ledger}' was purged from the backup while this command ran. Run it again.");
            }
            else
            {
                Lose(shard, segment);
                yield break;
            }
        }

        if (_inDoubt.GetValueOrDefault(shard) is { } last)
        {
            yield return new FoundBlock(BlockFile.Decode(last)[0], IsInDoubt: true);
        }
        else if (chain?.InDoubt is { } lost)
        {
            Lose(shard, lost);
        }
    }

    /// <summary>The names of the saved states that are missing or damaged.</summary>
    public IEnumerable<string> FindDamagedStates() => Commit.Chains.Select(chain => chain.State).OfType<ListedObject>()
        .Where(state => Download(state) is null && !IsReplaced(state)).Select(state => state.Name);

    // Segments may overlap. Higher generations come first, since they have more erasures applied.
    private static Manifest Rebuild(IObjectStore place)
    {
        var all = place.List(ObjectName.Prefix).Where(one => one.IsCurrent).Select(one => (one.Name, Parts: ObjectName.Parse(one.Name)!))
            .ToList();
        var found = all.Where(one => one.Parts is { Kind: ObjectName.Blocks }).OrderByDescending(one => one.Parts.Generation);
        var chains = new List<ListedChain>();
        foreach (var shard in found.GroupBy(one => one.Parts.Shard))
        {
            var segments = new List<ListedObject>();
            var next = 1UL;
            while (shard.FirstOrDefault(one => one.Parts.First <= next && next <= one.Parts.Last) is ({ } name, var parts))
            {
                segments.Add(new ListedObject(name, parts.First, parts.Last, 0, 0, ""));
                next = parts.Last + 1;
            }

            chains.Add(new ListedChain(shard.Key.Ledger.Value, shard.Key.Number, segments));
        }

        // The names do not tell which parts make a whole copy of the grain storage, but only that there was one.
        var hadGrains = all.Exists(one => one.Parts is { Kind: ObjectName.Grains });
        return Manifest.Empty with { Chains = chains, Partial = true, GrainStorage = hadGrains ? "(unknown address)" : null };
    }

    // Without a manifest there are no hashes, and only the audit checks the blocks.
    private byte[]? Download(ListedObject listed) => _isRebuilt ? _place.Read(listed.Name)?.Bytes : listed.ReadFrom(_place);

    private bool IsReplaced(ListedObject listed)
    {
        return IsGone() || (TryReload() && IsGone());

        bool IsGone() => !_newest.Chains.Any(chain => chain.Objects.Contains(listed));
    }

    private bool TryReload()
    {
        var before = _newest.Generation;
        if (!_isRebuilt)
        {
            _newest = Manifest.Read(_place)?.Manifest ?? _newest;
        }

        return _newest.Generation != before;
    }

    private void Lose(ShardKey shard, ListedObject listed)
    {
        (_salvage ?? throw listed.DamageIn(_place))($"'{listed.Name}' is missing or damaged, so its shard ends before it.");
        _shortened.Add(shard);
    }
}
