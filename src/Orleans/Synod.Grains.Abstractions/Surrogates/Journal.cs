namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.JournalPage")]
internal record struct JournalPageSurrogate(JournalEntry[] Entries, ChainPlace? Next, ulong[] Heights);

[GenerateSerializer, Immutable, Alias("synod.JournalEntry")]
internal record struct JournalEntrySurrogate(
    ChainPlace Place, TransactionId Id, Transfer[] Transfers, Asset[] Assets, Reference Reference, Metadata? Metadata);

[RegisterConverter]
internal sealed class JournalConverters : IConverter<JournalPage, JournalPageSurrogate>, IConverter<JournalEntry, JournalEntrySurrogate>
{
    public JournalPage ConvertFromSurrogate(in JournalPageSurrogate surrogate) => new(surrogate.Entries, surrogate.Next, surrogate.Heights);

    public JournalPageSurrogate ConvertToSurrogate(in JournalPage value) => new([.. value.Entries], value.Next, [.. value.Heights]);

    public JournalEntry ConvertFromSurrogate(in JournalEntrySurrogate surrogate) => new(
        surrogate.Place, surrogate.Id, new TransferList(surrogate.Transfers), new ValueList<Asset>(surrogate.Assets), surrogate.Reference,
        surrogate.Metadata);

    public JournalEntrySurrogate ConvertToSurrogate(in JournalEntry value) =>
        new(value.Place, value.Id, [.. value.Transfers], [.. value.Assets], value.Reference, value.Metadata);
}
