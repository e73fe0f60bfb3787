using System.CommandLine;
using Synod.Client;
using Synod.Engine.Access;
using Synod.Gateway;

namespace Synod.Cli;

/// <summary><c>synod key import</c>: adds the keys of a backup to a running service.</summary>
internal static class KeyImportCommand
{
    // A key has up to three changes, which must be in one request.
    private const int KeysAtOnce = KeyInput.MaxChanges / 3;

    public static Command Build(CommonOptions options)
    {
        var from = Parsed.Argument("PLACE", $"The backup: {ObjectStoreOptions.Forms}.", ObjectStoreOptions.Parse);
        var accept = new Option<bool>("--accept-revocations-lost")
        {
            Description = "Required. Accept that keys which were revoked after the backup work again.",
        };
        var places = new ObjectStoreOptions();
        var command = new Command("import", "Add the API keys of a backup, and apply its revocations. Names in use are skipped.")
        {
            from, accept, places.S3Endpoint, places.Addressing, places.Blobs,
        };
        return options.Online(command).Does(options, async session =>
        {
            if (!session.Get(accept))
            {
                throw CliException.Usage("Keys revoked after the backup would work again. Confirm with --accept-revocations-lost.");
            }

            using var place = places.Open(session, session.Get(from));
            var keys = (SegmentWriter.IsSegmented(place) ? SavedKeys.Read(place) : null)
                ?? throw CliException.Usage($"'{place.Location}' has no API keys. Name a later backup, or create new keys.");
            if (Manifest.Read(place)?.Manifest.StaleAccess is { } stale)
            {
                session.Output.Note("Warning: " + stale);
            }

            var caller = await session.Client.ReadCallerAsync(session.Cancel);
            var total = await SendAsync(session, keys, caller.Name, AccessKey.HashOf(session.Get(options.ApiKey) ?? ""));
            if (caller.Name is { } own && total.Revoked?.Contains(own) == true)
            {
                session.Output.Note($"The import revoked '{own}', the key that this command used. Continue with an imported key.");
            }

            session.Output.Result(total, SynodJson.Default.KeyImportDetails, console => console.WriteFields(
                ("imported", Texts.Number(total.Imported)), ("known", Texts.Number(total.Known)),
                ("taken", total.Taken.Count > 0 ? string.Join(", ", total.Taken) : null),
                ("revoked", total.Revoked is null ? null : string.Join(", ", total.Revoked))));
            return EraseCommand.ReportMissing(session, total.MissingAcceptors, "names that the backup has erased");
        });
    }

    // Keys with the caller's name or secret may revoke the caller, so they are in the last request.
    private static async Task<KeyImportDetails> SendAsync(CommandSession session, AccessKeys keys, string? ownName, string ownHash)
    {
        var isOwn = keys.History(0).GroupBy(record => record.Author)
            .ToLookup(key => key.Any(record => (ownName is not null && record.Name == ownName) || record.Hash == ownHash));
        var parts = new List<KeyImportDetails>();
        foreach (var some in isOwn[false].Chunk(KeysAtOnce).Concat(isOwn[true].Chunk(KeysAtOnce)))
        {
            parts.Add(await session.Client.ImportKeysAsync(
                [.. some.SelectMany(key => key).Select(one => ResponseMapper.Of(one, null) with { Hash = one.Hash })], session.Cancel));
        }

        string[] revoked = [.. parts.SelectMany(part => part.Revoked ?? [])];
        int[] missing = [.. parts.SelectMany(part => part.MissingAcceptors ?? []).Distinct().Order()];
        return new(parts.Sum(part => part.Imported), parts.Sum(part => part.Known), [.. parts.SelectMany(part => part.Taken)])
        {
            Revoked = revoked.Length > 0 ? revoked : null,
            MissingAcceptors = missing.Length > 0 ? missing : null,
        };
    }
}
