namespace Synod.Storage.Sqlite;

/// <summary>
/// Creates the first description of a node's directory. A single server's directory becomes the only node of its store.
/// </summary>
internal static class FirstNode
{
    /// <summary>Describes a directory that has no node's description yet. The caller holds its lock, and writes the result.</summary>
    /// <param name="files">The directory.</param>
    /// <param name="wanted">The description of an empty directory.</param>
    /// <exception cref="StoreDirectoryException">The directory cannot become that node's.</exception>
    public static NodeDescription Describe(StoreFiles files, NodeDescription wanted)
    {
        if (StoreManifest.Read(files.Manifest) is not { } server)
        {
            StoreDirectoryException.ThrowIf(File.Exists(files.Access)
                ? $"'{files.Access}' has keys, which the nodes of a cluster do not read. "
                    + "Delete it, and use --first-key, or 'synod key create' once they run."
                : null);
            return wanted;
        }

        StoreDirectoryException.ThrowIf(ProblemOf(files, server, wanted));
        var number = server.PlanOrFirst().Acceptors[0].Number;
        return wanted with
        {
            Store = server.StoreId,
            Format = server.ForWriting().Format,
            Origin = server.Origin,
            Timeline = server.Timeline,
            Place = number,
            HasAcceptor = true,
            Founders = [wanted.Id],
            FirstCount = server.Acceptors,
            Plan = server.Plan is { } plan
                ? plan with { Acceptors = [new AcceptorPlace(number, wanted.Machines[0])], NotedRetired = [] }
                : null,
        };
    }

    private static string? ProblemOf(StoreFiles files, StoreManifest server, NodeDescription wanted)
    {
        var single = $"'{files.Root}' is the directory of a single server";
        return wanted.Backup is not null || wanted.Machines.Count > 1
                ? $"{single}. To turn it into a cluster, start it with --machines and only its own address, and then run 'synod acceptors "
                    + "add'."
            : !server.Complete ? $"{single} whose first start was interrupted. Start it once without --machines."
            : server.PlanOrFirst() is not { Acceptors: [{ At: "" }], Stage: ChangeStage.None }
                ? $"{single}, and a node has one acceptor, in its own directory. First change that with 'synod acceptors'."
            : server.PlanOrFirst().Retired.Where(place => place.At.Length > 0).Select(files.Acceptor).FirstOrDefault(File.Exists) is { } old
                ? $"{single}, and erasures in a cluster would not reach its retired acceptor '{old}'. Delete that first."
            : files.IsServed() ? $"{single} that is running. Stop it first."
            : Directory.EnumerateFiles(files.Root).Any(MemberFiles.IsKey) ? $"{single} that is a consortium member and must stay one."
            : !File.Exists(wanted.Key) || !KnowsKey(wanted.Key, server)
                ? $"{single}, and '{wanted.Key}' is not its signing key. Leave --key out."
            : StoreOptions.Difference(files.Root, (1, server.Origin), null, wanted.Origin);
    }

    // A shard would treat any other key as a change of keys, and record it in its chain.
    private static bool KnowsKey(string path, StoreManifest server)
    {
        using var signer = PemCheckpointSigner.Load(path);
        return signer.Knows(server.SigningKey);
    }
}
