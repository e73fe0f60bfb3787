using System.Globalization;
using System.Text.Json;
using Synod.Client;
using Synod.Hosting;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary><c>synod receipt</c>: get one, and verify one without any service.</summary>
internal static class ReceiptCommands
{
    public static Command Build(CommonOptions options) => new("receipt", "Get and verify receipts.")
    {
        BuildGet(options),
        BuildBalance(options),
        BuildVerify(options),
    };

    private static Command BuildGet(CommonOptions options)
    {
        var id = Parsed.Argument("ID", "The transaction id.", TransactionId.Parse);
        var output = ProofFiles.OutputOption();
        var of = Parsed.OneOf(
            "--of", "The entry to prove: the latest one, the creation, or all versions of the metadata. Default: latest.",
            [("latest", ReceiptSubject.Latest), ("creation", ReceiptSubject.Creation), ("metadata", ReceiptSubject.Metadata)], "latest");
        var keys = KeyOption.Create(false, "Verify the receipt against these keys before it is written.");
        var witnessed = WitnessOptions.Witnessed();
        var witnesses = WitnessOptions.Policy();
        var command = new Command("get", "Get a transaction's receipt.") { id, options.Ledger, output, of, keys, witnessed, witnesses };
        return options.Online(command).Does(options, async session =>
        {
            var reads = session.Get(keys) ?? [];
            var policy = session.Get(witnesses);
            if (policy is not null && reads.Length == 0)
            {
                throw CliException.Usage(
                    "--witnesses verifies the receipt, so it also needs --key. "
                    + "To get a cosigned receipt without verifying it, use --witnessed.");
            }

            var client = session.ClientForProofs(witnessed, WitnessOptions.Read(policy));
            var (file, receipt) = await ProofFiles.SaveAsync(session, output, policy is null ? reads : [.. reads, policy], async () =>
            {
                var transaction = session.Get(id);
                var subject = session.Get(of);
                return KeyOption.Read(session.Get(keys)) is { Count: > 0 } trusted
                    ? (await client.VerifiedReceiptAsync(session.Ledger, transaction, subject, trusted, session.Cancel)).File
                    : await client.ReadReceiptAsync(session.Ledger, transaction, subject, session.Cancel);
            });
            session.Output.Result(new ReceiptFile(session.Get(id).Value, file, receipt), CliJson.Default.ReceiptFile, _ =>
                session.Host.Out.Write(file is null ? receipt : $"The receipt of {session.Get(id)} is in {file}.\n"));
        });
    }

    private static Command BuildBalance(CommonOptions options)
    {
        var id = Parsed.Argument("ACCOUNT", "The account id.", AccountId.Parse);
        var month = Parsed.Required("--month", "MONTH", "A month whose books are closed, such as 2026-01.", text =>
            DateOnly.TryParseExact(text, "yyyy-MM", CultureInfo.InvariantCulture, DateTimeStyles.None, out var first)
                ? first
                : throw new FormatException("Use a month such as 2026-01."));
        var output = ProofFiles.OutputOption();
        var witnessed = WitnessOptions.Witnessed();
        var command = new Command("balance", "Get a receipt for an account's balance at the end of a closed month.")
        {
            id, options.Ledger, month, output, witnessed,
        };
        return options.Online(command).Does(options, async session =>
        {
            var client = session.ClientForProofs(witnessed);
            var account = session.Get(id);
            var (file, receipt) = await ProofFiles.SaveAsync(session, output, [], async () =>
                await client.ProveClosedBalanceAsync(session.Ledger, account, session.Get(month), session.Cancel));
            session.Output.Result(new BalanceReceiptFile(account.Value, file, receipt), CliJson.Default.BalanceReceiptFile, _ =>
                session.Host.Out.Write(file is null ? receipt : $"The receipt of the balance of {account} is in {file}.\n"));
        });
    }

    private static Command BuildVerify(CommonOptions options)
    {
        var path = Parsed.Argument("FILE", "The receipt file.", Parsed.FileName);
        var keys = KeyOption.Create(true, "A trusted verifier key of the ledger, or a file of such keys.");
        var metadata = Parsed.Option(
            "--metadata", "FILE", "Verify these versions of the metadata too: the output of 'transaction metadata --json'.",
            Parsed.FileName);
        var witnesses = WitnessOptions.Policy();
        return new Command("verify", "Verify a receipt offline.") { path, keys, witnesses, metadata }
            .Does(options, session =>
            {
                var policy = WitnessOptions.Read(session.Get(witnesses));
                var receipt = ProofFiles.Verify(session, path, keys, (file, trusted) => LedgerReceipt.Verify(file, trusted, policy));
                var report = ReceiptText.Describe(receipt, session.Get(metadata) is { } versions ? ProvenBy(receipt, versions) : null);
                var fields = ReceiptText.Fields(report, receipt.Subject.Entry);
                session.Output.Result(report, CliJson.Default.ReceiptReport, console => console.WriteFields(fields));
                return Task.FromResult(ExitCode.Ok);
            });
    }

    /// <summary>The versions of metadata in a file, except erased ones.</summary>
    /// <exception cref="CliException">It has no versions, or the receipt does not prove one of them.</exception>
    private static MetadataVersionDetails[] ProvenBy(LedgerReceipt receipt, string path)
    {
        IReadOnlyList<MetadataVersionDetails>? versions;
        try
        {
            versions = JsonSerializer.Deserialize(InputFile.ReadAllText(path), SynodJson.Default.MetadataHistory)?.Versions;
        }
        catch (JsonException exception)
        {
            throw CliException.Usage($"{path} is not the output of 'synod transaction metadata --json': {exception.Message}", exception);
        }

        if (versions is null or [] || versions.Contains(null))
        {
            throw CliException.Usage($"{path} is not the output of 'synod transaction metadata --json'.");
        }

        var kept = versions.Where(version => version.Metadata is not null).ToArray();
        return Array.Find(kept, version => !version.IsProvenBy(receipt)) is { } unproven
            ? throw new CliException(
                ExitCode.VerificationFailed, $"The receipt does not prove revision {unproven.Revision} of the metadata in {path}.")
            : kept;
    }
}

/// <summary>Describes a verified receipt in words.</summary>
internal static class ReceiptText
{
    /// <param name="proven">Versions of metadata that it proves; null if none were given.</param>
    public static ReceiptReport Describe(LedgerReceipt receipt, IReadOnlyList<MetadataVersionDetails>? proven)
    {
        var (entry, proof) = receipt.Subject;
        var part = Part(receipt.Subject);
        return new ReceiptReport(
            true,
            ShardOrigin.TryParse(proof.Checkpoint.Origin, out var origin) ? origin.Shard.Ledger.Value : proof.Checkpoint.Origin,
            part.Shard,
            part.Index,
            part.TreeSize,
            part.Timestamp,
            TransactionOf(entry),
            part.Says,
            part.Transfers,
            entry is TransactionEntry { Reference.Value: { Length: > 0 } reference } ? reference : null,
            part.SignedBy,
            part.CheckpointHeight,
            part.Root,
            receipt is { Subject.Entry: ResolutionEntry, Decision: { } reservation } ? Part(reservation) : null,
            receipt.Legs.Count > 0 ? [.. receipt.Legs.Select(Part)] : null,
            entry is MetadataChanged || proven is not null ? [.. VersionsOf(receipt, proven ?? [])] : null,
            part.Witnesses)
        {
            Timeline = Timeline.Of(proof.Checkpoint.Origin).Id,
            GrantChanges = part.GrantChanges,
        };
    }

    /// <summary>The report's fields, for a person.</summary>
    public static (string Name, string? Value)[] Fields(ReceiptReport report, Entry subject) =>
    [
        ("verified", "yes"),
        ("ledger", $"{report.Ledger}, shard {report.Shard}"),
        ("timeline", report.Timeline),
        ("entry", $"index {report.Index} of {report.TreeSize}, block time {report.Timestamp}"),
        ("says", WithCaptures(report.Says, subject)),
        .. Fields(report.Transfers),
        ("reference", report.Reference),
        ("signed by", report.SignedBy),
        .. CosignatureReport.Fields(report.Witnesses),
        ("checkpoint", CheckpointText(report.CheckpointHeight, report.Root)),
        .. (report.Versions ?? []).Select(version => ($"revision {version.Revision}", (string?)TextOf(version))),
        .. report.Reservation is { } reservation ? Fields("reserved", reservation) : [],
        .. (report.Legs ?? []).SelectMany(leg => Fields("leg", leg)),
    ];

    // Programs may compare the sentence in the JSON, so only the text for people speaks of captures.
    private static string WithCaptures(string says, Entry entry) => entry switch
    {
        PendingVoided { Additions.Capture: not null, ReplacedBy: not null } => $"{says}; its captures stay posted",
        PendingVoided { Additions.Capture: not null } end =>
            $"the rest of the pending transaction {end.Id} was voided; its captures stay posted",
        PendingExpired { Additions.Capture: not null } end =>
            $"the rest of the pending transaction {end.Id} expired; its captures stay posted",
        PendingPosted { Additions.Capture: not null } => $"{says}; these amounts are in addition to its captures",
        TransactionPosted { Additions.Capture.IsLast: true } => $"{says}; it ends that pending transaction",
        HoldReleased leg => $"the leg of transaction {leg.Id} was given back; any captures stay posted",
        _ => says,
    };

    private static IEnumerable<VersionReport> VersionsOf(LedgerReceipt receipt, IReadOnlyList<MetadataVersionDetails> proven) =>
        receipt.MetadataVersions.Select((version, revision) => new VersionReport(
            revision, version.Proof.Index, version.Entry.Timestamp.ToString(), MetadataCommitment.In(version.Entry)?.ToString(),
            proven.FirstOrDefault(given => given.Revision == revision)?.Metadata));

    private static string TextOf(VersionReport version) => $"since {version.Timestamp}, index {version.Index}: "
        + (version.Commitment is null ? "no metadata" : version.Metadata is { } pairs ? Texts.Pairs(pairs) : $"hash {version.Commitment}");

    private static (string, string?)[] Fields(string name, ReceiptPartReport part) =>
    [
        (name, $"shard {part.Shard}, index {part.Index} of {part.TreeSize}, block time {part.Timestamp}"),
        .. Fields(part.Transfers),
        ("", $"signed by {part.SignedBy}"),
        .. CosignatureReport.Fields(part.Witnesses),
        ("", CheckpointText(part.CheckpointHeight, part.Root)),
    ];

    // A witnessed checkpoint names no block.
    private static string CheckpointText(ulong height, string root) => height == 0 ? $"root {root}" : $"block {height}, root {root}";

    private static IEnumerable<(string, string?)> Fields(IReadOnlyList<TransferReport> transfers) =>
        transfers.Select(t => ("", (string?)$"debit {t.Debit}, credit {t.Credit}, {t.Amount}"));

    private static ReceiptPartReport Part<T>(ProvenEntry<T> proven)
        where T : Entry
    {
        var (entry, proof) = proven;
        return new ReceiptPartReport(
            ShardOrigin.TryParse(proof.Checkpoint.Origin, out var origin) ? $"{origin.Shard.Number}" : "?",
            proof.Index,
            proof.Checkpoint.TreeSize,
            entry.Timestamp.ToString(),
            Says(entry) + (entry.Additions?.EffectiveAt is { } date ? $", with effect from {date}" : "")
                + (entry.Additions?.Total is { } total ? $", with a total of {total}" : "")
                + string.Concat(entry.Additions?.Bounds?.Select(bound => $", within {TypedBound.TextOf(bound)}") ?? [])
                + string.Concat(entry.Additions?.GrantChanges?.Select(
                    change => $", {change.Amount} of grant {change.Transaction} {Texts.Of(change.Kind)} (expiry {change.ExpiresAt})") ?? [])
                + (entry.Additions?.IsPastOverdraft == true ? ", and no overdrafts were asked" : ""),
            [.. TransfersOf(entry).Select(t => new TransferReport(t.Debit.Value, t.Credit.Value, t.Amount.ToString()))],
            SignersOf(proof),
            proof.Checkpoint.Height,
            proof.Checkpoint.Root.ToString(),
            CosignatureReport.Of(proof))
        {
            GrantChanges = GrantChangeReport.Of(entry),
        };
    }

    /// <summary>The members that have signed, or else the key.</summary>
    public static string SignersOf(VerifiedReceipt proof) => proof.Key.Members is { Members.Count: var members }
        ? $"{string.Join(", ", proof.Signers)} ({proof.Signers.Count} of {members})"
        : $"{proof.Key.Name}+{proof.Key.KeyId:x8}";

    private static string Says(Entry entry) => entry switch
    {
        TransactionPosted { Reverses: { } reversed, Additions.Refund.IsLast: false } posted =>
            $"transaction {posted.Id} was posted; it undoes a part of {reversed}",
        TransactionPosted { Reverses: { } reversed } posted => $"transaction {posted.Id} was posted; it undoes {reversed}",
        TransactionPosted { Additions.Capture: { } capture } posted =>
            $"transaction {posted.Id} was posted, a part of the reservation {capture.Reservation}",
        TransactionPosted posted => $"transaction {posted.Id} was posted",
        TransactionReserved { Additions.PostAt: { } date } reserved => $"transaction {reserved.Id} was reserved, to be posted at {date}",
        TransactionReserved reserved =>
            $"transaction {reserved.Id} was reserved {(reserved.Expiry is { } expiry ? $"until {expiry}" : "without end")}"
            + (reserved.Original is { } original ? $", as a refund of {original}" : ""),
        MetadataChanged changed => $"the metadata of transaction {changed.Id} was changed: revision {changed.Revision}",
        GrantExpiryChanged changed => $"the expiry of grants of transaction {changed.Id} was changed to {changed.ExpiresAt}",
        GrantKept kept => $"the expired grant {kept.Id} of account {kept.Grant.Holder} is kept for open reservations: nothing moved",
        PendingPosted posted => $"the reservation {posted.Id} was posted",
        PendingVoided { ReplacedBy: { } successor } replaced => $"the reservation {replaced.Id} was replaced by {successor}",
        PendingVoided voided => $"the reservation {voided.Id} was voided: nothing moved",
        PendingExpired expired => $"the reservation {expired.Id} expired: nothing moved",
        TransactionPrepared prepared => $"the leg of transaction {prepared.Id} is held for shard {prepared.Home} to decide",
        HoldCommitted committed => $"the leg of transaction {committed.Id} was posted",
        HoldReleased released => $"the leg of transaction {released.Id} was given back: nothing moved",
        TransactionAborted aborted => $"attempt {aborted.Attempt} at transaction {aborted.Id} was aborted: nothing moved",
        TimePassed passed => $"nothing else happened up to {passed.Timestamp}",
        AccountChanged changed => $"account {changed.Id} was changed: {Texts.Status(changed.Status)}, overdraft "
            + $"{changed.Overdraft}, revision {changed.Revision}"
            + string.Concat(changed.DebitLimits?.Select(limit => $", at most {limit.Amount} a {LimitPeriods.NameOf(limit.Per)}") ?? []),
        DayBegun day => $"a day for debit limits begins, and ends at {day.DayEndsAt}",
        LimitPeriodSet set => $"the {LimitPeriods.NameOf(set.Per)} of the debit limit of account {set.Id} ends at {set.EndsAt}",
        LimitsPassed passed => $"transaction {passed.Id} passes debit limits, and does not count",
        LimitWarned { Limit: { HasRefused: true } limit } =>
            $"the debit limit of account {limit.Account} for the {LimitPeriods.NameOf(limit.Per)} has refused a transaction",
        LimitWarned warned => $"account {warned.Limit.Account} is near its debit limit for the {LimitPeriods.NameOf(warned.Limit.Per)}",
        BooksClosed closed => $"the books were closed before {closed.Before}",
        SettingChanged changed => $"the setting {changed.Name} was changed",
        ChartSet set => $"the chart of accounts was set: revision {set.Chart.Revision}",
        ClosedBalanceStated stated =>
            $"account {stated.Id} had {Texts.Money(stated.Balance, stated.Asset)} in the closed books before {stated.Before}",
        BalanceStated stated => $"account {stated.Id} had {Texts.Money(stated.Totals.Balance(stated.NormalSide), stated.Asset)}",
        AccountOpened opened => $"account {opened.Id} was opened: {opened.Asset}, {Texts.Side(opened.NormalSide)}, "
            + $"overdraft {opened.Overdraft}",
        LedgerCreated created => $"ledger {created.Name} was created with {created.Layout}",
        LedgerStateChanged changed => $"ledger {changed.Name} is {Texts.Of(changed.State)} from here on",
        ShardStateChanged changed => $"the shard is {Texts.Of(changed.State)} from here on",
        SignerChanged changed => $"the checkpoints of {changed.Origin} are signed with another key from here on",
        AcceptorsChanged changed => $"the acceptors {string.Join(", ", changed.Acceptors)} decide the blocks after this one",
        AuthorsNamed named => $"the authors of the {named.Entries} entries before it",
        OrderTaken taken => $"order {taken.Number} of member {taken.Member} begins here",
        ShardOpened opened => $"the chain of {opened.Shard} begins here",
        _ => throw new ArgumentException($"{entry.GetType().Name} is not a kind of entry.", nameof(entry)),
    };

    /// <summary>The transaction that an entry belongs to; null for none.</summary>
    public static string? TransactionOf(Entry entry) => entry switch
    {
        TransactionEntry creation => creation.Id.Value,
        ResolutionEntry resolution => resolution.Id.Value,
        TransactionPrepared prepared => prepared.Id.Value,
        HoldEnded ended => ended.Id.Value,
        TransactionAborted aborted => aborted.Id.Value,
        MetadataChanged changed => changed.Id.Value,
        GrantExpiryChanged changed => changed.Id.Value,
        GrantKept kept => kept.Id.Value,
        _ => null,
    };

    private static IReadOnlyList<Transfer> TransfersOf(Entry entry) => entry switch
    {
        TransactionEntry creation => creation.Transfers,
        PendingPosted posted => posted.Transfers,
        TransactionPrepared prepared => prepared.Transfers,
        HoldCommitted committed => committed.Transfers,
        _ => [],
    };
}
