using static Synod.Scenarios.Bank;

namespace Synod.Scenarios.Year;

/// <summary>A tenant, which sends each command to its ledger and applies it to its model. Its seed determines all commands.</summary>
internal sealed partial class Tenant(Deployment deployment, WebhookReceiver receiver, string name, int seed)
{
    private readonly Random _random = new(seed);
    private int _ids;

    public string Name => name;

    public Bank Ledger { get; } = new(deployment, name, null);

    public Books Books { get; set; } = new();

    /// <summary>True if it has enough entries to publish its index when it falls asleep.</summary>
    public bool IsLarge { get; init; }

    /// <summary>One payment of each period, oldest first.</summary>
    public List<Invoice> Invoices { get; } = [];

    /// <summary>The address in the metadata of an account or a transaction.</summary>
    public string EmailOf(string id) => $"{id}@{name}.example";

    public async Task SignUpAsync()
    {
        await DoneAsync(deployment.CreateAsync(name, ""));
        string[] accounts =
        [
            .. ((string[])["cash", "sales", "meter", "usage"]).Select(id => Account(id, "\"overdraft\": \"unlimited\"")),
            .. Books.Users.Select(id => Account(id, MetadataOf(id))),
        ];
        await BulkAsync("accounts", accounts);
        var hook = await DoneAsync(Ledger.PutAsync("webhooks/users", $$"""{"url": "{{receiver.Url}}", "prefix": "users:"}"""));
        _secret = (hook.Status == 201 ? hook : await Ledger.PostAsync("webhooks/users/secret").Is(200))["secret"];
        _firstKeys = await KeysAsync();

        static string Account(string id, string more) => $$"""{"id": "{{id}}", "asset": "USD/2", {{more}}}""";
    }

    /// <summary>Does the business of a period on its first day. No expiry is within days of it, so real time changes no outcome.</summary>
    public async Task TradeAsync(DateTimeOffset today)
    {
        Func<string, Task>[] deeds =
        [
            user => GrantAsync(user, today + DrawLifetime(periods: 3)), PayAsync, user => ReserveAsync(user, today),
            user => ReserveAsync(user, today), _ => ResolveAsync(), _ => RefundAsync(), _ => RefundAsync(),
        ];
        _random.Shuffle(deeds);
        var payer = Pick(Books.Users);
        await TopUpAsync(payer, today);
        await (Invoices.Count == 1 ? MeterAsync() : Task.CompletedTask);
        await GrantAsync(payer, today + DrawLifetime(periods: 2));
        foreach (var deed in deeds)
        {
            await deed(Pick([payer, .. Books.Users]));
        }

        // This grant stays unused, so every period has a lapse. Its block also posts the lapses that a refund has made due.
        await GrantAsync(Pick(Books.Users), today + DrawLifetime(periods: 1));
    }

    // The status is 200 if an attempt whose response was lost had succeeded.
    private static async Task<Answer> DoneAsync(Task<Answer> sent)
    {
        var answer = await sent;
        Assert.True(answer.Status is 200 or 201, answer.ToString());
        return answer;
    }

    private Task<Answer> BulkAsync(string path, string[] items) => DoneAsync(Eventually.ReadAsync(
        () => Ledger.PostAsync(path, $"[{string.Join(',', items)}]"),
        answer => answer.Status != 207 || !answer.At("results.*.status").Any(status => status is "503" or "504")));

    private string MetadataOf(string id) => $$""" "metadata": {"email": "{{EmailOf(id)}}"}""";

    private string Pick(string[] items) => items[_random.Next(items.Length)];

    // The minutes keep two grants from expiring together.
    private TimeSpan DrawLifetime(int periods) =>
        (_random.Next(periods) * SaasYear.Period) + TimeSpan.FromDays(_random.Next(5, 55), minutes: _ids);

    private async Task WriteAsync(string path, string? body, string expectedEvent, Books after)
    {
        await DoneAsync(Ledger.PostAsync(path, body));
        _events.Add(expectedEvent);
        Books = after;
    }

    private async Task TopUpAsync(string user, DateTimeOffset today)
    {
        var (id, amount) = ($"invoice-{++_ids}", _random.Next(10, 50));
        var body = Payment(id, amount, MetadataOf(id), "cash", user);
        await WriteAsync("transactions", body, "posted " + id, Books.TopUp(user, amount));
        Invoices.Add(new Invoice(id, today, body, await Ledger.TextAsync($"transactions/{id}/receipt")));
    }

    // These payments follow the first invoice, so the index that they make due has that invoice.
    private async Task MeterAsync()
    {
        foreach (var batch in Enumerable.Range(0, Metered).Select(number => Payment($"m-{number}", 1, "", "meter", "usage")).Chunk(700))
        {
            await BulkAsync("transactions", batch);
        }
    }

    private Task GrantAsync(string user, DateTimeOffset expiry)
    {
        var (id, amount) = ($"grant-{++_ids}", _random.Next(10, 50));
        var body = Transaction(id, "", Transfer("cash", user, $"\"{amount}\", \"expiresAt\": \"{expiry:s}Z\""));
        return WriteAsync("transactions", body, "posted " + id, Books.Grant(id, user, amount, expiry));
    }

    private Task PayAsync(string user)
    {
        var (id, amount) = ($"payment-{++_ids}", _random.Next(Books.Available(user) + 1));
        return amount == 0 ? Task.CompletedTask
            : WriteAsync("transactions", Payment(id, amount, "", user, "sales"), "posted " + id, Books.Pay(id, user, amount));
    }

    private Task ReserveAsync(string user, DateTimeOffset today)
    {
        var (id, amount, timeout) = ($"job-{++_ids}", _random.Next(Books.Available(user) + 1), DrawLifetime(periods: 2));
        var body = Payment(id, amount, $$""" "pending": {"timeout": {{(long)timeout.TotalSeconds}}}""", user, "sales");
        return amount == 0 ? Task.CompletedTask
            : WriteAsync("transactions", body, "reserved " + id, Books.Reserve(id, user, amount, today + timeout));
    }

    private async Task ResolveAsync()
    {
        if (!Books.Reservations.IsEmpty)
        {
            var id = Pick([.. Books.Reservations.Keys]);
            var posted = _random.Next(3) == 0 ? 0 : 1 + _random.Next(Books.AmountOf(id));
            var (verb, body) = posted == 0 ? ("void", null) : ("post", $$"""{"amounts": ["{{posted}}"]}""");
            await WriteAsync($"transactions/{id}/{verb}", body, $"pending-{verb}ed {id}", Books.Resolve(id, posted));
        }
    }

    private async Task RefundAsync()
    {
        if (Books.Refundable.Length > 0)
        {
            var (id, payment) = ($"refund-{++_ids}", Pick(Books.Refundable));
            var amount = 1 + _random.Next(Books.AmountOf(payment));
            var body = $$"""{"id": "{{id}}", "amounts": ["{{amount}}"]}""";
            await WriteAsync($"transactions/{payment}/reverse", body, "posted " + id, Books.Refund(payment, amount));
        }
    }
}

/// <summary>A payment with personal data, its request, and the receipt that the tenant fetched on that day.</summary>
internal sealed record Invoice(string Id, DateTimeOffset Day, string Body, string Receipt);
