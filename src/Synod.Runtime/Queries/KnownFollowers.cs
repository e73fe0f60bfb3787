using System.Globalization;

namespace Synod.Runtime;

/// <summary>The read replicas that a ledger has noted, by address.</summary>
/// <param name="OnlyRecent">True for only those that were seen in the last month.</param>
public sealed record ListFollowers(bool OnlyRecent = false) : ILedgerQuestion<IReadOnlyList<KnownFollower>>
{
    /// <inheritdoc/>
    public string Kind => "list-followers";

    async ValueTask<IReadOnlyList<KnownFollower>> ILedgerQuestion<IReadOnlyList<KnownFollower>>.AnswerAsync(
        LedgerShards ledger, CancellationToken cancellationToken) =>
        SelectFrom(await ledger.Shards[0].SettingsAsync(cancellationToken), ledger.Time.GetUtcNow());

    internal KnownFollower[] SelectFrom(IEnumerable<Setting> settings, DateTimeOffset now) =>
    [
        .. KnownFollower.In(settings).Select(known => known.Follower).Where(follower => !OnlyRecent || follower.IsRecent(now))
            .OrderBy(follower => follower.Address, StringComparer.Ordinal).ThenByDescending(follower => follower.Seen)
            .DistinctBy(follower => follower.Address),
    ];
}

/// <summary>
/// Notes a read replica in a setting of the ledger, at most once a day; false if it cannot be noted now. The chain is the one place that
/// all kinds of stores and all their processes share.
/// </summary>
/// <param name="Address">Where the read replica listens, without blanks.</param>
public sealed record NoteFollower(string Address) : ILedgerQuestion<bool>
{
    /// <summary>How many places each caller has. So no caller can crowd out another one's read replica.</summary>
    public const int Most = 32;

    /// <summary>How many addresses a caller may replace in a day. It bounds the entries that a mere reader can cause.</summary>
    public const int MostReplacements = 256;

    /// <inheritdoc/>
    public string Kind => "note-follower";

    /// <inheritdoc cref="KnownFollower.IsOfAll"/>
    internal bool IsOfAll { get; init; }

    async ValueTask<bool> ILedgerQuestion<bool>.AnswerAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        // The list of ledgers has no settings, and a consortium's settings are shared with the other members.
        if (ledger.Info.Name == LedgerName.Directory || ledger.Info.Members is not null)
        {
            return false;
        }

        if (await PlanAsync(ledger, cancellationToken) is var planned && planned is null or [])
        {
            return planned is not null;
        }

        // One at a time, since the limits are counted in the settings that were read.
        await ledger.NotingFollower.WaitAsync(cancellationToken);
        try
        {
            return await PlanAsync(ledger, cancellationToken) is { } changes
                && (await ledger.Shards[0].SubmitAsync(changes, CancellationToken.None)).All(result => result is CommandResult.Done);
        }
        finally
        {
            ledger.NotingFollower.Release();
        }
    }

    /// <summary>The changes that note the read replica: none if it is noted for today, and null if there is no room.</summary>
    private async Task<Command[]?> PlanAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var settings = await ledger.Shards[0].SettingsAsync(cancellationToken);
        var now = ledger.Time.GetUtcNow();
        var caller = Authorship.Current;
        var follower = new KnownFollower(Address, DateOnly.FromDateTime(now.UtcDateTime)) { IsOfAll = IsOfAll };
        var name = follower.SettingOf(caller);
        var known = KnownFollower.In(settings).OrderBy(one => one.Setting.Position).ToList();
        var (before, setting) = known.Find(one => one.Setting.Name == name);
        var note = new ChangeSetting(name, follower.Text, setting?.Position);
        if (before is not null)
        {
            return before.Seen >= follower.Seen ? [] : [note];
        }

        if (known.FindAll(one => one.Setting.Name == one.Follower.SettingOf(caller)) is { Count: >= Most } own)
        {
            return CountReplacement(settings, caller, follower.Seen) is { } count ? [note, Remove(own[0].Setting), count] : null;
        }

        return known.Count < KnownFollower.MostOfLedger ? [note]
            : known[0].Follower.IsRecent(now) ? null
            : [note, Remove(known[0].Setting)];
    }

    private static ChangeSetting Remove(Setting setting) => new(setting.Name, "", setting.Position);

    // Null if the caller has had all its replacements of the day.
    private static ChangeSetting? CountReplacement(IReadOnlyList<Setting> settings, AuthorId caller, DateOnly today)
    {
        var name = $"follower-changes/{caller}";
        var day = today.ToString("O", CultureInfo.InvariantCulture);
        var setting = settings.FirstOrDefault(one => one.Name == name);
        var count = setting?.Value.Split(' ') is [var noted, var text] && noted == day ? int.Parse(text, CultureInfo.InvariantCulture) : 0;
        return count < MostReplacements ? new ChangeSetting(name, $"{day} {count + 1}", setting?.Position) : null;
    }
}
