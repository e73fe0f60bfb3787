namespace Synod.Engine.Hosts;

/// <content>
/// Works out which shards are assigned to this silo, as leader or standby. The result is cached, so the check that runs each second scans
/// the cluster's ledgers only after something has changed.
/// </content>
internal sealed partial class SiloShards
{
    // Both used only by the periodic check. _listedAt is the height of the ledger list when its ledgers were last listed.
    private ulong? _listedAt;
    private Share? _share;

    private ulong? LedgerListHeight => FindFollowed(ShardKey.Directory)?.Standby.Height ?? FindLed(ShardKey.Directory)?.Status.Height;

    /// <summary>Lists the shards that this silo should keep open, as a standby unless it leads them.</summary>
    private IEnumerable<ShardKey> ListHeld(Func<ShardKey, bool> isHeld)
    {
        if (!LedgersSleep)
        {
            return ShareOf(new ShareBasis(isHeld, _cluster.Layout, _ledgers), () => _ledgers.Values, [])!.AlwaysAwake;
        }

        // While idle ledgers are left closed, the full list of ledgers is not needed, so free it.
        _ledgers = [];
        _listedAt = null;
        var followed = CopyUnderLock(() => _standbys.Keys).Where(isHeld).ToHashSet();
        var basis = new ShareBasis(isHeld, _cluster.Layout, Ledgers: null, LedgerListHeight, Alarms!.Polls);
        if (ShareOf(basis, () => Census?.AlwaysAwake, Alarms.Armed) is not { } share)
        {
            return followed;
        }

        // Also keep the standbys of ledgers that this silo's copy of the ledger list does not have. That copy is outdated while a new
        // standby of the ledger list catches up.
        return share.AlwaysAwake.Concat(share.Armed.Where(key => followed.Contains(key) || NeedsStandby(key)))
            .Concat(followed.Where(key => Find(key.Ledger) is null));
    }

    /// <returns>The shards assigned to this silo, cached or recomputed; null while the silo has no copy of the ledger list.</returns>
    private Share? ShareOf(ShareBasis basis, Func<IEnumerable<LedgerInfo>?> readAlwaysAwake, IEnumerable<LedgerName> armed)
    {
        if (_share?.Basis != basis)
        {
            _share = readAlwaysAwake() is { } lasting
                ? new Share(basis, Select(lasting.SelectMany(ShardsOf)), Select(armed.Select(ledger => new ShardKey(ledger, 0))))
                : null;
        }

        return _share;

        ShardKey[] Select(IEnumerable<ShardKey> shards) => [.. shards.Where(basis.IsHeld)];
    }

    /// <summary>
    /// The cache key for the shards assigned to this silo (<see cref="Share"/>): all inputs that they depend on. The key is read before the
    /// ledgers are, so a concurrent change causes a recomputation at the next check.
    /// </summary>
    private sealed record ShareBasis(
        Func<ShardKey, bool> IsHeld, object Layout, Dictionary<LedgerName, LedgerInfo>? Ledgers, ulong? Height = null, int Polls = 0);

    /// <summary>
    /// The shards assigned to this silo: those that always stay open, and those that the last poll found awake. That poll reads the alarms,
    /// the stored rows that show which ledgers are open or due to be woken.
    /// </summary>
    private sealed record Share(ShareBasis Basis, ShardKey[] AlwaysAwake, ShardKey[] Armed);
}
