namespace Synod.Gateway;

/// <summary>One side of a transfer in the journal.</summary>
/// <param name="Entry">The posting.</param>
/// <param name="Account">The account of this side.</param>
/// <param name="Asset">The asset of the transfer.</param>
/// <param name="Debit">The amount in the debited account's row, else 0.</param>
/// <param name="Credit">The amount in the credited account's row, else 0.</param>
/// <param name="Text">The metadata in one text.</param>
internal readonly record struct JournalRow(JournalEntry Entry, AccountId Account, Asset Asset, Amount Debit, Amount Credit, string Text)
{
    /// <summary>The asset without its scale: <c>EUR</c> of <c>EUR/2</c>.</summary>
    public string Currency => Asset.Value[..Asset.Value.IndexOf('/', StringComparison.Ordinal)];

    /// <summary>Two rows for each transfer that moved something, its debit first.</summary>
    public static IEnumerable<JournalRow> Of(JournalPage page)
    {
        foreach (var entry in page.Entries)
        {
            var text = string.Join(", ", (entry.Metadata ?? Metadata.None).Pairs.Select(pair => $"{pair.Key}={pair.Value}"));
            foreach (var ((debit, credit, amount), asset) in entry.Transfers.Zip(entry.Assets).Where(moved => !moved.First.Amount.IsZero))
            {
                yield return new JournalRow(entry, debit, asset, amount, Amount.Zero, text);
                yield return new JournalRow(entry, credit, asset, Amount.Zero, amount, text);
            }
        }
    }
}
