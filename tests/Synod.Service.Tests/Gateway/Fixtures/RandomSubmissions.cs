using System.Text;

namespace Synod.Gateway.Tests;

/// <summary>Requests that submit transactions to the ledger "bank", as bytes of HTTP/1.1: good, repeated, refused and malformed.</summary>
/// <param name="seed">Determines the requests.</param>
/// <param name="keys">The secrets that callers send; empty for a service without keys.</param>
internal sealed class RandomSubmissions(int seed, IReadOnlyList<string> keys)
{
    /// <summary>The most bytes of a body that the service is to accept.</summary>
    public const int MaxBodyBytes = 2_000;

    private static readonly string[] Accounts = ["cash", "cash", "customers:42", "customers:43"];
    private static readonly string[] OddAmounts =
    [
        "\"0\"", "\"-1\"", "1", "\"01\"", "null", "{}", """{"share":"1/2"}""", "\"99999999999999999999999\"", "\"\\u0031\"",
    ];

    private static readonly string[] Options =
    [
        "\"reference\":\"order <7> \\\"ä\\\"\"", "\"metadata\":{\"b\":\"ü\\n\",\"a\":\"1\"}", "\"pending\":{}",
        "\"pending\":{\"timeout\":86400}", "\"effectiveAt\":\"2026-01-31\"", "\"effectiveAt\":\"2026-01-31T10:00:00Z\"",
        "\"effectiveAt\":\"2999-01-01\"", "\"pastOverdraft\":true", "\"reference\":null", "\"unknown\":1", "\"id\":\"twice\"",
    ];

    private static readonly string[] OddPaths =
    [
        "bank/transactions/", "bank/TRANSACTIONS", "bank/transactions?", "bank/transactions?x=1", "Bank/transactions",
        "%62ank/transactions", "other/transactions", "synod/transactions", "bank/x/transactions", "/transactions", "transactions",
    ];

    private static readonly string[] OddTypes =
    [
        "application/json; charset=utf-8", "APPLICATION/JSON", "application/json; charset=latin1", "application/x-ndjson", "text/plain", "",
    ];

    private static readonly string[] OddHeaders =
    [
        "Idempotency-Key: key-{0}", "Idempotency-Key: \"t-{0}\"", "Idempotency-Key: no id", "Content-Encoding: gzip",
        "Content-Encoding: identity", "Accept: text/csv", "Accept: text/event-stream", "Origin: http://other.example",
        "Sec-Fetch-Site: cross-site", "Content-Type: text/plain", "X-Unknown:", "Authorization: Bearer wrong",
    ];

    private readonly Random _random = new(seed);
    private readonly List<string> _bodies = [];

    /// <summary>The next request.</summary>
    /// <param name="isLast">True to ask the server to close the connection after its answer.</param>
    public byte[] Next(bool isLast)
    {
        var text = Sometimes() && _bodies.Count > 0 ? Pick(_bodies) : Body();
        _bodies.Add(text);
        var body = Encoding.UTF8.GetBytes(text);
        if (Seldom() && body.Length > 0)
        {
            body[_random.Next(body.Length)] = (byte)_random.Next(256);
        }

        string?[] lines =
        [
            $"{(Seldom() ? "PUT" : "POST")} /v1/ledgers/{(Sometimes() ? Pick(OddPaths) : "bank/transactions")} HTTP/1.1",
            "Host: " + (Seldom() ? "rebound.example" : "localhost"),
            "Content-Type: " + (Sometimes() ? Pick(OddTypes) : "application/json"),
            keys.Count == 0 || Seldom() ? null : "Authorization: Bearer " + (_random.Next(2) == 0 ? keys[0] : Pick(keys)),
            Sometimes() || Sometimes() ? Pick(OddHeaders).Replace("{0}", $"{_bodies.Count}", StringComparison.Ordinal) : null,
            isLast ? "Connection: close" : null,
        ];
        var head = string.Concat(lines.OfType<string>().Select(line => line + "\r\n"));
        return Seldom() && body.Length is > 0 and <= MaxBodyBytes
            ? [.. Encoding.ASCII.GetBytes($"{head}Transfer-Encoding: chunked\r\n\r\n{body.Length:x}\r\n"), .. body, .. "\r\n0\r\n\r\n"u8]
            : [.. Encoding.ASCII.GetBytes($"{head}Content-Length: {body.Length}\r\n\r\n"), .. body];
    }

    private string Body()
    {
        var one = Transaction();
        return !Sometimes() ? one : Pick(
        [
            $"[{one}]", "\uFEFF" + one, $" \r\n{one}\n", one + one, one[..^1], "", "null", one.PadRight(MaxBodyBytes),
            one.PadRight(MaxBodyBytes + 1), $"[{one},{{}}]",
        ]);
    }

    private string Transaction()
    {
        var id = Sometimes() ? Pick(["a/b:" + _bodies.Count, "t-" + _random.Next(_bodies.Count), "no id", new string('x', 128)])
            : "t-" + _bodies.Count;
        string?[] fields =
        [
            Sometimes() ? null : $"\"id\":\"{id}\"",
            $"\"transfers\":[{string.Join(',', Enumerable.Range(0, Sometimes() ? _random.Next(4) : 1).Select(_ => Transfer()))}]",
            _random.Next(4) == 0 ? Pick(Options) : null,
        ];
        _random.Shuffle(fields);
        return "{" + string.Join(',', fields.OfType<string>()) + "}";
    }

    private string Transfer()
    {
        var debit = Pick(Accounts);
        var credit = Seldom() ? Pick([debit, "unknown"]) : Pick([.. Accounts.Where(account => account != debit)]);
        var amount = Sometimes() ? Pick(OddAmounts) : $"\"{_random.Next(1, 1_000)}\"";
        return $$"""{"debit":"{{debit}}","credit":"{{credit}}","amount":{{amount}}}""";
    }

    private bool Sometimes() => _random.Next(12) == 0;

    private bool Seldom() => _random.Next(40) == 0;

    private string Pick(IReadOnlyList<string> some) => some[_random.Next(some.Count)];
}
