using Riok.Mapperly.Abstractions;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.JournalPage")]
internal record struct JournalPageSurrogate(JournalEntry[] Entries, ChainPlace? Next, ulong[] Heights);

[GenerateSerializer, Immutable, Alias("synod.JournalEntry")]
internal record struct JournalEntrySurrogate(
    ChainPlace Place, TransactionId Id, Transfer[] Transfers, Asset[] Assets, Reference Reference, Metadata? Metadata);

[RegisterConverter, Mapper, UseStaticMapper(typeof(FieldConversions))]
internal sealed partial class JournalConverters :
    IGeneratedConverter<JournalPage, JournalPageSurrogate>,
    IGeneratedConverter<JournalEntry, JournalEntrySurrogate>
{
    public partial JournalPage FromSurrogate(JournalPageSurrogate surrogate);
    public partial JournalPageSurrogate ToSurrogate(JournalPage value);

    public partial JournalEntry FromSurrogate(JournalEntrySurrogate surrogate);
    public partial JournalEntrySurrogate ToSurrogate(JournalEntry value);
}
