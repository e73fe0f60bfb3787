using System.Text;
using Synod.Client;
using Synod.Hosting;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary><c>synod checkpoint</c>: get a shard's newest checkpoint, and verify that it continues the one that was saved before.</summary>
internal static class CheckpointCommand
{
    public static Command Build(CommonOptions options)
    {
        var shard = Parsed.Option("--shard", "N", "The shard number. Default: 0.", Parsed.Whole<int>);
        var keys = KeyOption.Create(true, "A trusted verifier key of the ledger, or a file of such keys.");
        var after = Parsed.Option("--after", "FILE", "Verify that the chain extends this earlier checkpoint.", Parsed.FileName);
        var output = ProofFiles.OutputOption();
        var command = new Command("checkpoint", "Get a shard's newest checkpoint, and verify that it extends an earlier one.")
        {
            options.Ledger, shard, keys, after, output,
        };
        return options.Online(command).Does(options, async session =>
        {
            var trusted = KeyOption.Read(session.Get(keys));
            var path = session.Get(after);
            var earlier = path is null ? null : Verified(path, () => CheckpointProof.Parse(InputFile.ReadAllBytes(path)).Verify(trusted));
            var proof = await ReadAsync(session, session.Get(shard), earlier);
            var newest = Verified("The service's response", () => proof.Verify(trusted, earlier));

            // The earlier file may be replaced: it has been read, and the new one is written whole or not at all.
            var (file, text) = await ProofFiles.SaveAsync(
                session, output, [], () => Task.FromResult<ReadOnlyMemory<byte>>(Encoding.UTF8.GetBytes(proof.ToString())));
            var report = new SavedCheckpoint(newest.Origin, newest.TreeSize, earlier?.TreeSize, file, text);
            session.Output.Result(report, CliJson.Default.SavedCheckpoint, _ => session.Host.Out.Write(
                file is null ? text
                : earlier is null ? $"The checkpoint of {newest.TreeSize} entries is in {file}.\n"
                : $"The checkpoint of {newest.TreeSize} entries extends that of {earlier.TreeSize}, and is in {file}.\n"));
        });
    }

    private static async Task<CheckpointProof> ReadAsync(CommandSession session, int shard, Checkpoint? earlier)
    {
        try
        {
            return await session.Client.ReadCheckpointProofAsync(session.Ledger, shard, earlier?.TreeSize ?? 0, session.Cancel);
        }
        catch (SynodProblemException e) when (e.Problem.Errors is [{ Path: "query.old" }])
        {
            throw new CliException(ExitCode.VerificationFailed, $"The chain is shorter than it was. {e.Problem.Detail}", e);
        }
    }

    private static Checkpoint Verified(string what, Func<Checkpoint> verify)
    {
        try
        {
            return verify();
        }
        catch (ProofException e)
        {
            throw new CliException(ExitCode.VerificationFailed, $"{what} failed verification. {e.Message}", e);
        }
    }
}

/// <summary>A verified checkpoint: written to a file, or with its text. <paramref name="Continues"/> is the earlier one's size.</summary>
internal sealed record SavedCheckpoint(string Origin, ulong TreeSize, ulong? Continues, string? File, string Checkpoint);
