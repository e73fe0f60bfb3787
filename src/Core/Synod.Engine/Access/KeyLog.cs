using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Access;

/// <summary>
/// The key log: every change of a store's API keys, as a chain of slots on the acceptors (docs/reference/formats.md, "Key log"). It
/// replaces the key document, which has room for only about 100 keys. The document's keys are copied into one slot, the <i>import</i>, and
/// the document becomes a <i>marker</i> that names this slot. Readers start at the import, and apply all later changes.
/// </summary>
/// <remarks>Calls of <see cref="ReadAsync"/> and <see cref="TryAppendAsync"/> must not overlap.</remarks>
internal sealed class KeyLog(StoreAcceptors store, IEntropy entropy, TimeProvider time, bool readsOnly)
{
    private static readonly TextVersion Start = new(0, null);

    private readonly ReplicatedValue _chain = new(ReplicatedValue.KeyLog, store, entropy, time) { ReadsOnly = readsOnly };

    // The keys that result from applying the slots from _first (the copy of the key document) through _last.
    private AccessKeys _keys = AccessKeys.None;
    private ulong _first;
    private TextVersion _last = Start;
    private bool _hasRead;

    /// <summary>True if keys were ever written to the log. The empty slots that a change of the acceptors writes do not count.</summary>
    public async Task<bool> HasKeysAsync(CancellationToken cancellationToken)
    {
        var hasKeys = false;
        await _chain.ReadAfterAsync(Start, page => hasKeys |= page.Exists(version => version.Text is not null), cancellationToken);
        return hasKeys;
    }

    /// <summary>True if any slot of the log revokes one of these keys. Only the part of the log that can be read now counts.</summary>
    public async Task<bool> HasRevokedAnyAsync(AccessKeys keys, CancellationToken cancellationToken)
    {
        var isFound = false;
        try
        {
            await _chain.ReadAfterAsync(Start, page => page.ForEach(Check), cancellationToken);
        }
        catch (Exception e) when (e is FormatException or StoreException or NoQuorumException)
        {
            // An operator starts over because the log is damaged, so its damage must not refuse the new key.
        }

        return isFound;

        void Check(TextVersion version) => isFound |= version.Text is { } text
            && KeyBatch.Parse(text).Records.Any(record => record.Step == KeyStep.Revoked && keys.IsValid(record.Author));
    }

    /// <summary>Reads the slots that are new since the last call, and returns the keys.</summary>
    /// <param name="first">
    /// The slot at which reading begins. The keys were copied into it when they moved from the JSON key document to this log.
    /// </param>
    /// <param name="cancellationToken">Cancels at any point.</param>
    /// <exception cref="FormatException">That slot has no copy of the key document, or a record cannot be read.</exception>
    /// <exception cref="CorruptRecordException">A slot is lost.</exception>
    public async Task<AccessKeys> ReadAsync(ulong first, CancellationToken cancellationToken)
    {
        if (first != _first)
        {
            var beforeFirst = new TextVersion(first - 1, null);
            _keys = AccessKeys.None;
            _first = first;
            _last = beforeFirst;
            _hasRead = false;
        }

        var followsRead = _hasRead;
        _hasRead = false;
        if (followsRead)
        {
            // Most calls are periodic polls for new slots, so this path must cost only one request.
            await _chain.ReadAfterAsync(_last, Take, cancellationToken);
        }
        else
        {
            // Reload the acceptor plan first. An outdated plan may lack the acceptors that have the first slot, or name acceptors that are
            // gone, and the read would fail.
            await StoreHome.TryReadAsync(store, store.RefreshAsync, time, cancellationToken);
            await _chain.ReadWholeAsync(_last, Take, cancellationToken);
        }

        _hasRead = _last.Number >= first;
        return _hasRead ? _keys : throw LacksImport();
    }

    /// <summary>Appends records, unless the log has grown since the last read.</summary>
    /// <returns>The keys with these records; null if they were not appended.</returns>
    public async Task<AccessKeys?> TryAppendAsync(IReadOnlyList<KeyRecord> records, CancellationToken cancellationToken)
    {
        var text = new KeyBatch(records).ToString();
        if (!await _chain.TryReplaceAsync(_last, text, cancellationToken))
        {
            return null;
        }

        Take([_last with { Number = _last.Number + 1, Text = text }]);
        await _chain.MarkEndAsync(_last, cancellationToken);
        return _keys;
    }

    /// <summary>Creates the exception for an attempt to move the keys into this log during a change of the acceptors.</summary>
    public static KeyRefusedException RefuseMove() =>
        new("The keys cannot move to the key log during a change of the acceptors. Try again after it.");

    public async Task<bool> AreAcceptorsChangingAsync(CancellationToken cancellationToken)
    {
        await store.RefreshAsync(cancellationToken);
        return store.Plan.Stage != ChangeStage.None;
    }

    /// <summary>
    /// Makes one attempt to copy the key document (the JSON text with all keys) into the key log, and to replace the document with a marker
    /// that points to the copy.
    /// </summary>
    /// <exception cref="KeyRefusedException">The acceptors are changing.</exception>
    public async Task TryMoveAsync(IAccessStore texts, CancellationToken cancellationToken)
    {
        await store.RefreshAsync(cancellationToken);
        var plan = store.Plan;
        if (plan.Stage != ChangeStage.None || (await _chain.ReadAsync(cancellationToken) is var end && end.Set > plan.Set))
        {
            throw RefuseMove();
        }

        // The order keeps an erased name from being copied into the log: make the log non-empty, read its end, and only then read the key
        // document. If a name is erased concurrently, there are two cases. Either the erasure takes the log's next slot, and this copy
        // fails. Or the erasure finds this copy, and erases the name in it.
        if (end.Number == 0)
        {
            await _chain.TryReplaceAsync(end, "", cancellationToken);
        }
        else if (await texts.ReadAsync(cancellationToken) is { } text && AccessKeys.Parse(text) is { MovedTo: null } keys
            && await _chain.TryReplaceAsync(end, new KeyBatch([.. keys.History(0)], IsImport: true).ToString(), cancellationToken))
        {
            await texts.ReplaceAsync(text, AccessKeys.MarkerOf(end.Number + 1), cancellationToken);
        }
    }

    /// <summary>
    /// Erases a key name from all records of the log, including those that readers ignore. Records of keys that still have this name, such
    /// as a newer valid key, are left alone.
    /// </summary>
    /// <param name="readKeys">Reads the keys anew.</param>
    /// <param name="missing">Receives the numbers of the acceptors that may still store the name.</param>
    /// <param name="cancellationToken">Cancels at any point.</param>
    public async Task EraseAsync(string name, Func<Task<AccessKeys>> readKeys, ISet<int> missing, CancellationToken cancellationToken)
    {
        await store.RefreshAsync(cancellationToken);
        if (await _chain.ReadAsync(cancellationToken) is not { Number: > 0 } end)
        {
            return;
        }

        // Write an empty value into the next slot. Otherwise a concurrent move of the keys into this log could still fill it with an old
        // copy that has the name. Read the keys only afterwards. A key of this name that the read misses is then in a later slot, which
        // this call does not erase.
        await _chain.TryReplaceAsync(end, "", cancellationToken);
        var keys = await readKeys();
        var versions = new List<TextVersion>();
        await _chain.ReadWholeAsync(Start, page => versions.AddRange(page.Where(MayHaveName)), cancellationToken);
        await _chain.EraseAsync(versions, end.Number + 1, Erase, missing, cancellationToken);

        bool IsErased(KeyRecord record) => record.Name == name && keys.NameOf(record.Author) is null;

        bool MayHaveName(TextVersion version) => version.Number <= end.Number + 1 && version.Text is { } text
            && KeyBatch.Parse(text).Records.Any(record => IsErased(record) || record is { Name: null, Step: not KeyStep.Forgotten });

        string Erase(string text) => text.Contains($"\"{name}\"", StringComparison.Ordinal) && KeyBatch.Parse(text) is var batch
            ? (batch with { Records = [.. batch.Records.Select(one => IsErased(one) ? one.Erased() : one)] }).ToString()
            : text;
    }

    private void Take(List<TextVersion> page)
    {
        var keys = _keys.With(page.SelectMany(RecordsOf));
        var last = page[^1];
        _keys = keys;
        _last = last;
        store.KeyLogEnd = _last.Number;
    }

    private IReadOnlyList<KeyRecord> RecordsOf(TextVersion version)
    {
        var batch = version.Text is null ? new KeyBatch([]) : KeyBatch.Parse(version.Text);
        return version.Number == _first ? (batch.IsImport ? batch.Records : throw LacksImport())
            : batch.IsImport ? []
            : batch.Records;
    }

    private FormatException LacksImport() => new($"The keys have moved to slot {_first} of a key log that this store does not have.");
}

/// <summary>A change of the keys is refused. The message says why.</summary>
public sealed class KeyRefusedException(string message) : Exception(message);
