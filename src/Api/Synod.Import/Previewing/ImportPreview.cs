using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using System.Text.Unicode;

namespace Synod.Import;

/// <summary>The result of a dry run, with all transactions and all refused lines.</summary>
/// <param name="Mapping">The text of the mapping: the one that was given, or the one that was found.</param>
/// <param name="Questions">The open questions. With a question there is no transaction yet.</param>
/// <param name="Remarks">Remarks on the fields of a mapping that was found.</param>
/// <param name="Warning">A warning about the file; null for none.</param>
/// <param name="New">How many transactions there are.</param>
/// <param name="Refused">How many lines are refused.</param>
/// <param name="Ignored">How many lines are left out.</param>
/// <param name="IgnoredLines">The reasons for that.</param>
/// <param name="Accounts">The accounts to open, as the API takes them.</param>
/// <param name="Balances">Their balances after an import that finds them empty.</param>
/// <param name="Transactions">The transactions, in the order in which they are to be sent.</param>
internal sealed record ImportPreview(
    string Mapping, IReadOnlyList<OpenQuestion> Questions, IReadOnlyDictionary<string, string> Remarks, string? Warning, long New,
    long Refused, long Ignored, IReadOnlyList<IgnoredLines> IgnoredLines, IReadOnlyList<PlannedAccount> Accounts,
    IReadOnlyList<PlannedBalance> Balances, IReadOnlyList<RefusedLine> RefusedLines, IReadOnlyList<PlannedTransaction> Transactions)
{
    /// <summary>After a comparison with the ledger: how many lines it has already.</summary>
    [JsonPropertyOrder(-1)]
    public long? AlreadyThere { get; init; }

    /// <summary>If only a yes confirms the mapping, the lines that say what it books.</summary>
    [JsonPropertyOrder(-1)]
    public IReadOnlyList<string>? Summary { get; init; }

    /// <summary>For each account, whether anything confirms its lines.</summary>
    [JsonPropertyOrder(-1)]
    public IReadOnlyList<AccountCheck> Checks { get; init; } = [];
}

/// <summary>An account that an import opens.</summary>
internal sealed record PlannedAccount(string Id, string Asset, string NormalSide, string Overdraft);

/// <summary>Writes an <see cref="ImportPreview"/> as JSON. Its two long lists are in temporary files and never in memory.</summary>
/// <param name="scratch">Room for the lists.</param>
/// <param name="ledger">The ledger's dates.</param>
/// <param name="figures">The control totals, and the yes to a new mapping.</param>
/// <param name="source">The postings to compare the lines with; null for no comparison.</param>
/// <param name="allowsSimilar">True to let lines in that the comparison would refuse as similar.</param>
internal sealed class PreviewWriter(
    StatementFile file, ScratchFiles scratch, ImportLedger ledger, Choices figures, ILedgerLines? source = null, bool allowsSimilar = false)
{
    private JsonList<RefusedLine> _refused = new(new MemoryStream(), PreviewJson.Default.RefusedLine);
    private JsonList<PlannedTransaction> _transactions = new(new MemoryStream(), PreviewJson.Default.PlannedTransaction);

    private bool HasYes => figures.Of(Confirmation.Yes) == "true";

    /// <summary>The preview by a mapping, as streams to be read one after the other.</summary>
    /// <exception cref="FormatException">The file does not fit the mapping.</exception>
    public async Task<IReadOnlyList<Stream>> WriteAsync(ImportMap map, string text)
    {
        var rehearsal = await RunAsync(map);
        OpenQuestion[] questions = rehearsal.Confirmation is { } question && !HasYes ? [question] : [];
        return Parts(text, questions, new Dictionary<string, string>(), rehearsal);
    }

    /// <summary>The preview by the mapping that is found for the file.</summary>
    /// <exception cref="FormatException">It is not a table of transactions.</exception>
    public async Task<IReadOnlyList<Stream>> WriteAsync(SuggestAnswers answers, DateTimeOffset today)
    {
        var found = await Suggester.SuggestAsync(file, answers, today, scratch, SuggestionProof.NetChangeIn(figures));
        var (suggestion, rehearsal) = await Rehearsal.TryAsync(found, RunAsync);
        suggestion = suggestion.ConfirmedBy(rehearsal, HasYes);
        return Parts(MapText.Write(suggestion), suggestion.Questions, suggestion.Remarks, rehearsal);
    }

    private Task<Rehearsal> RunAsync(ImportMap map)
    {
        _refused = new(scratch.Create(), PreviewJson.Default.RefusedLine);
        _transactions = new(scratch.Create(), PreviewJson.Default.PlannedTransaction);
        var run = new DryRun(row => _transactions.Add(PlannedTransaction.Of(row)));
        return Rehearsal.RunAsync(
            map, file, scratch, ledger.Calendar, new ImportTally((line, _) => _refused.Add(line)), run,
            lines => source is null ? null : new(run, new ImportGuard(map, lines, source, ledger, scratch, allowsSimilar), source, ledger),
            new ControlTotals(figures, ledger, source));
    }

    private Stream[] Parts(
        string mapping, IReadOnlyList<OpenQuestion> questions, IReadOnlyDictionary<string, string> remarks, Rehearsal? run)
    {
        // A client posts the transactions that it gets, so it gets none while a question is open.
        if (run is null || questions.Count > 0)
        {
            run = new Rehearsal(new ImportTally(), new DryRun(), null);
            _refused = new(new MemoryStream(), PreviewJson.Default.RefusedLine);
            _transactions = new(new MemoryStream(), PreviewJson.Default.PlannedTransaction);
        }

        var accounts = run.Target.Accounts.Select(account => new PlannedAccount(
            account.Id.Value, account.Asset.Value, account.NormalSide == NormalSide.Debit ? "debit" : "credit",
            account.Overdraft.ToString()));
        var tally = run.Tally;
        var preview = new ImportPreview(
            mapping, questions, remarks, run.Warning, tally.New, tally.Refused, tally.Ignored, tally.IgnoredByReason, [.. accounts],
            run.Target.Balances, [], [])
        {
            AlreadyThere = source is null ? null : tally.AlreadyThere,
            Summary = run.Confirmation?.Summary,
            Checks = run.Checks,
        };

        // The serialized object ends with its two lists, both empty. They are cut off, and the files are spliced in.
        var head = JsonSerializer.SerializeToUtf8Bytes(preview, PreviewJson.Default.ImportPreview);
        var middle = ",\"transactions\":"u8.ToArray();
        return
        [
            new MemoryStream(head, 0, head.Length - middle.Length - "[][]}".Length), _refused.End(), new MemoryStream(middle),
            _transactions.End(), new MemoryStream([(byte)'}']),
        ];
    }

    [SuppressMessage("Reliability", "CA1001", Justification = "End disposes of the writer; an abandoned one has only managed memory.")]
    private sealed class JsonList<T>
    {
        private const int BytesPerWrite = 1 << 16;

        // The serializer flushes its writer after each metadata: on the file itself that would be a write for each line.
        private readonly ArrayBufferWriter<byte> _bytes = new();
        private readonly Stream _file;
        private readonly JsonTypeInfo<T> _type;
        private readonly Utf8JsonWriter _writer;

        public JsonList(Stream file, JsonTypeInfo<T> type)
        {
            _file = file;
            _type = type;
            _writer = new Utf8JsonWriter(_bytes, new JsonWriterOptions { Encoder = JavaScriptEncoder.Create(UnicodeRanges.All) });
            _writer.WriteStartArray();
        }

        public void Add(T item)
        {
            _type.SerializeHandler!(_writer, item);
            if (_bytes.WrittenCount + _writer.BytesPending >= BytesPerWrite)
            {
                Flush();
            }
        }

        public Stream End()
        {
            _writer.WriteEndArray();
            Flush();
            _writer.Dispose();
            _file.Position = 0;
            return _file;
        }

        private void Flush()
        {
            _writer.Flush();
            _file.Write(_bytes.WrittenSpan);
            _bytes.ResetWrittenCount();
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ImportPreview))]
[JsonSerializable(typeof(Reconciliation), GenerationMode = JsonSourceGenerationMode.Metadata)]
internal sealed partial class PreviewJson : JsonSerializerContext;
