namespace Synod.Runtime;

/// <content>This silo's share of the shards. The check of each second passes over the ledgers of all silos only after a change.</content>
internal sealed partial class SiloShards
{
    // Both used only by the checks. The height is the directory's when its ledgers were last listed.
    private ulong? _listedAt;
    private Share? _share;

    private ulong? DirectoryHeight => FindFollowed(ShardKey.Directory)?.Standby.Height ?? FindLed(ShardKey.Directory)?.Status.Height;

    /// <summary>The shards of ledgers to follow, unless they are led here.</summary>
    private IEnumerable<ShardKey> ListHeld(Func<ShardKey, bool> isHeld)
    {
        if (!LedgersSleep)
        {
            return ShareOf(new ShareBasis(isHeld, _cluster.Layout, _ledgers), () => _ledgers.Values, [])!.Lasting;
        }

        // The full list is unused while ledgers sleep.
        _ledgers = [];
        _listedAt = null;
        var followed = CopyUnderLock(() => _standbys.Keys).Where(isHeld).ToHashSet();
        var basis = new ShareBasis(isHeld, _cluster.Layout, Ledgers: null, DirectoryHeight, Alarms!.Polls);
        if (ShareOf(basis, () => Census?.AlwaysAwake, Alarms.Armed) is not { } share)
        {
            return followed;
        }

        // A new standby of the directory has an older list at first.
        return share.Lasting.Concat(share.Armed.Where(key => followed.Contains(key) || NeedsStandby(key)))
            .Concat(followed.Where(key => Find(key.Ledger) is null));
    }

    /// <returns>Null while the silo has no copy of the directory.</returns>
    private Share? ShareOf(ShareBasis basis, Func<IEnumerable<LedgerInfo>?> readLasting, IEnumerable<LedgerName> armed)
    {
        if (_share?.Basis != basis)
        {
            _share = readLasting() is { } lasting
                ? new Share(basis, Select(lasting.SelectMany(ShardsOf)), Select(armed.Select(ledger => new ShardKey(ledger, 0))))
                : null;
        }

        return _share;

        ShardKey[] Select(IEnumerable<ShardKey> shards) => [.. shards.Where(basis.IsHeld)];
    }

    /// <summary>All that a <see cref="Share"/> depends on. It is read before the lists, so the next check sees any change.</summary>
    private sealed record ShareBasis(
        Func<ShardKey, bool> IsHeld, object Layout, Dictionary<LedgerName, LedgerInfo>? Ledgers, ulong? Height = null, int Polls = 0);

    /// <summary>The held shards that never sleep, and those that the last poll has found awake.</summary>
    private sealed record Share(ShareBasis Basis, ShardKey[] Lasting, ShardKey[] Armed);
}
