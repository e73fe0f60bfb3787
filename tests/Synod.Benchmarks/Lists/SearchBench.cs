using System.Diagnostics;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary><c>search</c>: measures searches for a surname among customers, after a restart of the server.</summary>
/// <param name="accounts">How many customers.</param>
/// <param name="hasRandomIds">True if the order of their ids is not that of their opening.</param>
internal sealed class SearchBench(int accounts, bool hasRandomIds)
{
    private const int Namesakes = 10;
    private static readonly LedgerName Ledger = LedgerName.Parse("bench");
    private static readonly string[] Surnames = ["Lovelace", "Babbage", "Somerville", "King"];

    public static System.CommandLine.Command BuildCommand()
    {
        var count = LoadOptions.Of("--accounts", "How many accounts.", 1_000_000);
        var random = LoadOptions.Of("--random-ids", "Ids in another order than that of opening.", false);
        var directory = LoadOptions.Of<string?>("--directory", "Where the store is made, on a disk. It is deleted afterwards.", null);
        var command = new System.CommandLine.Command("search", "Searches of accounts for a surname.") { count, random, directory };
        command.SetAction((parsed, stop) => parsed.GetValue(count) < 100
            ? throw new BenchmarkException("This is for 100 accounts at least.", ExitCode.Usage)
            : new SearchBench(parsed.GetValue(count), parsed.GetValue(random))
                .RunAsync(parsed.GetValue(directory), parsed.InvocationConfiguration.Output, stop));
        return command;
    }

    private async Task RunAsync(string? parent, TextWriter output, CancellationToken stop)
    {
        using var directory = BenchDirectory.Create(parent);
        await FillAsync(directory, stop);
        await using var server = await HttpTarget.StartServerAsync(directory, false, 1, stop);
        using var http = ListBench.HttpOf(server);
        var client = new SynodClient(http);

        // The first list sorts the ids, which is no cost of a search.
        await MeasureAsync("ids only", new AccountQuery { Search = "nobody" }, 0);
        foreach (var surname in Surnames.Prepend(Surnames[0]))
        {
            await MeasureAsync(surname, new AccountQuery { Text = surname }, Namesakes);
        }

        async Task MeasureAsync(string name, AccountQuery query, int expected)
        {
            var (before, started) = (server.Usage(), Stopwatch.GetTimestamp());
            var found = await client.FindAccountsAsync(Ledger, query, cancellationToken: stop).CountAsync(stop);
            var (seconds, cpu) = (Stopwatch.GetElapsedTime(started).TotalSeconds, (server.Usage().Cpu - before.Cpu).TotalSeconds);
            await output.WriteLineAsync(found == expected
                ? FormattableString.Invariant($"{name}: {seconds:F2} s, processor {cpu:F2} s, then {ListBench.MemoryOf(server):F0} MiB")
                : throw new BenchmarkException($"{name}: {found} accounts were found, and not {expected}."));
        }
    }

    private async Task FillAsync(BenchDirectory directory, CancellationToken stop)
    {
        await using var server = await HttpTarget.StartServerAsync(directory, false, 1, stop);
        using var http = ListBench.HttpOf(server);
        var (client, random) = (new SynodClient(http), new Random(1));
        await client.CreateLedgerAsync(Ledger, cancellationToken: stop);
        foreach (var some in Enumerable.Range(0, accounts).Select(number => Customer(number, random)).Chunk(LoadPlan.MaxBatch))
        {
            ListBench.Check(await client.OpenAccountsAsync(Ledger, some, stop));
        }

        await server.StopAsync();
    }

    private OpenAccount Customer(int number, Random random)
    {
        var (part, place) = Math.DivRem(number, accounts / Namesakes);
        var (first, last) = (Name(3), part < Namesakes && place < Surnames.Length ? Surnames[place] : Name(4));
        return Metadata.TryCreate([new("name", $"{first} {last}"), new("email", $"{first}.{last}@example.com")], out var pairs, out var why)
            ? BenchAccount.Open(AccountId.Parse($"customers:{(hasRandomIds ? random.NextInt64() : number):x16}")) with { Metadata = pairs }
            : throw new BenchmarkException(why);

        // Consonants and vowels alternate, and there is no c: so no invented name contains one of the surnames.
        string Name(int syllables) =>
            string.Concat(Enumerable.Range(0, syllables).Select(_ => $"{"bdfghklmnprstvz"[random.Next(15)]}{"aeiou"[random.Next(5)]}"));
    }
}
