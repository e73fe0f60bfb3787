using Microsoft.Extensions.AI;

namespace Synod.Extensions.AI;

/// <summary>How a call of a model has ended.</summary>
internal enum CallEnd
{
    /// <summary>The provider has sent its whole response.</summary>
    Completed,

    /// <summary>The provider's client has thrown an exception.</summary>
    Failed,

    /// <summary>The caller has cancelled the call, or has stopped reading its stream.</summary>
    Abandoned,
}

/// <summary>Collects the usage that a provider reports for one call, and estimates the part that it does not report.</summary>
/// <param name="estimatedInput">The estimate of the call's input tokens.</param>
internal sealed class TokenCounter(long estimatedInput)
{
    private long _input;
    private long _cachedInput;
    private long _output;

    // The output that came after the last report of output tokens.
    private long _unreportedBytes;

    /// <summary>The model that the response names; null if it names none.</summary>
    public string? Model { get; private set; }

    public void Add(ChatResponse response)
    {
        Model = response.ModelId;
        _unreportedBytes += TokenEstimates.BytesOf(response.Messages.SelectMany(message => message.Contents));
        if (response.Usage is { } usage)
        {
            AddReport(usage);
        }
    }

    public void Add(ChatResponseUpdate update)
    {
        if (!string.IsNullOrEmpty(update.ModelId))
        {
            Model = update.ModelId;
        }

        _unreportedBytes += TokenEstimates.BytesOf(update.Contents);
        foreach (var usage in update.Contents.OfType<UsageContent>())
        {
            AddReport(usage.Details);
        }
    }

    /// <summary>The tokens to bill. There are none if the provider has sent nothing, unless the caller did not wait for it.</summary>
    public BilledTokens Count(CallEnd end)
    {
        if (end != CallEnd.Abandoned && _input == 0 && _output == 0 && _unreportedBytes == 0)
        {
            return new BilledTokens(0, 0, 0, IsEstimate: false);
        }

        // No request is empty, so a count of 0 is a missing one.
        var input = _input > 0 ? _input : estimatedInput;
        var unreported = end == CallEnd.Completed && _output > 0 ? 0 : TokenEstimates.OfBytes(_unreportedBytes);
        return new BilledTokens(input, Math.Min(_cachedInput, input), _output + unreported, IsEstimate: _input == 0 || unreported > 0);
    }

    // Some providers, such as Gemini, send the running totals with each update, and their sum would bill the input many times. So a report
    // that counts the input is a total. Only one without input adds to the output.
    private void AddReport(UsageDetails usage)
    {
        var input = usage.InputTokenCount ?? 0;
        var output = usage.OutputTokenCount ?? 0;
        _input = Math.Max(_input, input);
        _cachedInput = Math.Max(_cachedInput, usage.CachedInputTokenCount ?? 0);
        if (output > 0)
        {
            _output = input > 0 ? Math.Max(_output, output) : _output + output;
            _unreportedBytes = 0;
        }
    }
}
