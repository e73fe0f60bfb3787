using System.CommandLine;
using Synod.Client;
using Synod.Gateway;

namespace Synod.Cli;

/// <summary><c>synod key import</c>: adds the keys of a backup to a running service.</summary>
internal static class KeyImportCommand
{
    // A key has up to three changes, which must be in one request.
    private const int KeysAtOnce = KeyInput.MaxChanges / 3;

    public static Command Build(CommonOptions options)
    {
        var from = Parsed.Argument(
            "PLACE", $"A backup that was made with --with-access: {ObjectStoreOptions.Forms}.", ObjectStoreOptions.Parse);
        var accept = new Option<bool>("--accept-revocations-lost")
        {
            Description = "Required. Accept that keys which were revoked after the backup work again.",
        };
        var places = new ObjectStoreOptions();
        var command = new Command("import", "Add the API keys of a backup. Known keys and names in use are skipped.")
        {
            from, accept, places.S3Endpoint, places.Blobs,
        };
        return options.Online(command).Does(options, async session =>
        {
            if (!session.Get(accept))
            {
                throw CliException.Usage("Keys revoked after the backup would work again. Confirm with --accept-revocations-lost.");
            }

            using var place = places.Open(session, session.Get(from));
            var keys = (SegmentWriter.IsSegmented(place) ? SavedKeys.Read(place) : null)
                ?? throw CliException.Usage($"'{place.Location}' has no API keys. A backup saves them with --with-access.");
            var total = new KeyImportDetails(0, 0, []);
            foreach (var some in keys.History(0).GroupBy(record => record.Author).Chunk(KeysAtOnce))
            {
                var part = await session.Client.ImportKeysAsync(
                    [.. some.SelectMany(key => key).Select(one => Details.Of(one, null) with { Hash = one.Hash })], session.Cancel);
                total = new(total.Imported + part.Imported, total.Known + part.Known, [.. total.Taken, .. part.Taken]);
            }

            session.Output.Result(total, SynodJson.Default.KeyImportDetails, console => console.WriteFields(
                ("imported", Texts.Number(total.Imported)), ("known", Texts.Number(total.Known)),
                ("taken", total.Taken.Count > 0 ? string.Join(", ", total.Taken) : null)));
        });
    }
}
