using System.CommandLine;
using System.Text;
using System.Text.Json.Serialization.Metadata;
using Synod.Engine.Repair;
using Synod.Hosting;
using Synod.Storage.AzureTables;

namespace Synod.Cli;

/// <summary><c>synod signing-key</c>: the keys that sign the checkpoints of a store (docs/operate/signing-key.md).</summary>
internal sealed class SigningKeyCommands
{
    private readonly Option<string> _data = Parsed.Option(
        "--data", "DIR", "The data directory that holds the signing key. Its server may be running.", Parsed.Path);

    private readonly Option<string> _key = Parsed.Option(
        "--key", "FILE", "The signing key file, as passed to the server or silo.", Parsed.Path);

    private readonly TablesOption _tables = new();

    public static Command Build(CommonOptions options) => new("signing-key", "Create or rotate the key that signs receipts.")
    {
        BuildCreate(options),
        new SigningKeyCommands().BuildChange(options),
        new SigningKeyCommands().BuildList(options),
        new SigningKeyCommands().BuildAdd(options),
        new SigningKeyCommands().BuildUse(options),
        new SigningKeyCommands().BuildForget(options),
        BuildHistory(options),
        BuildChanges(options),
    };

    private static Command BuildCreate(CommonOptions options)
    {
        var file = Parsed.Argument("FILE", "The signing key file to create, for use with --key.", Parsed.Path);
        return new Command("create", "Create the signing key for a new store.") { file }.Does(options, session =>
        {
            var editor = new SigningKeyEditor(session.Get(file));
            editor.Create();
            Print(session, editor.List());
            return Task.CompletedTask;
        });
    }

    private Command BuildChange(CommonOptions options)
    {
        var lost = new Option<bool>("--lost")
        {
            Description = "Declare the old signing key lost. Verifiers reject the new key until it is added to their trusted keys.",
        };
        var command = new Command(
            "change",
            "Rotate the signing key: create a new key, and sign with it from now on.") { _tables.Stores, _tables.ServiceId, lost };
        return Editing(command, options, async (session, editor) =>
        {
            if (session.Get(lost))
            {
                editor.ReplaceLost(await ReadKeysAsync(session));
            }
            else if (_tables.Find(session) is not null)
            {
                throw CliException.Usage("--store is used only with --lost, to find the lost key in the chains.");
            }
            else
            {
                editor.Use(editor.Add());
            }
        });
    }

    private Command BuildList(CommonOptions options) =>
        Editing(new Command("list", "List the keys in the signing key file."), options, (_, _) => Task.CompletedTask);

    private Command BuildAdd(CommonOptions options)
    {
        var vault = Parsed.Option(
            "--vault", "URL", "Use a key that stays in Azure Key Vault: https://VAULT.vault.azure.net/keys/NAME.",
            text => Uri.TryCreate(text, UriKind.Absolute, out var uri) ? uri : throw new FormatException(
                "Use a key's URL, such as https://VAULT.vault.azure.net/keys/NAME."));
        var command = new Command("add", "Add an inactive signing key, so that every silo can have it before any silo uses it.") { vault };
        return Editing(command, options, async (session, editor) =>
        {
            if (session.Get(vault) is not { } key)
            {
                editor.Add();
                return;
            }

            if (session.Get(_key) is null)
            {
                throw CliException.Usage(
                    "--vault works only for servers and silos with --store. Give their signing key file with --key.");
            }

            var (place, publicKey) = await KeyVaultKeys.ReadAsync(key, session.Cancel);
            editor.Add(publicKey, place);
        });
    }

    private Command BuildUse(CommonOptions options)
    {
        var id = Id();
        return Editing(new Command("use", "Sign with this key of the signing key file from now on.") { id }, options, (session, editor) =>
        {
            editor.Use(session.Get(id));
            return Task.CompletedTask;
        });
    }

    private Command BuildForget(CommonOptions options)
    {
        var id = Id();
        var command = new Command("forget", "Delete a private key that no longer signs any ledger of the service.")
        {
            id,
        };
        return Editing(options.Online(command), options, async (session, editor) =>
        {
            var signing = await RequireUnusedAsync(session, LedgerName.Directory, session.Get(id));
            foreach (var ledger in await ListUnsweptAsync(session, signing))
            {
                await RequireUnusedAsync(session, ledger, session.Get(id));
            }

            editor.Forget(session.Get(id));
        });
    }

    /// <returns>The keys that sign the ledger.</returns>
    private static async Task<IEnumerable<string>> RequireUnusedAsync(CommandSession session, LedgerName ledger, string id)
    {
        // An idle shard checks for a new key only once a minute, or when its newest block is read, as here.
        await session.Client.ReadLedgerAsync(ledger, session.Cancel);
        var keys = await session.Client.ReadKeysAsync(ledger, session.Cancel);
        return keys.FirstOrDefault(key => HasId(key.ToString(), id)) is { } used
            ? throw new CliException(ExitCode.Refused,
                $"This key still signs {used.Name}, so it cannot be deleted. Rotate it first with 'synod signing-key change'.")
            : keys.Select(key => key.ToString());
    }

    /// <summary>The ledgers to check one by one. Where ledgers sleep, it waits for the sweep, and returns the awake ones.</summary>
    private static async Task<IEnumerable<LedgerName>> ListUnsweptAsync(CommandSession session, IEnumerable<string> signing)
    {
        for (var hasWaited = false; await session.Client.ReadStatusAsync(session.Cancel) is { Sleep: { } sleep } status; hasWaited = true)
        {
            if (sleep.SweptKey is { } swept && signing.Any(key => HasId(key, swept)))
            {
                return status.Shards.Select(shard => shard.Ledger).Distinct();
            }

            if (!hasWaited)
            {
                await session.Host.Error.WriteLineAsync("Waiting for the sweep, which changes the key of each sleeping ledger.");
            }

            await Task.Delay(TimeSpan.FromSeconds(1), session.Cancel);
        }

        return await session.Client.FindLedgersAsync(cancellationToken: session.Cancel).Select(ledger => ledger.Name).ToListAsync();
    }

    private static bool HasId(string key, string id) => key.Contains($"+{id}+", StringComparison.Ordinal);

    /// <summary><c>synod witness</c>: the keys that witnesses know, which are derived from the signing keys.</summary>
    public static Command BuildWitness(CommonOptions options) => new("witness", "Set up witnesses, which cosign a ledger's checkpoints.")
    {
        Saving(
            new Command("logs", "Get the lines that identify a ledger's logs to witnesses and in a witness policy."), options, "log lines",
            session => session.Client.ReadLogKeysAsync(session.Ledger, session.Cancel),
            (file, keys) => new KeyHistoryReport(file, keys), CliJson.Default.KeyHistoryReport),
    };

    private static Command BuildHistory(CommonOptions options) => Saving(
        new Command("history", "Get a file of trusted keys that verifies all receipts of a ledger, old and new."), options, "keys",
        session => session.Client.ReadKeyHistoryAsync(session.Ledger, session.Cancel),
        (file, keys) => new KeyHistoryReport(file, keys), CliJson.Default.KeyHistoryReport);

    private static Command BuildChanges(CommonOptions options) => Saving(
        new Command("changes", "Get a ledger's signed key rotations, to append to a file of trusted keys."), options, "changes",
        session => session.Client.ReadKeyChangesAsync(session.Ledger, session.Cancel),
        (file, changes) => new KeyChangesReport(file, changes), CliJson.Default.KeyChangesReport);

    /// <summary>A command that gets a text from the service, for a file or for standard output.</summary>
    private static Command Saving<T>(
        Command command, CommonOptions options, string noun, Func<CommandSession, Task<string>> read,
        Func<string?, string, T> report, JsonTypeInfo<T> type)
    {
        var output = ProofFiles.OutputOption();
        command.Add(options.Ledger);
        command.Add(output);
        return options.Online(command).Does(options, async session =>
        {
            var (file, text) = await ProofFiles.SaveAsync(session, output, [], async () => Encoding.UTF8.GetBytes(await read(session)));
            session.Output.Result(report(file, text), type, _ =>
                session.Host.Out.Write(file is null ? text : $"The {noun} are in {file}.\n"));
        });
    }

    private static Argument<string> Id() => Parsed.Argument("ID", "The key id from 'signing-key list': 8 hex digits.", text => text);

    /// <summary>A command that changes the file, and then lists its keys.</summary>
    private Command Editing(Command command, CommonOptions options, Func<CommandSession, SigningKeyEditor, Task> edit)
    {
        command.Add(_data);
        command.Add(_key);
        return command.Does(options, async session =>
        {
            if (session.Get(_data) is null == session.Get(_key) is null)
            {
                throw CliException.Usage("Give either --data with the data directory, or --key with the signing key file.");
            }

            var file = session.Get(_key) ?? StoreLocation.OfDirectory(session.Get(_data)!).SigningKeyPath!;
            var editor = new SigningKeyEditor(file);
            await edit(session, editor);
            Print(session, editor.List());
            session.CheckOwner(file);
        });
    }

    private static void Print(CommandSession session, IReadOnlyList<ListedSigningKey> keys) =>
        session.Output.Result(keys, CliJson.Default.IReadOnlyListListedSigningKey, console => console.WriteTable(
            ["key", "use"],
            keys.Select(key => new[] { key.Id, key.Signs ? "signs" : key.CanSign ? "known" : "known, public key only" })));

    private async Task<IReadOnlyList<ReadOnlyMemory<byte>>> ReadKeysAsync(CommandSession session)
    {
        const string Usage = "--lost needs either --data, or --store and --key with the file for the new key.";
        var location = _tables.Locate(session, session.Get(_data), Usage) ?? throw CliException.Usage(Usage);
        await using var reader = await location.ReadAsync(session.Cancel);
        return await ReadKeysAsync(reader.Store, session.Cancel);
    }

    /// <summary>
    /// The keys that the chains of a store name for their checkpoints. All chains are read, since they change keys at different moments.
    /// </summary>
    /// <exception cref="CliException">The store has no chain.</exception>
    private static async Task<IReadOnlyList<ReadOnlyMemory<byte>>> ReadKeysAsync(AuditedStore store, CancellationToken cancellationToken)
    {
        var keys = new Dictionary<string, ReadOnlyMemory<byte>>();
        var shards = new Queue<ShardKey>([ShardKey.Directory]);
        while (shards.TryDequeue(out var shard))
        {
            var chain = new ChosenChain(store, shard, _ => { }, _ => { }, cancellationToken);
            await foreach (var (block, _) in chain.ReadAsync())
            {
                foreach (var entry in BlockCodec.Decode(block).Entries)
                {
                    if (entry is ShardOpened { SignerKey: var first })
                    {
                        keys.TryAdd(Convert.ToHexString(first.Span), first);
                    }
                    else if (entry is SignerChanged { SignerKey: var next })
                    {
                        keys.TryAdd(Convert.ToHexString(next.Span), next);
                    }
                    else if (entry is LedgerCreated { Additions: not { Members: not null } } created)
                    {
                        Enumerable.Range(0, created.Shards).ToList().ForEach(number => shards.Enqueue(new ShardKey(created.Name, number)));
                    }
                }
            }

            if (chain.Fault is { } missing)
            {
                throw new CliException(ExitCode.VerificationFailed, $"Shard {shard}, block {missing.Height}: {missing.Reason}");
            }
        }

        return keys.Count > 0
            ? [.. keys.Values]
            : throw CliException.Usage($"'{store.Location}' has no ledgers: nothing was signed there.");
    }
}
