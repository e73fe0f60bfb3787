namespace Synod.Ledger;

/// <content>The additions from version 3 on: the closing, changed accounts, settings, later keys, acceptors and deletions.</content>
public static partial class SnapshotCodec
{
    private static void WriteChanges(ref ByteWriter writer, IReadOnlyList<(int Place, ChangedAccount Account)> changed)
    {
        writer.U64((ulong)changed.Count);
        foreach (var (place, (terms, change)) in changed)
        {
            writer.U32(place);
            writer.Overdraft(terms.Overdraft);
            writer.Status(terms.Status);
            writer.U32(change.Revision);
            writer.U64(change.Index);
            writer.U64(change.MetadataIndex);
        }
    }

    private static void ReadClosing(ref ByteReader reader, ShardState state)
    {
        state.Closing = new Closing(reader.Time(), reader.Time(), reader.U64());
        if (state.Closing.Before < state.Closing.SettledBefore || state.Closing.Before > state.HeadTimestamp
            || state.Closing.Index >= state.TreeSize)
        {
            throw reader.Fault("its books cannot be closed like that");
        }
    }

    private static void ReadChanges(ref ByteReader reader, ShardState state)
    {
        var before = -1L;
        for (var left = reader.U64(); left > 0; left--)
        {
            var place = reader.U32();
            var overdraft = reader.Overdraft();
            var status = reader.Status();
            var revision = EntryCodec.ReadOrdinal(ref reader, "revision");
            var index = reader.U64();
            var metadataIndex = reader.U64();
            if (place <= before || place >= state.AccountCount || index >= state.TreeSize || metadataIndex > index)
            {
                throw reader.Fault($"account {place} is out of order or cannot have been changed like that");
            }

            before = place;
            var terms = state.AccountBook.OpeningTermsAt((int)place) with { Overdraft = overdraft, Status = status };
            state.AccountBook.Change((int)place, new ChangedAccount(terms, new AccountChange(revision, index, metadataIndex)));
        }
    }

    private static void WriteSettings(ref ByteWriter writer, SettingBook settings)
    {
        writer.U32(settings.Count);
        foreach (var setting in settings.InOrder())
        {
            writer.Name(setting.Name);
            writer.Str16(setting.Value);
            writer.U64(setting.Position);
        }
    }

    private static void ReadSettings(ref ByteReader reader, ShardState state)
    {
        var before = "";
        var count = reader.U32();
        for (var i = 0u; i < count; i++)
        {
            var setting = new Setting(reader.Str8(), reader.Str16(), reader.U64());
            if (!Setting.IsValid(setting.Name, setting.Value) || setting.Value.Length == 0 || setting.Position >= state.TreeSize
                || string.CompareOrdinal(before, setting.Name) >= 0)
            {
                throw reader.Fault($"the setting '{setting.Name}' is invalid or out of order");
            }

            before = setting.Name;
            state.SettingBook = state.SettingBook.With(setting);
        }

        if (state.Settings.TryGetValue(Setting.OfChart, out var text))
        {
            state.Chart = Chart.TryParse(text.Value, out var chart) ? chart : throw reader.Fault("its chart is invalid");
        }
    }

    private static void WriteSigners(ref ByteWriter writer, SignerHistory signers)
    {
        writer.U32(signers.Count - 1);
        foreach (var signer in signers.Skip(1))
        {
            writer.U64(signer.Position);
            writer.Str8(signer.Origin);
            writer.Bytes16(signer.Key.Span);
            writer.Bytes16(signer.Signature.Span);
        }
    }

    private static void ReadSigners(ref ByteReader reader, ShardState state)
    {
        var count = reader.U32();
        for (var i = 0u; i < count; i++)
        {
            var position = reader.U64();
            var origin = reader.Str8();
            var entry = new SignerChanged(default, origin, reader.Bytes16().ToArray(), reader.Bytes16().ToArray());
            if (EntryCodec.ProblemOf(entry) is not null || position <= state.Signers.Newest!.Position || position >= state.TreeSize
                || state.Signers.Problem(entry, position) is not null)
            {
                throw reader.Fault($"the signer of entry {position} is invalid or out of order");
            }

            state.Signers = state.Signers.Add(new ShardSigner(position, origin, entry.SignerKey, entry.Signature));
        }
    }

    private static void WriteDeletions(ref ByteWriter writer, IReadOnlyList<LedgerDeletion> deletions)
    {
        writer.U32(deletions.Count);
        foreach (var deletion in deletions)
        {
            deletion.Write(ref writer);
        }
    }

    private static void ReadDeletions(ref ByteReader reader, ShardState state)
    {
        state.Stage = ShardStage.In(state.Settings.Values);
        var before = 0UL;
        for (var left = reader.U32(); left > 0; left--)
        {
            var deletion = LedgerDeletion.Read(ref reader);
            if (deletion.Position <= before || deletion.Position >= state.TreeSize || !state.Ledgers.ContainsKey(deletion.Name)
                || state.Deletions.ContainsKey(deletion.Name))
            {
                throw reader.Fault($"the deletion of '{deletion.Name}' is out of order, there twice, or of no ledger");
            }

            before = deletion.Position;
            state.SetDeletion(deletion);
        }
    }

    private static void ReadAcceptorChange(ref ByteReader reader, ShardState state)
    {
        var position = reader.U64();
        if (EntryCodec.Decode(reader.Bytes16().ToArray()) is not AcceptorsChanged change || position >= state.TreeSize)
        {
            throw reader.Fault("its change of the acceptors is another entry, or lies beyond its tree");
        }

        state.AcceptorChange = (change, position);
    }
}
