using Microsoft.Extensions.AI;

namespace Synod.Extensions.AI;

/// <summary>The prices and options with which <c>UseSynodBudget</c> bills the calls of a model.</summary>
/// <param name="prices">The prices for each payer that has none of its own.</param>
public sealed class ChatBudget(ChatPriceList prices)
{
    /// <summary>The prices for each payer that has none of its own.</summary>
    public ChatPriceList Prices { get; } = prices ?? throw new ArgumentNullException(nameof(prices));

    /// <summary>The <see cref="ChatOptions.MaxOutputTokens"/> that the model gets if a call has none. The default is 4,096.</summary>
    public int DefaultMaxOutputTokens
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfNegativeOrZero(value, nameof(DefaultMaxOutputTokens));
            field = value;
        }
    } = 4_096;

    /// <summary>
    /// How long a process that has died can block money: 10 seconds to a day, and by default two minutes. A running call renews its
    /// reservation after each third of this time.
    /// </summary>
    public TimeSpan ReservationTimeout
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.FromSeconds(10), nameof(ReservationTimeout));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value, TimeSpan.FromDays(1), nameof(ReservationTimeout));
            field = value;
        }
    } = TimeSpan.FromMinutes(2);

    /// <summary>How long a charge is retried while the ledger is unavailable. The default is ten minutes.</summary>
    public TimeSpan ChargeRetryTime
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.Zero, nameof(ChargeRetryTime));
            field = value;
        }
    } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Estimates the input tokens of a call, for example with the model's tokenizer. By default, a token is four bytes of text, and an
    /// image or another file is 1,500 tokens.
    /// </summary>
    public Func<IReadOnlyList<ChatMessage>, ChatOptions, long> EstimateInputTokens
    {
        get;
        init => field = value ?? throw new ArgumentNullException(nameof(value));
    } = TokenEstimates.OfRequest;
}
