namespace Synod.Gateway;

internal static class BatchItems
{
    /// <summary>The account or the transaction that an item's result names.</summary>
    public static string IdOf(IReadOnlyList<Command> items, int item) =>
        items is TransactionBatch columns ? columns.IdOf(item).Value : IdOf(items[item]);

    private static string IdOf(Command item) => item switch
    {
        OpenAccount open => open.Id.Value,
        SubmitTransaction submit => submit.Id.Value,
        PostPending post => post.Id.Value,
        CapturePending capture => capture.Id.Value,
        VoidPending cancel => cancel.Id.Value,
        var reverse => ((ReverseTransaction)reverse).Id.Value,
    };
}
