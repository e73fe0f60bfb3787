using System.CommandLine;
using Synod.Client;
using Synod.Engine.Access;
using Synod.Engine.Ports;
using Synod.Gateway;
using Synod.Hosting;
using Synod.Runtime;
using Synod.Server.Shared;

namespace Synod.Cli;

/// <summary><c>synod key</c>: manages access keys. With direct access to the store it needs neither a running service nor a key.</summary>
internal sealed class KeyCommands
{
    // Programs that read only older formats cannot read a key with the permission call, follow or manage.
    private const int FirstFormatWithNewerRights = 12;

    private readonly Option<string> _data = Parsed.Option(
        "--data", "DIR",
        "The data directory of a local service, running or stopped. In a cluster, a majority of the nodes must be running.", Parsed.Path);

    private readonly TablesOption _tables = new();

    public static Command Build(CommonOptions options) => new("key", "Manage API keys and their permissions.")
    {
        new KeyCommands().BuildCreate(options),
        new KeyCommands().BuildList(options),
        new KeyCommands().BuildRevoke(options),
        new KeyCommands().BuildHistory(options),
        BuildUpgrade(options),
        KeyImportCommand.Build(options),
    };

    private Command BuildCreate(CommonOptions options)
    {
        var name = Name();
        var may = new Option<string[]>("--may")
        {
            Description = "A permission to grant: read, manage, write, administer, past-overdraft, debit, credit, call or follow. "
                + "Limit it to one ledger as in shop/write, or to some accounts as in debit:sellers:*. Repeatable.",
            HelpName = "PERMISSION",
            Required = true,
            AllowMultipleArgumentsPerToken = true,
        };
        var rate = Parsed.Option<int?>(
            "--rate", "N", "The maximum transactions per second from this key to each process. It needs the key log.",
            text => Parsed.Whole<int>(text) is > 0 and var number ? number : throw new FormatException("Use a rate of at least 1."));
        var expires = Parsed.Option<Func<DateTimeOffset, Timestamp>>(
            "--expires", "WHEN", "When the key stops working: an RFC 3339 time, or a duration from now such as 12h or 90d. "
                + "It needs the key log.",
            ParseExpiry);
        var startOver = new Option<bool>("--start-over")
        {
            Description = "With --data or --store: discard a lost key log. All its keys stop working, and only the new key is valid.",
        };
        var command = new Command("create", "Create an API key. Its secret is shown only once.") { name, may, rate, expires, startOver };
        return WithLocation(command, options).Does(options, async session =>
        {
            var permissions = session.Get(may).Select(text => Permission.TryParse(text, out var permission, out var problem)
                ? permission
                : throw CliException.Usage(problem)).ToArray();
            var store = await OpenStoreAsync(session);
            if (session.Get(startOver) && (store is null || session.Has(rate) || session.Has(expires)))
            {
                throw CliException.Usage("--start-over needs --data or --store, and takes no --rate or --expires.");
            }

            if (store is not null && permissions.Any(permission => permission.Right is Right.Call or Right.Follow or Right.Manage))
            {
                await RequireFormatOfNewerRightsAsync(session);
            }

            var named = session.Get(name);
            var limit = session.Get(rate);
            var end = session.Get(expires)?.Invoke(session.Host.Clock.GetUtcNow());
            var key = store is null
                ? await session.Client.CreateKeyAsync(new NewKey(named, session.Get(may)) { Rate = limit, ExpiresAt = end }, session.Cancel)
                : await CreateAsync(session, store, named, permissions, limit, end, session.Get(startOver));
            session.Output.Result(key, SynodJson.Default.KeyDetails, console => console.WriteFields(
                ("key", key.Name), ("may", string.Join(", ", key.May)), ("rate", RateOf(key)), ("expires", key.ExpiresAt?.ToString()),
                ("secret", key.Secret)));
            if (session.Get(startOver))
            {
                session.Output.Note("On several storage accounts, restart every process: one cut off from the home keeps the old keys.");
            }

            CheckOwner(session);
        });
    }

    private static Func<DateTimeOffset, Timestamp> ParseExpiry(string text) =>
        FieldRules.TryParseTime(text, out var time) ? _ => time
        : OptionMaker.ParseDuration(text) is { Ticks: > 0, Days: <= 36_500 } duration ? now => Timestamp.From(now + duration)
        : throw new FormatException("Use a time such as 2027-01-31T12:00:00Z, or a duration from 1s to 36500d.");

    private static async Task<KeyDetails> CreateAsync(
        CommandSession session, IAccessStore store, string name, Permission[] may, int? rate, Timestamp? end, bool startsOver)
    {
        var access = new AccessControl(new CryptographicEntropy(), session.Host.Clock) { MayMoveKeys = false };
        if (rate is not null || end is not null
            || await access.TryStartOverAsync(store, name, may, startsOver, session.Cancel) is not { } made)
        {
            await access.OpenAsync(store, session.Cancel);
            made = await access.CreateAsync(name, may, rate, end, session.Cancel);
        }

        return ResponseMapper.Of(made.Key, null) with { Secret = made.Secret };
    }

    // This command raises no format, since an older version may be serving the store.
    private async Task RequireFormatOfNewerRightsAsync(CommandSession session)
    {
        var format = await _tables.Locate(session, session.Get(_data))!.ReadFormatAsync(session);
        if (format < FirstFormatWithNewerRights)
        {
            throw new CliException(
                ExitCode.Refused,
                $"The store has format {format}, and the permissions call, follow and manage need format {FirstFormatWithNewerRights}. "
                + "Start this version's service on the store first, which raises the format. 'administer' works in every format.");
        }
    }

    private Command BuildList(CommonOptions options)
    {
        var ledger = Parsed.Option<LedgerName?>(
            "--ledger", "NAME", "Only keys with a permission that names this ledger.", text => LedgerName.Parse(text));
        var search = Parsed.Option("--search", "TEXT", "Only keys whose names contain this text.", text => text);
        return WithLocation(new Command("list", "List the API keys, without their secrets.") { ledger, search }, options)
            .Does(options, async session => Print(session, await ReadAsync(session) is { } keys
                ? [.. keys.Matching(session.Get(ledger), session.Get(search), after: null).Select(key => ResponseMapper.Of(key, keys))]
                : await session.Client.FindKeysAsync(session.Get(ledger), session.Get(search), session.Cancel).ToListAsync()));
    }

    private Command BuildHistory(CommonOptions options)
    {
        var name = Name();
        name.Arity = ArgumentArity.ZeroOrOne;
        var command = new Command("history", "Show who created and revoked API keys, and when.") { name };
        return WithLocation(command, options).Does(options, async session =>
        {
            var only = session.Line.GetValue(name);
            IReadOnlyList<KeyLogChange> changes = await ReadAsync(session) is { } keys
                ? [.. keys.History(0).Where(record => only is null || record.Name == only)
                    .Select(record => ResponseMapper.Of(record, keys))]
                : await session.Client.ReadKeyLogAsync(only, session.Cancel).ToListAsync();
            session.Output.Result(changes, SynodJson.Default.IReadOnlyListKeyLogChange, console => console.WriteTable(
                ["at", "change", "key", "by", "may"],
                changes.Select(one => new[]
                {
                    $"{one.At}", one.Change, one.Name ?? one.Author,
                    (one.ByName ?? one.By) + (one.ImportedBy is null ? "" : $" (imported by {one.ImportedBy})"),
                    string.Join(", ", one.May ?? []) + (one.ExpiresAt is null ? "" : $" until {one.ExpiresAt}"),
                })));
        });
    }

    private static Command BuildUpgrade(CommonOptions options) => options.Online(
        new Command("upgrade", "Move the API keys to the key log. Versions without it can no longer open the store."))
        .Does(options, async session =>
        {
            await session.Client.UpgradeKeysAsync(session.Cancel);
            session.Output.Note("The keys are in the key log.");
            session.Output.Result(new KeyUpgradeReport(InKeyLog: true), CliJson.Default.KeyUpgradeReport, _ => { });
        });

    private Command BuildRevoke(CommonOptions options)
    {
        var name = Name();
        return WithLocation(new Command("revoke", "Revoke an API key, and list the first 200 remaining keys.") { name }, options)
            .Does(options, async session =>
            {
                if (await OpenAsync(session) is not { } access)
                {
                    PrintRemaining(session, await session.Client.RevokeKeyAsync(session.Get(name), session.Cancel));
                    return;
                }

                if (!await access.RevokeAsync(session.Get(name), session.Cancel))
                {
                    throw new CliException(ExitCode.Refused,
                        $"There is no API key '{session.Get(name)}'. {ListCommand(session)} shows the keys.");
                }

                PrintRemaining(
                    session, [.. access.Keys!.Keys.Take(KeyEndpoints.KeysAfterChange).Select(key => ResponseMapper.Of(key, access.Keys))]);
                CheckOwner(session);
            });
    }

    /// <summary>The name of a key.</summary>
    public static Argument<string> Name() => Parsed.Argument(
        "NAME",
        "The key name: 1 to 63 characters of a-z, 0-9 and -.",
        text => AccessKey.IsName(text) ? text : throw new FormatException(AccessKey.NameRule));

    private static string? RateOf(KeyDetails key) => key.Rate is { } rate ? Texts.Number(rate) + "/s" : null;

    // Without the store, the command would ask a service, which may have other keys.
    private string ListCommand(CommandSession session) =>
        session.Has(_data) ? "'synod key list --data DIR'"
        : session.Has(_tables.Stores) ? "'synod key list --store CONNECTION'"
        : $"'synod key list{session.ServerArgument}'";

    private void PrintRemaining(CommandSession session, IReadOnlyList<KeyDetails> keys)
    {
        Print(session, keys);
        if (keys.Count == KeyEndpoints.KeysAfterChange)
        {
            session.Output.Note($"These are the first {keys.Count} keys. {ListCommand(session)} shows all.");
        }
    }

    private static void Print(CommandSession session, IReadOnlyList<KeyDetails> keys)
    {
        // The last three are known only in the key log.
        string[] columns = ["key", "may", "made", "by", "rate", "expires"];
        var shown = keys.Any(key => key.ExpiresAt is not null) ? ..
            : keys.Any(key => key.CreatedBy is not null || key.Rate is not null) ? ..^1
            : ..^3;
        var now = Timestamp.From(session.Host.Clock.GetUtcNow());
        session.Output.Result(keys, SynodJson.Default.IReadOnlyListKeyDetails, console => console.WriteTable(
            columns[shown],
            keys.Select(key => new[]
            {
                key.Name, string.Join(", ", key.May), key.CreatedAt.ToString(), key.CreatedByName ?? key.CreatedBy ?? "", RateOf(key) ?? "",
                $"{key.ExpiresAt}{(key.ExpiresAt <= now ? " (expired)" : "")}",
            }[shown])));
    }

    private void CheckOwner(CommandSession session)
    {
        if (_tables.Locate(session, session.Get(_data))?.KeysPath is { } file)
        {
            session.CheckOwner(file);
        }
    }

    private Command WithLocation(Command command, CommonOptions options)
    {
        command.Add(_data);
        command.Add(_tables.Stores);
        command.Add(_tables.ServiceId);
        return options.Online(command);
    }

    /// <summary>Opens the keys in the store; null if the command should ask the service.</summary>
    private async Task<IAccessStore?> OpenStoreAsync(CommandSession session) =>
        _tables.Locate(session, session.Get(_data)) is { } location ? await location.OpenKeysAsync(session) : null;

    private async Task<AccessKeys?> ReadAsync(CommandSession session) =>
        await OpenAsync(session) is { } access ? await access.ReadAsync(session.Cancel) : null;

    private async Task<AccessControl?> OpenAsync(CommandSession session)
    {
        if (await OpenStoreAsync(session) is not { } store)
        {
            return null;
        }

        var access = new AccessControl(new CryptographicEntropy(), session.Host.Clock);
        await access.OpenAsync(store, session.Cancel);
        return access;
    }
}

/// <summary>The result of <c>synod key upgrade</c>.</summary>
internal sealed record KeyUpgradeReport(bool InKeyLog);
