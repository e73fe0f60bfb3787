using System.CommandLine;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Access;
using Synod.Engine.Ports;
using Synod.Engine.Replicas;
using Synod.Hosting;
using Synod.Proofs;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Cli;

/// <summary>
/// <c>synod promote</c>: makes a read replica's directory a server's (docs/operate/followers.md). The read replica's own key becomes the
/// signing key, and the first start names it in every chain, in an entry that the original's key signs. A copy of a server's directory
/// keeps its key.
/// </summary>
internal static class PromoteCommand
{
    private const int MaxNamed = 10;

    private const string NodeAfterLoss = "A node that has lost votes must not vote again. Start it, and run 'synod acceptors replace'. "
        + "If no majority is left, stop all nodes, run 'synod backup', and then 'synod restore --replace --after-loss'.";

    private const string RevocationsLost = "API keys that were revoked after this directory's last state would work again. "
        + "Confirm with --accept-revocations-lost, and revoke them again before you start the server.";

    private const string RevokeAgain = "Before you start the server, repeat later revocations with 'synod key revoke NAME --data DIR'. "
        + "After the start, 'synod key import BACKUP --accept-revocations-lost' repeats those that a newer backup has.";

    public static Command Build(CommonOptions options)
    {
        var data = Parsed.Required(
            "--data", "DIR",
            "The data directory of a read replica, or a copy of a server's or a node's directory. Stop its process first.", Parsed.Path);
        var key = Parsed.Option("--key", "FILE", "The original service's signing key, which signs the rotation to a new key.", Parsed.Path);
        var lost = new Option<bool>("--lost")
        {
            Description = "Declare the original signing key lost. Verifiers reject the new key until it is added to their trusted keys.",
        };
        var accept = new Option<bool>("--accept-revocations-lost")
        {
            Description = "Accept that API keys which were revoked after a server's directory was copied work again. "
                + "Required with --after-loss if that directory has keys.",
        };
        var stopped = new Option<bool>("--source-stopped")
        {
            Description = "Declare that the original service is shut down, and will not start again. "
                + "Required with --after-loss if the promoted read replica cannot fence it.",
        };
        var command = new Command("promote", "Promote a read replica to replace a service that is permanently gone.")
        {
            data, key, lost, accept, stopped,
        };
        var setback = new DataLossOptions();
        setback.AddTo(command);
        return command.Does(options, async session =>
        {
            var path = session.Get(data);
            var isLost = session.Get(lost);
            var original = session.Get(key);
            _ = setback.Given(session);
            if (!ReplicaDirectory.IsAt(path) && File.Exists(Path.Combine(path, "synod.json")))
            {
                await PromoteServerAsync(session, setback, path, hasKeyOption: isLost || original is not null, session.Get(accept));
            }
            else if (isLost == original is not null)
            {
                throw CliException.Usage("Give either --key with the original service's signing key, or --lost if that key is gone.");
            }
            else
            {
                await PromoteReplicaAsync(session, setback, path, original, session.Get(stopped));
            }
        });
    }

    private static async Task PromoteServerAsync(
        CommandSession session, DataLossOptions setback, string path, bool hasKeyOption, bool acceptsLostRevocations)
    {
        if (hasKeyOption)
        {
            throw CliException.Usage($"'{path}' is a server's directory, which keeps its signing key. Omit --key and --lost.");
        }

        var begun = setback.Decide(session);
        var revivesKeys = begun is not null
            && await AccessLock.IsSetAsync(new AccessFile(path), new CryptographicEntropy(), session.Host.Clock, session.Cancel);
        if (NodeDirectory.Describe(path) is null)
        {
            if (revivesKeys && !acceptsLostRevocations)
            {
                throw CliException.Usage(RevocationsLost);
            }

            var format = SqliteStoreDirectory.ReadFormat(path);
            SqliteStoreDirectory.Promote(path, begun ?? Timeline.First);
            FormatOptions.NoteRaise(session, format);
        }
        else
        {
            NodeDirectory.Promote(begun is null ? path : throw CliException.Usage(NodeAfterLoss));
        }

        session.Output.Result(
            new PromotionReport([]), CliJson.Default.PromotionReport, _ => session.Host.Out.WriteLine(
                $"'{path}' is promoted, and now replaces the original service."));
        DataLossOptions.Announce(session, begun);
        if (revivesKeys)
        {
            session.Output.Note(RevokeAgain);
        }
    }

    private static async Task PromoteReplicaAsync(
        CommandSession session, DataLossOptions setback, string path, string? original, bool isSourceStopped)
    {
        if (!ReplicaDirectory.IsAt(path))
        {
            throw CliException.Usage($"'{path}' is not the data directory of a read replica or a server.");
        }

        var format = SqliteStoreDirectory.ReadFormat(path);
        await using var directory = await ReplicaDirectory.OpenOrCreateAsync(path, session.Host.Clock);
        FormatOptions.NoteRaise(session, format);
        var (heads, origin, begun) = await WithReplicaAsync(directory, session.Host.Clock, async follower =>
        {
            var copied = await follower.ListCopiedAsync();
            if (copied[0].Height == 0)
            {
                throw CliException.Usage($"The read replica in '{path}' has not copied anything yet.");
            }

            // The first start completes a purge that has begun.
            var ending = (await follower.Deletions.ListAsync(session.Cancel))
                .Where(ledger => directory.KeepsDeleted && ledger.Deletion?.State == LedgerState.Ending).Select(ledger => ledger.Name);
            LedgerName[] kept = [.. follower.KeptDeleted, .. ending];
            var timeline = setback.Decide(session);
            var dangers = await FindDangersAsync(session, directory, kept);

            // --nothing-lost already declares that the source was stopped.
            if (timeline is not null && !isSourceStopped)
            {
                dangers.AddRange(CheckFencing(directory, hasKey: original is not null));
            }

            setback.RefuseUnlessForced(session, [.. dangers, .. CheckUncopied(session, copied, isAfterLoss: timeline is not null)]);

            // The key of a consortium ledger is its member list, which is not a key of the store.
            var chains = copied.Select(head => head.Signers).Where(signers => signers is { Newest: not null, Members: null }).ToArray();
            TakeKeys(session, chains, original, Path.Combine(path, SigningKeyFile.Name));
            await follower.PurgeKeptAsync();
            var sleeping = copied.Select(head => head.Sleeping).OfType<SleepingHead>().ExceptBy(kept, head => head.Ledger);
            await RestoredHeads.WriteAsync(session, directory.Store.Sets, [.. sleeping]);
            return (copied, ChainOrigin.Of(copied[0].Signers, chains), timeline);
        });
        var access = await PromotedLock.WriteAsync(path, session.Cancel);
        directory.Promote(origin.Prefix, begun ?? origin.Timeline);
        Print(session, heads);
        session.Output.Note(access);
        DataLossOptions.Announce(session, begun);
    }

    /// <summary>A source stops by itself only if it polls the replica's address, and finds a change signed by its own key there.</summary>
    private static (string Text, string Advice)[] CheckFencing(ReplicaDirectory directory, bool hasKey)
    {
        if (hasKey && directory.IsPolled)
        {
            return [];
        }

        var reason = hasKey
            ? "The source has not confirmed that it polls this replica, which takes a key that may follow and a reachable address."
            : "Without the source's signing key, the promoted server cannot prove that it replaces the source.";
        return
        [
            ($"{reason} So a source that runs, or starts again, would acknowledge writes that are lost.",
                "Make sure that the source stays shut down, and confirm that with --source-stopped."),
        ];
    }

    /// <summary>A shard without a block starts again. That is a danger under its old origin, and a warning in a new timeline.</summary>
    private static (string Text, string Advice)[] CheckUncopied(CommandSession session, IReadOnlyList<CopiedHead> heads, bool isAfterLoss)
    {
        ShardKey[] empty = [.. heads.Where(head => head.Height == 0).Select(head => head.Shard)];
        if (empty.Length == 0)
        {
            return [];
        }

        var names = string.Join(", ", empty.Take(MaxNamed)) + (empty.Length > MaxNamed ? $" and {empty.Length - MaxNamed} more" : "");
        var text = $"The read replica has no block of these shards, so they are empty after the promotion: {names}.";
        if (!isAfterLoss)
        {
            return [(text, "Let the replica catch up, or pass --after-loss if the source is gone.")];
        }

        session.Output.Note("Warning: " + text);
        return [];
    }

    private static async Task<List<(string Text, string Advice)>> FindDangersAsync(
        CommandSession session, ReplicaDirectory directory, LedgerName[] kept)
    {
        foreach (var evidence in directory.Evidence)
        {
            session.Output.Note($"Warning: the read replica has evidence against {evidence.Source}. {evidence.Fault}");
        }

        var dangers = new List<(string Text, string Advice)>();
        foreach (var source in directory.ReadSources())
        {
            // An application answers only the first question.
            if (await NewerReplicas.Probe.GetAsync(source + "/health/ready", session.Cancel) is not null
                && (await NewerReplicas.Probe.AskAsync(source, session.Cancel)).Role is not { IsReplica: true })
            {
                dangers.Add((
                    $"The source {source} is still serving, and any writes that it accepts from now on will be lost.",
                    "Stop the source first."));
            }
        }

        if (kept.Length > 0)
        {
            dangers.Add(($"The promotion destroys the copies of deleted ledgers: {string.Join(", ", kept)}.", "Export the copies first."));
        }

        return dangers;
    }

    private static async Task<T> WithReplicaAsync<T>(ReplicaDirectory directory, TimeProvider clock, Func<ReadReplica, Task<T>> use)
    {
        var follower = new ReadReplica(directory.PortsFor([], clock), [], new ShardOptions(), NullLoggerFactory.Instance);
        try
        {
            await follower.LoadAsync();
            return await use(follower);
        }
        catch (UnavailableException e)
        {
            throw new CliException(ExitCode.Unavailable, e.Message);
        }
        finally
        {
            await follower.EndAsync();
        }
    }

    private static void TakeKeys(CommandSession session, SignerHistory[] chains, string? original, string own)
    {
        var editor = new SigningKeyEditor(own);
        if (original is not null)
        {
            var newest = chains.Select(signers => $"{VerifierKey.For(signers.Newest!.Origin, signers.Newest.Key).KeyId:x8}");
            var given = new SigningKeyEditor(original).List().Where(one => one.CanSign).Select(one => one.Id);
            if (newest.Except(given).FirstOrDefault() is { } id)
            {
                throw new KeyFileException($"'{original}' does not have the key {id}, which signs the ledgers of the copy.");
            }

            // Loading refuses a key in a vault now. Otherwise the promoted server would refuse it at its start.
            PemCheckpointSigner.Load(original).Dispose();
            editor.Adopt(original);
        }

        editor.Know(chains.SelectMany(signers => signers).Select(signer => signer.Key).DistinctBy(key => Convert.ToHexString(key.Span)));
        session.CheckOwner(own);
    }

    private static void Print(CommandSession session, IReadOnlyList<CopiedHead> heads)
    {
        var report = new PromotionReport([.. heads.Select(head =>
            new PromotedShard(head.Shard.Ledger.Value, head.Shard.Number, head.Height, head.Height == 0 ? null : $"{head.Timestamp}"))]);
        session.Output.Result(report, CliJson.Default.PromotionReport, console => console.WriteTable(
            ["shard", ">newest block", "made at"],
            report.Shards.Select(shard => new[] { $"{shard.Ledger}/{shard.Shard}", Texts.Number(shard.Height), shard.Timestamp ?? "" })));
        session.Output.Note(
            "Anything that the original service recorded after these blocks is lost. "
            + "Serve the directory without --follow, and give verifiers the new output of 'synod signing-key history'.");
    }
}

/// <summary>Where the chains of a promoted read replica end.</summary>
internal sealed record PromotionReport(IReadOnlyList<PromotedShard> Shards);

internal sealed record PromotedShard(string Ledger, int Shard, ulong Height, string? Timestamp);
