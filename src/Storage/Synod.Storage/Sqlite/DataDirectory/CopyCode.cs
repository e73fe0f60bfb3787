using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The value of <see cref="SynodOptions.AcceptCopy"/> for the present state of a directory. It fits no later copy or snapshot, so an option
/// that stays in a unit file accepts nothing.
/// </summary>
internal static class CopyCode
{
    private const int Bytes = 4;

    public static string Of(StoreFiles files, KeyMemory? memory)
    {
        var remembered = memory is null ? 0 : RollbackCounter.ReadRemembered(memory, StoreManifest.Require(files).StoreId);
        var created = string.Join(' ', files.OwnVotes.Select(CopyCheck.LineOf));

        // Every opening renews a stamp that the votes still match.
        var missedStamp = VoteStamps.AreOlder(files, files.OwnVotes) ? VoteStamps.Newest(files) : 0;
        var state = string.Create(CultureInfo.InvariantCulture, $"{files.Root} {created} {missedStamp} {remembered}");
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(state)), 0, Bytes);
    }
}
