using System.Text.Json;
using Microsoft.Extensions.AI;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;
using static Synod.Extensions.AI.Tests.ChatBooks;
using static Synod.Extensions.AI.Tests.FakeModel;

namespace Synod.Extensions.AI.Tests;

/// <summary>The amounts that a call reserves and pays, while the ledger works.</summary>
public class ChatPriceTests
{
    [Fact]
    public async Task A_call_pays_its_usage_and_its_receipt_proves_the_model_and_the_counts()
    {
        await using var books = await OpenAsync();
        books.Model.Play("Hi", Usage(input: 10, output: 20, cached: 5));
        var payer = new ChatPayer(Name, Credits, Team, Sales) { Metadata = Metadata.Of(("conversation", "7")) };

        var response = await books.Unpaid.PaidBy(payer, books.Charges.Add).GetResponseAsync("Hello");

        // 5 + 5 * 0.25 + 20 * 2 = 46.25, which is rounded up.
        var charge = Assert.Single(books.Charges);
        var id = StepIds.ForSettlement(charge.Reservation);
        Assert.Equal("Hi", response.Text);
        Assert.Equal(new ChatCharge(charge.Reservation, 0.000047m, "small", new(10, 5, 20, IsEstimate: false)) { Id = id }, charge);
        Assert.Equal((47, 0), await books.ReadAsync());

        var keys = TrustedKeys.Parse(await books.Books.ReadKeyHistoryAsync(Name));
        var proved = Assert.IsType<TransactionPosted>((await books.Books.VerifiedReceiptAsync(Name, id, trusted: keys)).Entry);
        var recorded = await books.Books.ReadTransactionAsync(Name, id);
        Assert.Equal("small in=10 cached=5 out=20", proved.Reference.Value);
        Assert.Equal("7", recorded.Metadata!.GetValueOrDefault("conversation"));
        Assert.False(recorded.PastOverdraft);
    }

    [Fact]
    public async Task The_provider_gets_a_bound_and_no_payer_and_the_callers_options_stay_as_they_were()
    {
        await using var books = await OpenAsync();
        var seenByMiddleware = "";
        using var logged = books.Unpaid.AsBuilder()
            .ConfigureOptions(seen => seenByMiddleware = JsonSerializer.Serialize(seen, AIJsonUtilities.DefaultOptions)).Build();
        var options = new ChatOptions { AdditionalProperties = new() { ["own"] = 1 } };

        await logged.PaidBy(Payer).GetResponseAsync("Hello", options);
        await books.Chat.GetResponseAsync("Hello");

        var sent = books.Model.Calls.ToArray();
        Assert.Equal("own", Assert.Single(sent[0]!.AdditionalProperties!).Key);
        Assert.Equal(100, sent[0]!.MaxOutputTokens);
        Assert.Null(sent[1]!.AdditionalProperties);
        Assert.Null(options.MaxOutputTokens);
        Assert.Single(options.AdditionalProperties!);
        Assert.Contains("own", seenByMiddleware, StringComparison.Ordinal);
        Assert.DoesNotContain("credits", seenByMiddleware, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_call_of_a_loop_of_tools_is_billed_before_the_next(bool streams)
    {
        await using var books = await OpenAsync();
        object[] first = [new FunctionCallContent("1", "look"), Usage(10, 5)];
        object[] second = ["Sunny", Usage(30, 10)];
        books.Model.Script = messages => messages.Count == 1 ? first : second;
        (int, int)? whileLooking = null;
        var look = AIFunctionFactory.Create(async () => (whileLooking = await books.ReadAsync()).ToString(), "look");
        var options = new ChatOptions { Tools = [look] };

        var response = streams
            ? await books.Chat.GetStreamingResponseAsync("Hello", options).ToChatResponseAsync()
            : await books.Chat.GetResponseAsync("Hello", options);

        Assert.Equal("Sunny", response.Text);
        Assert.Equal((20, 0), whileLooking.GetValueOrDefault());
        Assert.Equal(2, books.Charges.Count);
        Assert.Equal((70, 0), await books.ReadAsync());
    }

    [Theory]
    [InlineData("text", 6 + 3)]
    [InlineData("instructions", 106 + 53)]
    [InlineData("image", 1_506 + 753)]
    [InlineData("text file", 106 + 53)]
    [InlineData("tool result", 106 + 53)]
    [InlineData("tool", 107 + 53)]
    [InlineData("stored conversation", 6 + 3 + 8_000)]
    public async Task The_reservation_covers_the_input_with_a_margin_and_the_longest_output(string part, int input)
    {
        await using var books = await OpenAsync();
        var text = new string('ä', 200);
        var message = new ChatMessage(ChatRole.User, "Hello");
        var options = new ChatOptions
        {
            MaxOutputTokens = 30,
            Instructions = part == "instructions" ? text : null,
            ConversationId = part == "stored conversation" ? "c-1" : null,
            Tools = part == "tool" ? [AIFunctionFactory.CreateDeclaration("go", text, JsonElement.Parse("{}"))] : null,
        };
        message.Contents.Add(part switch
        {
            "image" => new DataContent(new byte[1_000_000], "image/png"),
            "text file" => new DataContent(new byte[400], "text/csv"),
            "tool result" => new FunctionResultContent("1", text),
            _ => (AIContent)new TextContent(""),
        });

        await using var stream = books.Chat.GetStreamingResponseAsync(message, options).GetAsyncEnumerator();
        await stream.MoveNextAsync();

        Assert.Equal((0, input + 60), await books.ReadAsync());
    }

    [Fact]
    public async Task Running_totals_in_a_stream_are_billed_once()
    {
        await using var books = await OpenAsync();
        books.Model.Play(Usage(10, null, cached: 4), "Hi", Usage(10, 2, cached: 4), " there", Usage(10, 5, cached: 4));

        await books.Chat.GetStreamingResponseAsync("Hello").ToChatResponseAsync();

        Assert.Equal("small in=10 cached=4 out=5", await books.ReadReferenceAsync());
        Assert.Equal((17, 0), await books.ReadAsync());
    }

    [Fact]
    public async Task Reports_of_only_output_add_up()
    {
        await using var books = await OpenAsync();
        books.Model.Play(Usage(10, 1), "Hi", Usage(null, 4), "The text after the last report is not billed again.");

        await books.Chat.GetStreamingResponseAsync("Hello").ToChatResponseAsync();

        Assert.Equal("small in=10 cached=0 out=5", await books.ReadReferenceAsync());
    }

    [Theory]
    [InlineData(null)]
    [InlineData(0)]
    [InlineData(-1)]
    public async Task A_response_without_counts_pays_an_estimate(int? count)
    {
        await using var books = await OpenAsync();
        books.Model.Play("Twelve bytes", Usage(count, count));

        await books.Chat.GetResponseAsync("Hello");

        Assert.Equal("small in=6 cached=0 out=3 estimated", await books.ReadReferenceAsync());
        Assert.Equal((12, 0), await books.ReadAsync());
    }

    [Theory]
    [InlineData("small-2040-01-01", 50)]
    [InlineData("large", 500)]
    public async Task The_model_that_answers_sets_the_price_if_the_list_has_it(string model, int price)
    {
        await using var books = await OpenAsync();
        books.Model.Play(new ChatResponseUpdate(ChatRole.Assistant, "Hi") { ModelId = model }, Usage(10, 20));

        await books.Chat.GetResponseAsync("Hello");

        Assert.Equal((price, 0), await books.ReadAsync());
    }

    [Fact]
    public async Task A_payer_can_have_its_own_prices()
    {
        await using var books = await OpenAsync();
        var payer = new ChatPayer(Name, Credits, Sales) { Prices = new ChatPriceList(Dollar) { ["small"] = new(3, 0) } };

        await books.Unpaid.PaidBy(payer).GetResponseAsync("Hello");

        Assert.Equal((30, 0), await books.ReadAsync());
    }

    [Fact]
    public async Task A_free_model_needs_no_funds_and_records_nothing_whichever_model_answers()
    {
        await using var books = await OpenAsync(funds: 1);
        books.Model.Play(new ChatResponseUpdate(ChatRole.Assistant, "Hi") { ModelId = "large" }, Usage(10, 20));

        await books.Chat.GetResponseAsync("Hello", new ChatOptions { ModelId = "free" });

        Assert.Empty(books.Charges);
        Assert.Equal("pack", Assert.Single(await books.Books.ListTransactionsAsync(Name).ToListAsync()).Id.Value);
    }

    [Fact]
    public async Task A_call_without_funds_is_refused_before_the_model()
    {
        await using var books = await OpenAsync(funds: 208);

        var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => books.Chat.GetResponseAsync("Hello"));

        Assert.Equal(ProblemCodes.InsufficientFunds, refusal.Problem.Code);
        Assert.Contains("0.000208 USD", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(books.Model.Calls);
    }

    // Across shards, a limit counts the charge before it gets the reservation back.
    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_cap_admits_the_last_call_that_fits_and_then_names_when_it_resets(int shards)
    {
        await using var books = await OpenAsync(cap: 209, shards: shards);

        await books.Chat.GetResponseAsync("Hello");
        var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => books.Chat.GetResponseAsync("Hello"));

        var limit = refusal.Problem.DebitLimit!;
        Assert.Equal("small in=10 cached=0 out=20", await books.ReadReferenceAsync());
        Assert.Equal((Team, new DateTimeOffset(2040, 1, 16, 0, 0, 0, TimeSpan.Zero)), (limit.Account, limit.ResetsAt.ToDateTimeOffset()));
        Assert.Single(books.Model.Calls);
    }

    [Theory]
    [InlineData(209u, 50_000u)]
    [InlineData(100_000u, 209u)]
    public async Task An_overrun_is_charged_past_the_funds_and_the_cap_and_the_next_call_is_refused(uint funds, uint cap)
    {
        await using var books = await OpenAsync(funds, cap);
        books.Model.Play("Hi", Usage(1_000, 20));

        await books.Chat.GetResponseAsync("Hello");

        Assert.Equal((1_040, 0), await books.ReadAsync());
        Assert.Equal("small in=1000 cached=0 out=20", await books.ReadReferenceAsync());
        await Assert.ThrowsAsync<SynodProblemException>(() => books.Chat.GetResponseAsync("Hello"));
    }
}
