using System.Globalization;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Registers a read replica in a configuration entry of the ledger, and refreshes that entry at most once a day. Returns false if the
/// replica cannot be registered now. The registration is stored in the chain, because that is the only place that all processes share with
/// every kind of store.
/// </summary>
/// <param name="Address">Where the read replica listens, without blanks.</param>
public sealed record NoteReplica(string Address) : ILedgerQuery<bool>
{
    /// <summary>
    /// How many read replicas each caller may register. The limit is per caller, so that one cannot crowd out another's replicas.
    /// </summary>
    public const int Most = 32;

    /// <summary>
    /// How many of its registered addresses a caller may replace in a day. This bounds the entries that a read replica's key can
    /// add to the chain.
    /// </summary>
    public const int MostReplacements = 256;

    /// <inheritdoc/>
    public string Kind => "note-follower";

    /// <inheritdoc cref="KnownReplica.IsOfAll"/>
    internal bool IsOfAll { get; init; }

    async ValueTask<bool> ILedgerQuery<bool>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        // Two kinds of ledger cannot store the registration. The ledger list has no configuration entries, and a consortium ledger would
        // share the entry with the other members.
        if (ledger.Info.Name == LedgerName.Directory || ledger.Info.Members is not null)
        {
            return false;
        }

        if (await BuildChangesAsync(ledger, cancellationToken) is var planned && planned is null or [])
        {
            return planned is not null;
        }

        // Register one replica at a time. The limits are checked against the entries that were read, so concurrent calls could exceed them.
        await ledger.NotingReplica.WaitAsync(cancellationToken);
        try
        {
            return await BuildChangesAsync(ledger, cancellationToken) is { } changes
                && (await ledger.Shards[0].SubmitAsync(changes, default, CancellationToken.None))
                    .All(result => result is CommandResult.Done);
        }
        finally
        {
            ledger.NotingReplica.Release();
        }
    }

    /// <summary>
    /// Returns the commands that register the read replica: an empty list if it is already registered for today, and null if a limit
    /// forbids the registration.
    /// </summary>
    private async Task<Command[]?> BuildChangesAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var settings = await ledger.Shards[0].RunAsync(ListSettings.Instance, cancellationToken);
        var now = ledger.Time.GetUtcNow();
        var caller = Authorship.Current;
        var follower = new KnownReplica(Address, DateOnly.FromDateTime(now.UtcDateTime)) { IsOfAll = IsOfAll };
        var name = follower.SettingOf(caller);
        var known = KnownReplica.In(settings).OrderBy(one => one.Setting.Position).ToList();
        var (before, setting) = known.Find(one => one.Setting.Name == name);
        var note = new ChangeSetting(name, follower.Text, setting?.Position);
        if (before is not null)
        {
            return before.Seen >= follower.Seen ? [] : [note];
        }

        if (known.FindAll(one => one.Setting.Name == one.Replica.SettingOf(caller)) is { Count: >= Most } own)
        {
            return CountReplacement(settings, caller, follower.Seen) is { } count ? [note, Remove(own[0].Setting), count] : null;
        }

        return known.Count < KnownReplica.MostOfLedger ? [note]
            : known[0].Replica.IsRecent(now) ? null
            : [note, Remove(known[0].Setting)];
    }

    private static ChangeSetting Remove(Setting setting) => new(setting.Name, "", setting.Position);

    // Returns the command that increments the caller's count of replaced addresses for today; null if the count is at its limit.
    private static ChangeSetting? CountReplacement(IReadOnlyList<Setting> settings, AuthorId caller, DateOnly today)
    {
        var name = $"follower-changes/{caller}";
        var day = today.ToString("O", CultureInfo.InvariantCulture);
        var setting = settings.FirstOrDefault(one => one.Name == name);
        var count = setting?.Value.Split(' ') is [var noted, var text] && noted == day ? int.Parse(text, CultureInfo.InvariantCulture) : 0;
        return count < MostReplacements ? new ChangeSetting(name, $"{day} {count + 1}", setting?.Position) : null;
    }
}
