using Microsoft.Extensions.AI;
using Synod.Ledger;

namespace Synod.Extensions.AI;

/// <summary>One call of a model: the request for the provider, the amount to reserve, and the price at its end.</summary>
internal sealed class BilledCall
{
    private readonly BudgetServices _services;
    private readonly ChatBill _bill;
    private readonly ChatPriceList _priceList;
    private readonly string _model;
    private readonly TokenPrices _prices;

    // Null for a free model.
    private readonly ChatReservation? _reservation;

    /// <summary>Prepares a call, and throws if it could not be billed.</summary>
    public BilledCall(BudgetServices services, IReadOnlyList<ChatMessage> messages, ChatOptions? options, string? defaultModel)
    {
        Messages = messages;
        Options = options?.Clone() ?? new ChatOptions();
        RefuseBackgroundResponses(Options);

        _services = services;
        _bill = ChatBill.TakeFrom(Options) ?? throw new InvalidOperationException(
            "This call of a model has no payer. Make it through chat.PaidBy(payer), and let your middleware pass the ChatOptions on.");
        _model = Options.ModelId ?? defaultModel ?? throw new InvalidOperationException(
            "The chat client names no default model, so this call has no price. Set ChatOptions.ModelId.");
        _priceList = _bill.Payer.Prices ?? services.Budget.Prices;
        _prices = _priceList[_model];

        var maxOutput = Options.MaxOutputTokens ?? services.Budget.DefaultMaxOutputTokens;
        if (maxOutput <= 0)
        {
            throw new ArgumentException($"MaxOutputTokens is {maxOutput}, which gives the price no bound. Set 1 or more.", nameof(options));
        }

        Options.MaxOutputTokens = maxOutput;
        var input = Math.Max(services.Budget.EstimateInputTokens(messages, Options), 1);
        var reserved = new BilledTokens(TokenEstimates.ToReserve(input, Options), CachedInput: 0, maxOutput, IsEstimate: true);
        var estimate = _prices.PriceOf(reserved, _priceList.Asset);
        Counter = new TokenCounter(input);
        _reservation = estimate.IsZero ? null : new ChatReservation(services, _bill.Payer, Reference.Parse(_model), estimate);
    }

    public IReadOnlyList<ChatMessage> Messages { get; }

    /// <summary>The caller's options without the payer, and with a bound on the output.</summary>
    public ChatOptions Options { get; }

    public TokenCounter Counter { get; }

    public async Task ReserveAsync(CancellationToken cancellationToken)
    {
        if (_reservation is not null)
        {
            await _reservation.OpenAsync(_priceList.Asset, cancellationToken);
        }
    }

    /// <summary>Charges the call. No failure of the ledger reaches the caller, whose response is already made.</summary>
    public async Task EndAsync(CallEnd end)
    {
        if (_reservation is null)
        {
            BudgetMonitor.CountFreeCall();
            return;
        }

        _reservation.StopRenewing();
        var tokens = Counter.Count(end);
        var (model, prices) = FindAnsweringModel();
        var price = prices.PriceOf(tokens, _priceList.Asset);
        if (price.IsZero)
        {
            BudgetMonitor.CountFreeCall();
            await _reservation.ReleaseAsync();
            return;
        }

        var due = new ChatCharge(_reservation.Id, _priceList.Asset.ToDecimal(price), model, tokens);
        var charge = await new ChatSettlement(_services, _bill.Payer, due, price).RunAsync();
        _bill.OnCharge?.Invoke(charge);
    }

    // Such a response has no usage yet, and each request for its rest would be billed as a call of its own.
    private static void RefuseBackgroundResponses(ChatOptions options)
    {
#pragma warning disable MEAI001 // Background responses are experimental.
        var isBackground = options.AllowBackgroundResponses == true || options.ContinuationToken is not null;
#pragma warning restore MEAI001
        if (isBackground)
        {
            throw new NotSupportedException(
                "A budget cannot bill background responses. Leave out AllowBackgroundResponses and ContinuationToken, and use a stream.");
        }
    }

    // A router may choose another model. Often the response only names a dated version of the requested one, which the list lacks.
    private (string Model, TokenPrices Prices) FindAnsweringModel() =>
        Counter.Model is { } model && _priceList.Find(model) is { } prices ? (model, prices) : (_model, _prices);
}
