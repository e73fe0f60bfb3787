using System.CommandLine;
using System.Security.Cryptography;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>
/// The options with which a restore and a promotion say whether acknowledged blocks may be lost (docs/operate/timelines.md).
/// </summary>
internal sealed class DataLossOptions
{
    private const string SayWhich = "Give either --after-loss or --nothing-lost. "
        + "Use --after-loss unless the original service was stopped before this copy got its last block.";

    private readonly Option<bool> _afterLoss = new("--after-loss")
    {
        Description = "Recover with data loss: the original service may have had later blocks. "
            + "Starts a new timeline, so that their receipts, event ids and cursors are not mistaken for those of new entries.",
    };

    private readonly Option<bool> _nothingLost = new("--nothing-lost")
    {
        Description = "Declare that the original service was stopped first and that this copy has all its blocks, as in a planned "
            + "move. Keeps the origin.",
    };

    private readonly Option<bool> _force = new("--force")
    {
        Description = "Continue even if a read replica has newer blocks than the backup, lacks a ledger, keeps deleted ledgers, "
            + "or has a source that is still serving, or if a cut drops a change of signing key or timeline.",
    };

    private Option<bool>[] All => [_afterLoss, _nothingLost, _force];

    /// <summary>Says what a new timeline means for others, if one begins.</summary>
    public static void Announce(CommandSession session, Timeline? begun)
    {
        if (begun is not null)
        {
            session.Output.Note(
                "The first start begins a new timeline. The original service shuts down if it finds this timeline at the address of one of "
                + "its read replicas, so omit --replace for a restore drill. Give verifiers the new output of 'synod signing-key history'. "
                + "Without it, they accept receipts of lost entries, and older versions reject new receipts.");
        }
    }

    public void AddTo(Command command) => Array.ForEach(All, command.Add);

    public bool IsAfterLoss(CommandSession session) => session.Get(_afterLoss);

    /// <summary>The name of an option that is given; null for none.</summary>
    /// <exception cref="CliException">They contradict each other.</exception>
    public string? Given(CommandSession session) => session.Get(_afterLoss) && session.Get(_nothingLost)
        ? throw CliException.Usage(SayWhich)
        : Array.Find(All, session.Get)?.Name;

    /// <summary>Ends a script that has said neither, before the command's long steps.</summary>
    public void RequireAnswer(CommandSession session)
    {
        if (session.Host.In is null && Declared(session) is null)
        {
            throw CliException.Usage(SayWhich);
        }
    }

    /// <summary>The timeline that begins; null if nothing was lost. A person who has said neither is asked.</summary>
    /// <exception cref="CliException">A script has said neither.</exception>
    public Timeline? Decide(CommandSession session) => Declared(session) ?? Ask(session.Host) ? NewTimeline() : null;

    /// <summary>Ends the command if there are dangers. One refusal names them all, since <c>--force</c> accepts them all.</summary>
    public void RefuseUnlessForced(CommandSession session, IReadOnlyList<(string Text, string Advice)> dangers)
    {
        if (dangers.Count > 0)
        {
            var text = string.Join(' ', dangers.Select(one => one.Text));
            var advice = string.Join(' ', dangers.Select(one => one.Advice).Distinct());
            session.Output.Note(session.Get(_force)
                ? "Warning: " + text
                : throw new CliException(ExitCode.Refused, $"{text} {advice} To continue anyway, add --force."));
        }
    }

    // True for a loss, and null if neither option is given.
    private bool? Declared(CommandSession session) => session.Get(_afterLoss) || session.Get(_nothingLost) ? session.Get(_afterLoss) : null;

    private static bool Ask(CliHost host)
    {
        if (host.In is null)
        {
            throw CliException.Usage(SayWhich);
        }

        host.Error.Write("Could the original service have had later blocks? Yes means --after-loss, no means --nothing-lost. [Y/n] ");
        return host.In.ReadLine()?.Trim().ToLowerInvariant() switch
        {
            "" or "y" or "yes" => true,
            "n" or "no" => false,
            _ => throw CliException.Usage(SayWhich),
        };
    }

    private static Timeline NewTimeline() =>
        Timeline.FromId(RandomNumberGenerator.GetHexString(8, lowercase: true)) is { IsFirst: false } drawn ? drawn : NewTimeline();
}
