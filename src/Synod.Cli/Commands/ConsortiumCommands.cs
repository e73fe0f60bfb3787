using System.CommandLine;
using Spectre.Console;
using Synod.Client;
using Synod.Hosting;
using Synod.Proofs;
using Synod.Storage.Sqlite;

namespace Synod.Cli;

/// <summary><c>synod consortium</c>: a ledger of members who do not trust each other (docs/operate/consortium.md).</summary>
internal static class ConsortiumCommands
{
    public static Command Build(CommonOptions options) => new("consortium", "Run a ledger jointly with other organisations.")
    {
        BuildInit(options), BuildJoin(options), BuildChange(options), BuildStatus(options), BuildVerify(options),
    };

    private static Command BuildInit(CommonOptions options)
    {
        var name = Parsed.Argument("NAME", "Your member name: 1 to 32 characters of a-z, 0-9 and -.", ParseName);
        var address = Parsed.Required(
            "--address", "HOST:PORT", "The address at which other members reach your server's --member-port.",
            text => Member.TryReadAddress(text, out _, out _) ? text : throw new FormatException(Member.AddressRule));
        var data = Parsed.Option("--data", "DIR", "Your server's data directory. Default: ./data.", Parsed.FileName, () => "./data");
        var renew = new Option<bool>("--new-key") { Description = "Add a key for the next member list. Earlier keys are kept." };
        return new Command("init", "Create your member key if it is missing, and print your line of the member list.")
        {
            name, address, data, renew,
        }.Does(options, session =>
        {
            var path = MemberFiles.KeyOf(session.Get(data), session.Get(name));
            DurableFile.CreateDirectory(session.Get(data), secret: true);
            if (session.Get(renew) && File.Exists(path))
            {
                SigningKeyFile.AddKey(path);
            }

            using var file = SigningKeyFile.Open(path, storeIsNew: true);
            session.CheckOwner(path);
            var newest = file.Keys.All.Last().PublicKey;
            var report = new MemberLineReport(path, MemberList.LineOf(session.Get(name), session.Get(address), newest.Span));
            session.Output.Note($"Your key is in {path}. Keep a copy in a safe place, or back up with --with-key.");
            session.Output.Result(report, CliJson.Default.MemberLineReport, _ => session.Host.Out.Write(report.Line + "\n"));
            return Task.FromResult(ExitCode.Ok);
        });
    }

    private static Command BuildJoin(CommonOptions options)
    {
        var file = Parsed.Argument("FILE", "The member list, the same for all members.", Parsed.FileName);
        var name = Parsed.Required("--as", "NAME", "The member whose key your server has.", ParseName);
        var trust = Parsed.Option<string?>(
            "--trust", "FILE", "The ledger's key history. Required for every member list except the first.", Parsed.FileName, () => null);
        return options.Online(new Command("join", "Join your server to a consortium. Safe to retry.") { file, name, trust })
            .Does(options, async session =>
            {
                var list = ReadList(session.Get(file));
                var written = await (session.Get(trust) is { } history
                    ? session.Client.JoinChangedConsortiumAsync(list, session.Get(name), InputFile.ReadAllText(history), session.Cancel)
                    : session.Client.JoinConsortiumAsync(list, session.Get(name), session.Cancel));
                var key = VerifierKey.For(list.Origin, list.Key);
                var report = new JoinReport(
                    written.Value.Name.Value, session.Get(name), written.IsNew, list.Hash.ToString(), key.ToString());
                session.Output.Result(report, CliJson.Default.JoinReport, console => console.WriteFields(
                    ("ledger", report.Ledger + (written.IsNew ? "" : " (already joined)")),
                    ("as", report.As),
                    ("members", string.Join(", ", list.Members.Select(member => member.Name))),
                    ("list", report.List)));
            });
    }

    private static Command BuildChange(CommonOptions options)
    {
        var file = Parsed.Argument<string?>("FILE", "The new member list, the same for all members.", Parsed.FileName);
        file.Arity = ArgumentArity.ZeroOrOne;
        var afterStop = new Option<bool>("--after-stop")
        {
            Description = "Change the members of a ledger that can no longer reach consensus. All keys must be new. "
                + "This can lose a block, and cannot be cancelled.",
        };
        var cancel = new Option<bool>("--cancel") { Description = "Withdraw your request to change the members of --ledger." };
        return options.Online(new Command("change", "Request a new member list. Each current member runs this command.")
        {
            file, afterStop, cancel, options.OptionalLedger,
        }).Does(options, async session =>
        {
            var consortium = await ((session.Get(file), session.Get(cancel), session.Get(afterStop), session.OptionalLedger) switch
            {
                ({ } path, false, var isStopped, _) => session.Client.ChangeMembersAsync(ReadList(path), isStopped, session.Cancel),
                (null, true, false, { } ledger) => session.Client.CancelMemberChangeAsync(ledger, session.Cancel),
                _ => throw CliException.Usage("Give either the FILE of the new member list, or only --cancel and --ledger."),
            });
            session.Output.Result(consortium, SynodJson.Default.ConsortiumDetails, console =>
            {
                WriteNext(console, session.Get(cancel) ? null : consortium.Next);
                session.Host.Out.Write(
                    session.Get(cancel) ? "This member requests no change now. A quorum of the others can still make one.\n"
                    : consortium.Next is null ? "The members have agreed on this list.\n"
                    : "The other members must request this change too. "
                        + $"'synod consortium status LEDGER{session.ServerArgument}' shows its progress.\n");
            });
        });
    }

    private static Command BuildStatus(CommonOptions options)
    {
        var name = Parsed.Argument("LEDGER", "The ledger name.", LedgerName.Parse);
        return options.Online(new Command("status", "Show members, and save evidence of faults in the current directory.") { name })
            .Does(options, async session =>
            {
                var consortium = await session.Client.ReadMembersAsync(session.Get(name), session.Cancel);
                var rows = consortium.Members.Select(member => RowOf(member, consortium.As, session.Host.Clock)).ToArray();
                session.Output.Result(consortium, SynodJson.Default.ConsortiumDetails, console =>
                {
                    console.WriteTable(["member", "connected", ">block", "last vote", ">answers in", ">clock"], rows);
                    WriteNext(console, consortium.Next);
                    foreach (var member in consortium.Members.Where(member => member.Lie is not null))
                    {
                        session.Host.Out.Write($"{ParseName(member.Name)} LIES: {member.Lie!.Says} ({Save(member)})\n");
                    }

                    session.Host.Out.Write(Verdict(consortium) + "\n");
                });
                return consortium.Spare >= 0 ? ExitCode.Ok : ExitCode.Unavailable;
            });
    }

    private static Command BuildVerify(CommonOptions options)
    {
        var path = Parsed.Argument("FILE", "The evidence file.", Parsed.FileName);
        var keys = KeyOption.Create(true, "A trusted verifier key of the ledger, or a file of such keys.");
        return new Command("verify", "Verify evidence against a member offline.") { path, keys }
            .Does(options, session =>
            {
                var (origin, faulty, slot, lie, _) = ProofFiles.Verify(
                    session, path, keys, (_, trusted) => Evidence.Verify(InputFile.ReadAllText(session.Get(path)), trusted));
                session.Output.Result(
                    new EvidenceReport(true, origin, faulty, slot, lie), CliJson.Default.EvidenceReport,
                    console => console.WriteFields(("verified", "yes"), ("ledger", origin), ("liar", faulty), ("signed", lie)));
                return Task.FromResult(ExitCode.Ok);
            });
    }

    public static string ParseName(string text) => Member.IsName(text) ? text : throw new FormatException(Member.NameRule);

    private static MemberList ReadList(string path)
    {
        try
        {
            var list = MemberList.Parse(InputFile.ReadAllText(path));
            _ = MemberBlocks.LedgerOf(list);
            return list;
        }
        catch (FormatException exception)
        {
            throw CliException.Usage($"{path} is not a valid member list. {exception.Message}", exception);
        }
    }

    private static string[] RowOf(MemberDetails member, string? self, TimeProvider clock) =>
    [
        member.Name,
        (member.Name == self ? "this one" : member.Connected ? "yes" : "no")
            + (member is { Connected: true, TakesPart: false } ? ", waits" : ""),
        member.Height is { } height ? Texts.Number(height) : "",
        member.LastVote is not { } vote ? ""
            : clock.GetUtcNow() - vote.ToDateTimeOffset() < TimeSpan.FromSeconds(5) ? "now" : vote.ToString(),
        member is { Connected: true, AnswersInMs: { } time } ? Texts.Number(time) + " ms" : "",
        member.ClockAheadSeconds is { } ahead and not 0 ? $"{Texts.Number(Math.Abs(ahead))} s {(ahead > 0 ? "ahead" : "behind")}" : "",
    ];

    private static void WriteNext(IAnsiConsole console, NextMembersDetails? next)
    {
        if (next is not null)
        {
            console.WriteFields(("next list", next.List), ("agreed", NamesOf(next.Agreed)), ("missing", NamesOf(next.Missing)));
        }

        static string NamesOf(IReadOnlyList<string> names) => names.Count == 0 ? "none" : string.Join(", ", names);
    }

    private static string Save(MemberDetails faulty)
    {
        var path = $"{faulty.Name}-{faulty.Lie!.Height}.evidence";
        try
        {
            if (!File.Exists(path))
            {
                DurableFile.WriteAllText(path, faulty.Lie.Evidence);
            }

            return path;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return $"cannot write {path}: use --json to print the evidence";
        }
    }

    private static string Verdict(ConsortiumDetails consortium) => consortium switch
    {
        { As: null } => "This server is not a member. It has a read-only copy of the ledger.",
        { Spare: < 0, Next: not null } => "This member accepts no writes until the change of members is complete.",
        { Spare: < 0 } => $"The ledger is halted until {-consortium.Spare} more of its members take part.",
        { Spare: 0 } => "The ledger is running. It halts if one more member fails.",
        _ => $"The ledger is running, and tolerates the failure of {consortium.Spare} more of its members.",
    };
}

/// <summary>A member's key, and its line of the list.</summary>
internal sealed record MemberLineReport(string KeyFile, string Line);

/// <summary>A ledger that was joined, with the hash of its list and its verifier key.</summary>
internal sealed record JoinReport(string Ledger, string As, bool IsNew, string List, string Key);

/// <summary>Verified evidence.</summary>
internal sealed record EvidenceReport(bool Verified, string Origin, string Liar, ulong Height, string Lie);
