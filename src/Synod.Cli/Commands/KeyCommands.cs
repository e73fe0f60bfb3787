using System.CommandLine;
using Synod.Client;
using Synod.Hosting;
using Synod.Runtime;
using Synod.Storage.AzureTables;
using Synod.Storage.Machines;
using Synod.Storage.Sqlite;

namespace Synod.Cli;

/// <summary><c>synod key</c>: manages access keys. With direct access to the store it needs neither a running service nor a key.</summary>
internal sealed class KeyCommands
{
    private readonly Option<string> _data = Parsed.Option(
        "--data", "DIR",
        "The data directory of a local service, running or stopped. In a cluster, a majority of the nodes must be running.", Parsed.Path);

    private readonly TablesOption _tables = new();

    public static Command Build(CommonOptions options) => new("key", "Manage API keys and their permissions.")
    {
        new KeyCommands().BuildCreate(options),
        new KeyCommands().BuildList(options),
        new KeyCommands().BuildRevoke(options),
    };

    private Command BuildCreate(CommonOptions options)
    {
        var name = Name();
        var may = new Option<string[]>("--may")
        {
            Description = "A permission to grant: read, write, administer, past-overdraft, debit or credit. "
                + "Limit it to one ledger as in shop/write, or to some accounts as in debit:sellers:*. Repeatable.",
            HelpName = "PERMISSION",
            Required = true,
            AllowMultipleArgumentsPerToken = true,
        };
        return WithLocation(new Command("create", "Create an API key. Its secret is shown only once.") { name, may }, options)
            .Does(options, async session =>
            {
                var permissions = session.Get(may).Select(text => Permission.TryParse(text, out var permission, out var problem)
                    ? permission
                    : throw CliException.Usage(problem)).ToArray();
                var key = await OpenAsync(session) is not { } access
                    ? await session.Client.CreateKeyAsync(session.Get(name), session.Get(may), session.Cancel)
                    : await access.CreateAsync(session.Get(name), permissions, session.Cancel) is { } made
                        ? DetailsOf(made.Key) with { Secret = made.Secret }
                        : throw new CliException(ExitCode.Refused, $"There is a key '{session.Get(name)}', or there are too many.");
                session.Output.Result(key, SynodJson.Default.KeyDetails, console => console.WriteFields(
                    ("key", key.Name), ("may", string.Join(", ", key.May)), ("secret", key.Secret)));
                CheckOwner(session);
            });
    }

    private Command BuildList(CommonOptions options) =>
        WithLocation(new Command("list", "List the API keys, without their secrets."), options).Does(options, async session =>
        {
            var access = await OpenAsync(session);
            Print(session, access is null
                ? await session.Client.ListKeysAsync(session.Cancel)
                : [.. (access.Keys?.Keys ?? []).Select(DetailsOf)]);
        });

    private Command BuildRevoke(CommonOptions options)
    {
        var name = Name();
        return WithLocation(new Command("revoke", "Revoke an API key, and list the remaining keys.") { name }, options)
            .Does(options, async session =>
            {
                if (await OpenAsync(session) is not { } access)
                {
                    Print(session, await session.Client.RevokeKeyAsync(session.Get(name), session.Cancel));
                    return;
                }

                if (!await access.RevokeAsync(session.Get(name), session.Cancel))
                {
                    throw new CliException(ExitCode.Refused, $"There is no key '{session.Get(name)}'.");
                }

                Print(session, [.. access.Keys!.Keys.Select(DetailsOf)]);
                CheckOwner(session);
            });
    }

    /// <summary>The name of a key.</summary>
    public static Argument<string> Name() => Parsed.Argument(
        "NAME",
        "The key name: 1 to 63 characters of a-z, 0-9 and -.",
        text => AccessKey.IsName(text) ? text : throw new FormatException(AccessKey.NameRule));

    private static KeyDetails DetailsOf(AccessKey key) =>
        new(key.Name, [.. key.May.Select(may => may.ToString())], key.CreatedAt, key.Author.ToString());

    private static void Print(CommandSession session, IReadOnlyList<KeyDetails> keys) =>
        session.Output.Result(keys, SynodJson.Default.IReadOnlyListKeyDetails, console => console.WriteTable(
            ["key", "may", "made"], keys.Select(key => new[] { key.Name, string.Join(", ", key.May), key.CreatedAt.ToString() })));

    private void CheckOwner(CommandSession session)
    {
        if (session.Get(_data) is { } data && MachineDirectory.Describe(data) is null)
        {
            session.CheckOwner(new AccessFile(data).Path);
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
    private async Task<AccessControl?> OpenAsync(CommandSession session)
    {
        var data = session.Get(_data);
        if (_tables.IsGiven(session) && data is not null)
        {
            throw CliException.Usage("Keys are in a directory (--data) or in tables (--store).");
        }

        var machines = data is null ? null : session.Keep(MachinesReader.Open(data, KeyVaultKeys.Connect));
        var store = machines is not null ? machines.Keys
            : data is not null ? new AccessFile(data)
            : _tables.IsGiven(session) ? (await _tables.OpenAsync(session)).Access
            : null;
        if (store is null)
        {
            return null;
        }

        var access = new AccessControl(new CryptographicEntropy(), session.Host.Clock);
        await access.OpenAsync(store, session.Cancel);
        return access;
    }
}
