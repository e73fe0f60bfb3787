namespace Synod.TestKit;

/// <summary>A host's output, of which only the first cause of a wait for its store matters.</summary>
internal class WaitLine : StringWriter
{
    private readonly TaskCompletionSource<string> _text = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<string> Text => _text.Task;

    public override void WriteLine(string? value)
    {
        if (value!.StartsWith("Waiting for the store", StringComparison.Ordinal))
        {
            _text.TrySetResult(value);
        }
    }
}
