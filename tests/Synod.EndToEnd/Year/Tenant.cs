using static Synod.Scenarios.Bank;

namespace Synod.Scenarios.Year;

/// <summary>A tenant, which sends each command to its ledger and applies it to its model. Its seed determines all commands.</summary>
internal sealed partial class Tenant(Deployment deployment, WebhookReceiver receiver, string name, int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<string> _journal = [];
    private int _ids;

    public string Name => name;

    public Bank Ledger { get; } = new(deployment, name, null);

    public Books Books { get; set; } = new();

    /// <summary>True if it has enough entries to publish its index when it falls asleep.</summary>
    public bool IsLarge { get; init; }

    /// <summary>True if a chargeback has ever left a user in debt.</summary>
    public bool HadDebt { get; private set; }

    /// <summary>The commands that the model has followed, for the message of a failure.</summary>
    public string Journal => string.Join('\n', _journal);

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

    /// <summary>Does the business of a period in one day. No expiry is within days of it, so real time changes no outcome.</summary>
    public async Task TradeAsync(DateTimeOffset today)
    {
        Func<string, Task>[] deeds =
        [
            user => GivePackAsync(user, DrawExpiry(today, periods: 3)), PayAsync, PayAsync, user => ReserveAsync(user, today),
            user => ReserveAsync(user, today), _ => ResolveAsync(), _ => RefundAsync(), _ => RefundAsync(), _ => EndAsync(),
            _ => ChangeAsync(DrawExpiry(today, periods: 3)), _ => ChargeBackAsync(), _ => WinDisputeAsync(),
        ];
        _random.Shuffle(deeds);
        var payer = Pick(Books.Users);
        await TopUpAsync(payer, today);
        await (Invoices.Count == 1 ? MeterAsync() : Task.CompletedTask);
        await GivePlanAsync(payer, today);
        await GivePackAsync(payer, DrawExpiry(today, periods: 2));
        foreach (var deed in deeds)
        {
            await deed(Pick([payer, .. Books.Users]));
        }
    }

    /// <summary>Gives a plan that stays unused, so every period ends with a lapse. Its block also posts the lapses that are due.</summary>
    public Task EndDayAsync(DateTimeOffset today) => GivePlanAsync(Pick(Books.Users), today);

    private static string Gift(string user, int amount, DateTimeOffset expiry) =>
        Transfer("cash", user, $"\"{amount}\", \"expiresAt\": \"{expiry:s}Z\"");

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

    // None is within the last period, so that all tenants sleep until the year ends.
    private DateTimeOffset DrawExpiry(DateTimeOffset today, int periods)
    {
        var period = Periods.Of(today) + _random.Next(periods);
        return Periods.StartOf(period == Periods.Last ? period + 1 : period) + TimeSpan.FromDays(_random.Next(5, 55));
    }

    private Task<Answer> SendAsync(Request request)
    {
        _journal.Add($"{deployment.Now:yyyy-MM-dd} {request}");
        return DoneAsync(Ledger.SendAsync(request));
    }

    private async Task WriteAsync(string path, string? body, string expectedEvent, Books after)
    {
        await SendAsync(new Request("POST", path, body));
        _events.Add(expectedEvent);
        Books = after;
    }

    private async Task TopUpAsync(string user, DateTimeOffset today)
    {
        var (id, amount) = ($"invoice-{++_ids}", _random.Next(10, 50));
        var body = Payment(id, amount, MetadataOf(id), "cash", user);
        await WriteAsync("transactions", body, "posted " + id, Books.TopUp(id, user, amount));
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

    private Task GivePackAsync(string user, DateTimeOffset expiry)
    {
        var (id, amount) = ($"pack-{++_ids}", _random.Next(10, 50));
        var body = Transaction(id, "", Gift(user, amount, expiry));
        return WriteAsync("transactions", body, "posted " + id, Books.Grant(id, user, amount, expiry));
    }

    // Three fifths of a plan expire with its period, and two fifths roll over into the next. The three fifths exceed what the user's
    // reservations can keep.
    private Task GivePlanAsync(string user, DateTimeOffset today)
    {
        var (id, fifth) = ($"plan-{++_ids}", _random.Next(5, 20) + (Books.ReservedBy(user) / 3));
        var end = Periods.StartOf(Periods.Of(today) + 1);
        var nextEnd = Periods.StartOf(Periods.Of(today) + 2);
        var body = Transaction(id, "", Gift(user, 3 * fifth, end), Gift(user, 2 * fifth, nextEnd));
        return WriteAsync("transactions", body, "posted " + id, Books.Grant(id, user, 3 * fifth, end).Grant(id, user, 2 * fifth, nextEnd));
    }

    // The day's own plan and pack ensure a candidate for a change, an end and a chargeback.
    private async Task ChangeAsync(DateTimeOffset expiry)
    {
        var id = Pick(Books.Changeable);
        await SendAsync(new Request("PATCH", "grants/" + id, $$"""{"expiresAt": "{{expiry:s}}Z"}"""));
        Books = Books.Change(id, expiry);
    }

    private async Task EndAsync()
    {
        var id = Pick(Books.Changeable);
        await SendAsync(new Request("PATCH", "grants/" + id, """{"expiresAt": "now"}"""));
        Books = Books.End(id);
    }

    private async Task ChargeBackAsync()
    {
        var id = Pick(Books.Disputable);
        var body = $$"""{"id": "chargeback-{{id}}", "pastOverdraft": true}""";
        await WriteAsync($"transactions/{id}/reverse", body, "posted chargeback-" + id, Books.ChargeBack(id));
        HadDebt |= Books.HasDebt;
    }

    private async Task WinDisputeAsync()
    {
        if (Books.Disputed.Length > 0 && _random.Next(2) == 0)
        {
            var id = Pick(Books.Disputed);
            await WriteAsync($"transactions/chargeback-{id}/reverse", $$"""{"id": "won-{{id}}"}""", "posted won-" + id, Books.Win(id));
        }
    }

    private Task PayAsync(string user)
    {
        var (id, amount) = ($"payment-{++_ids}", _random.Next(Books.SpendableBy(user) + 1));
        return amount == 0 ? Task.CompletedTask
            : WriteAsync("transactions", Payment(id, amount, "", user, "sales"), "posted " + id, Books.Pay(id, user, amount));
    }

    private async Task ReserveAsync(string user, DateTimeOffset today)
    {
        var (id, amount) = ($"job-{++_ids}", _random.Next(Books.SpendableBy(user) + 1));
        if (amount == 0)
        {
            return;
        }

        var day = DrawExpiry(today, periods: 2);
        var body = Payment(id, amount, $$""" "pending": {"timeout": {{(long)(day - today).TotalSeconds}}}""", user, "sales");

        // The timeout runs from the block's time, so only the response has the time of day.
        var expiry = (await SendAsync(new Request("POST", "transactions", body))).Json.GetProperty("expiresAt").GetDateTimeOffset();
        Assert.Equal(day.Date, expiry.Date);
        _events.Add("reserved " + id);
        Books = Books.Reserve(id, user, amount, expiry);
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
