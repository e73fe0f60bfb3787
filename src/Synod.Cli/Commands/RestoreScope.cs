using System.CommandLine;

namespace Synod.Cli;

/// <summary>The options that say which backup a restore reads, and how much of it.</summary>
internal sealed class RestoreScope
{
    private readonly Argument<string> _place =
        Parsed.Argument("PLACE", $"The backup: {ObjectStoreOptions.Forms}.", ObjectStoreOptions.Parse);
    private readonly ObjectStoreOptions _places = new();

    private readonly Option<bool> _cut = new("--cut")
    {
        Description = "Restore an incomplete backup: drop a shard's blocks from a damaged segment on, or from the point where it "
            + "depends on entries that another shard lacks.",
    };

    private readonly Option<Timestamp?> _until = Parsed.Option<Timestamp?>(
        "--until", "TIME", "Restore the ledgers as they were at this time: RFC 3339 with an offset.", ParseTime);

    private readonly Option<LedgerName[]> _ledgers = Parsed.Options(
        "--ledger", "NAME", "Restore only this ledger, into a copy. Repeatable.", LedgerName.Parse);

    public static Timestamp? ParseTime(string text) =>
        Timestamp.TryParse(text, out var time) && text is [.., 'Z' or 'z'] or [.., '+' or '-', _, _, ':', _, _]
            ? time
            : throw new FormatException("Use a time with an offset or Z, such as 2026-03-01T10:42:00+01:00.");

    public void AddTo(Command command)
    {
        command.Add(_place);
        Array.ForEach<Option>([_cut, _until, _ledgers, _places.S3Endpoint, _places.Addressing, _places.Blobs], command.Add);
    }

    public RestoreSource Open(CommandSession session, bool isReplacement, DataLossOptions setback)
    {
        if (isReplacement && session.Has(_ledgers))
        {
            throw CliException.Usage("--ledger makes a copy, and cannot be combined with --replace.");
        }

        if (isReplacement && session.Has(_until) && !setback.IsAfterLoss(session))
        {
            throw CliException.Usage("--until drops later blocks, so --replace needs --after-loss.");
        }

        using var place = _places.Open(session, session.Get(_place));
        return new RestoreSource(
            place, session.Get(_ledgers) ?? [], session.Get(_cut) ? warning => session.Output.Note("Warning: " + warning) : null);
    }

    /// <summary>Downloads the copy of the grain storage that fits the restored ledgers.</summary>
    public async Task<GrainRestore> PrepareGrainsAsync(CommandSession session, RestoreSource source, string connection, string serviceId)
    {
        if (session.Has(_ledgers))
        {
            throw CliException.Usage("--ledger cannot be combined with --grain-storage: the grain state is that of all ledgers.");
        }

        var until = session.Get(_until);
        var damage = source.FindDamageTime();
        if (source.Segments is { Shortened.Count: > 0 } && !(until <= damage))
        {
            session.Output.Note(
                "Warning: the cut drops blocks, so the grain state may mention entries that the ledgers lack. "
                + $"To take an earlier copy, restore to empty places with --until {damage?.ToString() ?? "TIME"}.");
        }

        using var place = _places.Open(session, session.Get(_place));
        return await GrainRestore.PrepareAsync(session, place, source.Segments?.Commit, connection, serviceId, until, keepsSurvivor: false);
    }

    /// <summary>Audits and cuts the backup. The ends are null without <c>--until</c>.</summary>
    public async Task<(BackupAudit Audit, List<RestoredEnd>? Ends)> AuditAsync(
        CommandSession session, RestoreSource source, ScratchFiles scratch, bool isReplacement, DataLossOptions setback)
    {
        if (isReplacement && source.IsPartial && !setback.IsAfterLoss(session))
        {
            throw new CliException(ExitCode.Refused, "The backup is partial, so --replace needs --after-loss.");
        }

        if (isReplacement && source.Segments is { Commit.MayLackCommits: true } && !setback.IsAfterLoss(session))
        {
            throw new CliException(
                ExitCode.Refused,
                "The backup was read from a standby, a closed database or perhaps a former primary, which may lack commits, "
                + "so --replace needs --after-loss. "
                + "If nothing is lost, first repeat the backup from the primary, or after 'synod store confirm'.");
        }

        if (isReplacement)
        {
            setback.RequireAnswer(session);
        }

        var audit = await BackupAudit.RunAsync(session.Output, source, session.Get(_cut), [], scratch);
        audit.RequireValid();
        if (isReplacement && !setback.IsAfterLoss(session) && source.Folder.Shards.Any(source.Folder.IsEnded))
        {
            throw new CliException(ExitCode.Refused, "The cut drops blocks, so --replace needs --after-loss.");
        }

        if (session.Get(_until) is not { } time)
        {
            return (audit, null);
        }

        var ends = audit.GoBackTo(time, isReplacement);
        session.Output.Note(
            "Warning: "
            + "at the first start, overdue pending transactions expire, overdue scheduled ones are posted, and webhooks resend events.");
        return (audit, ends);
    }
}
