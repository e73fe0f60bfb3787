namespace Synod.Gateway;

/// <summary>Submits a batch of mixed items.</summary>
internal sealed record SubmitBatch(LedgerName Name, IReadOnlyList<Command> Items, bool IsAtomic, bool IsPreview)
    : LedgerCommand("submit-batch", Name), IRunnable<IReadOnlyList<CommandResult>>
{
    public override int Charged => Items.Count;

    public override long MemoryIn(ILedgerService ledgers) => MemoryCosts.Of(Items, ledgers.MaySpanShards(Name), IsAtomic || IsPreview);

    public override void Check(InputErrors errors)
    {
        base.Check(errors);
        for (var i = 0; Items is not TransactionBatch && i < Items.Count; i++)
        {
            if (SubmitOne.ProblemOfId(Items[i]) is { } problem)
            {
                errors.AddAt($"$.items[{i}]", problem);
            }
        }
    }

    /// <summary>The account or the transaction that an item's result names.</summary>
    public string IdOf(int item) => Items is TransactionBatch columns ? columns.IdOf(item).Value : Items[item] switch
    {
        OpenAccount open => open.Id.Value,
        SubmitTransaction submit => submit.Id.Value,
        PostPending post => post.Id.Value,
        CapturePending capture => capture.Id.Value,
        VoidPending cancel => cancel.Id.Value,
        var reverse => ((ReverseTransaction)reverse).Id.Value,
    };

    public async ValueTask<IReadOnlyList<CommandResult>> RunAsync(ILedgerService ledgers, CancellationToken cancellationToken)
    {
        var submission = ledgers.SubmitBatchAsync(Name, Items, IsAtomic, IsPreview, cancellationToken);
        var results = (await ReleasedRetries.RefuseAsync(ledgers, Name, Items, IsAtomic, submission, cancellationToken)).ToArray();
        var advice = new RefundAdvice(ledgers, Name);
        for (var i = 0; i < results.Length; i++)
        {
            if (results[i] is CommandResult.Refused { Why.Item: var faulty } && (faulty ?? i) == i)
            {
                results[i] = await advice.AddAsync(Items[i], results[i], cancellationToken);
            }
        }

        return results;
    }
}
