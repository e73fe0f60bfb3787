using System.CommandLine;
using Spectre.Console;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Storage.Postgres;

namespace Synod.Cli;

/// <summary>The acceptors of a store.</summary>
/// <param name="Acceptors">The current acceptors, and those that the change adds.</param>
/// <param name="Change">The stage of the change that is under way; null for none.</param>
/// <param name="SurviveALoss">True if a majority would remain after the loss of one more acceptor.</param>
/// <param name="Verdict">The same in one sentence.</param>
internal sealed record AcceptorsReport(IReadOnlyList<AcceptorReport> Acceptors, string? Change, bool SurviveALoss, string Verdict);

/// <summary>An acceptor: <c>ready</c>, <c>joining</c>, <c>leaving</c>, or <c>lost</c> with the reason.</summary>
internal sealed record AcceptorReport(int Number, string Status, string At, string? Reason);

/// <summary><c>synod acceptors</c>: shows the copies of a store, and asks its service to change them (docs/operate/acceptors.md).</summary>
internal sealed class AcceptorCommands
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly TablesOption _tables = new();
    private readonly Option<string> _data = Parsed.Option(
        "--data", "DIR", "The service's data directory; in a cluster, that of any node. Default: ./data.", Parsed.Path);

    private readonly Option<bool> _noWait = new("--no-wait")
    {
        Description = "Exit once the change is recorded, without waiting for it to finish.",
    };

    public static Command Build(CommonOptions options)
    {
        var list = new AcceptorCommands();
        var command = new Command("acceptors", "Show a store's acceptors, or replace, add or remove some while the service runs.")
        {
            new AcceptorCommands().BuildReplace(options),
            new AcceptorCommands().BuildAdd(options),
            new AcceptorCommands().BuildRemove(options),
            new AcceptorCommands().BuildRename(options),
            new AcceptorCommands().BuildCancel(options),
            new AcceptorCommands().BuildForget(options),
        };
        return list.WithLocation(command).Does(options, async session =>
        {
            var store = await list.OpenAsync(session);
            try
            {
                await store.RefreshAsync(session.Cancel);
            }
            catch (NoQuorumException)
            {
                session.Output.Note(
                    "No majority of the acceptors responds. "
                    + "This list is the last one that this directory recorded, and may be out of date.");
            }

            await ShowAsync(session, store);
        });
    }

    private static Argument<int[]> Numbers(string description) =>
        Parsed.Arguments("NUMBER", description, ArgumentArity.OneOrMore.MaximumNumberOfValues, Parsed.Whole<int>);

    private static Option<string[]> At(string description) => new("--at")
    {
        Description = $"{description}: a directory, a node as HOST or HOST:PORT, or a connection to Azure tables or PostgreSQL.",
        HelpName = "PLACE",
    };

    private Command BuildReplace(CommonOptions options)
    {
        var numbers = Numbers("The numbers of the acceptors to replace.");
        var at = At("The location of each new acceptor, if it changes");
        var homeLost = new Option<bool>("--home-lost")
        {
            Description = "Declare that the store's primary storage account is lost permanently, with its API keys. "
                + "The account in --at takes its place.",
        };
        var command = new Command("replace", "Replace acceptors with new ones, which get new numbers.") { numbers, at, homeLost, _noWait };
        return WithLocation(command).Does(options, async session =>
        {
            var removed = session.Get(numbers);
            var places = session.Get(at) ?? [];
            if (removed.Distinct().Count() < removed.Length || (places.Length > 0 && places.Length != removed.Length))
            {
                throw CliException.Usage("Name each acceptor once, and give --at once for each, or not at all.");
            }

            var location = Locate(session);
            if (session.Get(homeLost))
            {
                await MoveHomeAsync(session, location, removed[0], places);
                return;
            }

            var store = places.Length == 1
                ? await location.OpenToReplaceAsync(session, removed[0])
                : await location.OpenAcceptorsAsync(session);
            await ChangeAsync(session, store, removed, places.Length > 0 ? places : new string?[removed.Length]);
        });
    }

    private async Task MoveHomeAsync(CommandSession session, StoreLocation location, int lost, string[] places)
    {
        if (location is not StoreOnTables tables || places is not [var place])
        {
            throw CliException.Usage("--home-lost takes one acceptor, its new account as --at, and the other accounts as --store.");
        }

        await ChangeAsync(session, await tables.MoveHomeAsync(session, lost, place), [lost], places);
    }

    private Command BuildAdd(CommonOptions options)
    {
        var at = At("The location of each new acceptor");
        at.Required = true;
        return WithLocation(new Command("add", "Add acceptors, for example two to grow from three to five.") { at, _noWait })
            .Does(options, async session => await ChangeAsync(session, await OpenAsync(session), [], session.Get(at)));
    }

    private Command BuildRemove(CommonOptions options)
    {
        var numbers = Numbers("The numbers of the acceptors to remove.");
        return WithLocation(new Command("remove", "Remove acceptors, for example two to shrink from five to three.") { numbers, _noWait })
            .Does(options, async session => await ChangeAsync(session, await OpenAsync(session), session.Get(numbers), []));
    }

    private Command BuildRename(CommonOptions options)
    {
        var numbers = Numbers("The numbers of the acceptors that have new addresses.");
        var at = new Option<string[]>("--at")
        {
            Description = "Each new address: a node as HOST or HOST:PORT, or a connection to Azure tables or PostgreSQL.",
            HelpName = "PLACE",
        };
        var command = new Command("rename", "Give acceptors new addresses, which must answer and have all their votes.") { numbers, at };
        return WithLocation(command).Does(options, async session =>
        {
            var renamed = session.Get(numbers);
            var names = session.Get(at) ?? [];
            if (renamed.Distinct().Count() < renamed.Length || names.Length != renamed.Length)
            {
                throw CliException.Usage("Name each acceptor once, and give --at once for each.");
            }

            AcceptorPlace[] places = [.. renamed.Zip(names, (number, name) => new AcceptorPlace(number, name))];
            var location = Locate(session);
            if (location is StoreOnTables tables)
            {
                var store = await tables.RenameAsync(places, session.Cancel);
                NoteSecrets(session, [.. store.Plan.All.Where(place => renamed.Contains(place.Number))]);
                session.Output.Note("Restart one server or silo at a time with the new --store, and give it to backups and client apps.");
                await ShowAsync(session, store);
                return;
            }

            var nodes = location as StoreOnNodes
                ?? throw CliException.Usage(
                    $"'{DataOf(session)}' is not the data directory of a cluster node (--machines). For a database, give --store.");
            var machines = session.Keep(nodes.Open());
            await machines.RenameAsync(places, session.Cancel);
            await ShowAsync(session, machines.Acceptors);
        });
    }

    private Command BuildCancel(CommonOptions options) =>
        WithLocation(new Command("cancel", "Cancel the acceptor change that is in progress.")).Does(options, async session =>
        {
            var store = await OpenAsync(session);
            NoteUnused(session, store, await store.CancelAsync(session.Cancel));
            await ShowAsync(session, store);
        });

    private Command BuildForget(CommonOptions options)
    {
        var numbers = Numbers("The numbers of retired acceptors whose data has been destroyed.");
        var command = new Command("forget", "Stop warning about retired acceptors that no longer exist.") { numbers };
        return WithLocation(command).Does(options, async session =>
        {
            var store = await OpenAsync(session);
            await store.ForgetAsync(session.Get(numbers), session.Cancel);
            await ShowAsync(session, store);
        });
    }

    private string DataOf(CommandSession session) => session.Get(_data) ?? "./data";

    private Command WithLocation(Command command)
    {
        command.Add(_data);
        command.Add(_tables.Stores);
        command.Add(_tables.ServiceId);
        return command;
    }

    private StoreLocation Locate(CommandSession session) =>
        _tables.Locate(session, session.Get(_data)) ?? StoreLocation.OfDirectory(DataOf(session));

    private Task<StoreAcceptors> OpenAsync(CommandSession session) => Locate(session).OpenAcceptorsAsync(session);

    private async Task ChangeAsync(CommandSession session, StoreAcceptors store, IReadOnlyList<int> removed, IReadOnlyList<string?> added)
    {
        var location = Locate(session);
        var format = location.FormatOf(store);
        var requested = await store.RequestChangeAsync(removed, added, session.Cancel);
        FormatOptions.NoteRaise(session, format);
        NoteSecrets(session, requested.Incoming);
        if (location.IsReplica)
        {
            session.Output.Note(
                "This is the directory of a read replica, which keeps only one copy. "
                + $"The change starts after you run 'synod promote' and serve the directory. {HowToCancel(store)}");
        }
        else if (!session.Get(_noWait) && await WaitAsync(session, store, requested))
        {
            NoteUnused(session, store, requested.Acceptors.Except(requested.Next));
        }

        await ShowAsync(session, store);
    }

    /// <returns>False if no service has begun the change.</returns>
    private static async Task<bool> WaitAsync(CommandSession session, StoreAcceptors store, AcceptorPlan requested)
    {
        var clock = TimeProvider.System;
        var timeout = Timeouts.Acceptor + (2 * store.PollInterval);
        var start = clock.GetTimestamp();
        var check = new QuorumCheck(store, requested.Incoming, Timeouts.Acceptor, clock);
        while (store.Plan is var plan && plan.Set == requested.Set)
        {
            if (!plan.Next.SequenceEqual(requested.Next))
            {
                throw new CliException(ExitCode.Refused, "The change was cancelled.");
            }

            if (clock.GetElapsedTime(start) > timeout)
            {
                if (plan.Stage == ChangeStage.Wished)
                {
                    session.Output.Note("The change is recorded, but no running service has started it. It starts when a service runs.");
                    return false;
                }

                RequireIncoming(store, plan, await check.FindProblemsAsync(session.Cancel));
                await store.ReadProgressAsync(session.Cancel);
                session.Output.Note($"The change is {plan.Stage.ToString().ToLowerInvariant()}. {store.Progress}".TrimEnd());
                start = clock.GetTimestamp();
            }

            await Task.Delay(Pause, clock, session.Cancel);
            await store.RefreshAsync(session.Cancel);
        }

        return store.Plan.Set > requested.Set + 1 || store.Plan.Acceptors.SequenceEqual(requested.Next)
            ? true
            : throw new CliException(ExitCode.Refused, "The change was cancelled.");
    }

    private static void RequireIncoming(StoreAcceptors store, AcceptorPlan plan, IReadOnlyList<string?> found)
    {
        var silent = plan.Incoming.Zip(found, (place, why) => store.LossProblem(place.Number) ?? why).OfType<string>();
        if (plan.Stage == ChangeStage.Copying && silent.ToArray() is { Length: > 0 } problems)
        {
            throw new CliException(
                ExitCode.Unavailable,
                $"{string.Join(' ', problems)} The change continues when the new acceptors respond. {HowToCancel(store)}");
        }
    }

    // Without its store, the command would act on ./data.
    private static string HowToCancel(StoreAcceptors store) =>
        $"To withdraw it, run 'synod acceptors cancel {store.CommandArguments?.Store}'.";

    private static void NoteSecrets(CommandSession session, IReadOnlyList<AcceptorPlace> stored)
    {
        if (stored.Any(place => place.At.StartsWith("https://", StringComparison.OrdinalIgnoreCase)))
        {
            session.Output.Note(
                "The store keeps no account keys. A process without a role in the new account needs its connection string as --store.");
        }

        if (stored.Any(place => PostgresUrl.IsOne(place.At)))
        {
            session.Output.Note(
                "The store keeps no passwords. For a new server or user, every process needs the password in its passfile or PGPASSWORD. "
                + "Delete a retired schema only when no process has it as --store or --index-blobs.");
        }
    }

    private static void NoteUnused(CommandSession session, StoreAcceptors store, IEnumerable<AcceptorPlace> unused)
    {
        foreach (var place in unused)
        {
            session.Output.Note($"Acceptor {place.Number} in '{store.Describe(place)}' is no longer used. {store.AdviceOn(place)}");
        }
    }

    private static async Task ShowAsync(CommandSession session, StoreAcceptors store)
    {
        var plan = store.Plan;
        await store.ReadProgressAsync(session.Cancel);
        var copies = await new AcceptorCheck(store, Timeouts.Acceptor, TimeProvider.System).ReadAsync(session.Cancel);
        var acceptors = plan.All.Zip(copies.Acceptors, (place, one) => new AcceptorReport(
            place.Number,
            one.Problem is not null ? "lost"
                : plan.Incoming.Contains(place) ? "joining"
                : plan.Stage != ChangeStage.None && !plan.Next.Contains(place) ? "leaving"
                : "ready",
            store.Describe(place), one.Problem));
        var change = plan.Stage == ChangeStage.None ? null : plan.Stage.ToString().ToLowerInvariant();
        var report = new AcceptorsReport([.. acceptors], change, copies.SurviveALoss, copies.Verdict);
        session.Output.Result(report, CliJson.Default.AcceptorsReport, console => Print(console, report));
    }

    private static void Print(IAnsiConsole console, AcceptorsReport report)
    {
        console.WriteTable(
            [">acceptor", "status", "at"], report.Acceptors.Select(one => new[] { Texts.Number(one.Number), one.Status, one.At }));
        console.WriteFields([
            .. report.Acceptors.Select(one => ("problem", one.Reason)), ("change", report.Change), ("copies", report.Verdict)]);
    }
}
