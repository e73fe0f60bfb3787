using System.Globalization;
using System.Text.Json;
using Synod.Client;
using Synod.Gateway;
using Synod.Import;

namespace Synod.Server.Previews;

/// <summary>A route that takes a bank's file.</summary>
/// <param name="Route">Its address.</param>
/// <param name="Options">The parts of its form beside the file, the mapping and the answers.</param>
/// <param name="Write">Makes its answer.</param>
internal sealed record PreviewKind(string Route, IReadOnlyList<AnswerOption> Options, PreviewKind.Writer Write)
{
    public delegate Task<IReadOnlyList<Stream>> Writer(PreviewWork work, StatementFile file, ImportMap? map);
}

/// <summary>Makes the answer to one form, as streams to be read one after the other.</summary>
internal sealed class PreviewWork(
    PreviewForm form, ScratchFiles scratch, ISynodClient client, ImportLedger ledger, DateTimeOffset today, CancellationToken cancel)
{
    // A workbook's shared texts are in memory as a whole.
    private const int MaxUnpackedBytes = 64 << 20;
    private const int MaxReconciled = 100_000;

    private static readonly AnswerOption Compare = new("compare", "true|false",
        "If false, do not compare the lines with the ledger, and list them all. Default: true");
    private static readonly AnswerOption AllowSimilar = new("allow-similar", "true|false",
        "If true, accept lines that resemble existing transactions");
    private static readonly AnswerOption Effective = new("effective", "DAY", "The day for lines that fall into a closed period");

    private readonly LedgerLines _source = new(client, ledger.Name, cancel);

    public static PreviewKind OfImport { get; } = new(
        "/v1/ledgers/{ledger}/imports/preview", [Compare, AllowSimilar, Effective, Confirmation.Yes, .. ControlTotals.Options],
        (work, file, map) => work.ImportAsync(file, map));

    public static PreviewKind OfReconciliation { get; } = new(
        "/v1/ledgers/{ledger}/reconciliations/preview",
        [.. ReconcileOption.All, ReconcileOption.Yes, ReconcileOption.AllowSimilar, Effective],
        (work, file, map) => work.ReconcileAsync(file, map));

    /// <exception cref="ProblemException">The form cannot be used.</exception>
    /// <exception cref="SynodException">The ledger cannot be read.</exception>
    public Task<IReadOnlyList<Stream>> WriteAsync(PreviewKind kind) => Wording.ForFormAsync(() => AnswerAsync(kind));

    private async Task<IReadOnlyList<Stream>> AnswerAsync(PreviewKind kind)
    {
        var file = new StatementFile(form.File, cancel) { NamedEncoding = form.Answers.Of(AnswerOption.Encoding) };
        if (file.Kind.UnpackedBytes > MaxUnpackedBytes)
        {
            throw TooLarge(
                string.Create(CultureInfo.InvariantCulture, $"The file unpacks to {file.Kind.UnpackedBytes / (1 << 20):N0} MiB, ")
                + $"but a preview reads at most {MaxUnpackedBytes >> 20} MiB.");
        }

        var part = PreviewForm.MappingPart;
        try
        {
            var map = form.Mapping is null ? null : ImportMap.Parse(form.Mapping);
            part = PreviewForm.FilePart;
            return await kind.Write(this, file, map);
        }
        catch (EncodingException exception)
        {
            throw PreviewForm.Malformed(AnswerOption.Encoding.Name, exception.Message);
        }
        catch (FormatException exception)
        {
            throw PreviewForm.Malformed(part, $"The {part} cannot be used: {exception.Message.TrimEnd('.')}.");
        }
        catch (ChoiceException exception)
        {
            throw PreviewForm.Malformed(exception.Option, exception.Message);
        }
        catch (TooManyItemsException exception)
        {
            throw TooLarge(exception.Message + " `synod reconcile` takes ten times as many.");
        }
    }

    private static ProblemException TooLarge(string detail) => new(new Gateway.Problem(ProblemType.TooLarge, detail));

    private async Task<IReadOnlyList<Stream>> ImportAsync(StatementFile file, ImportMap? map)
    {
        var compares = form.Choices.Of(Compare) != "false";
        AnswerOption[] needLedger = [AllowSimilar, Effective, ControlTotals.ClosingBalance];
        if (!compares && Array.Find(needLedger, option => form.Choices.Of(option) is not null) is { } idle)
        {
            throw new ChoiceException(idle, "This part cannot be used with compare=false.");
        }

        var writer = compares
            ? new PreviewWriter(file, scratch, await ReadDatesAsync(), form.Choices, _source, form.Choices.Of(AllowSimilar) == "true")
            : new PreviewWriter(file, scratch, ledger, form.Choices);
        return await (map is null ? writer.WriteAsync(form.Answers, today) : writer.WriteAsync(map, form.Mapping!));
    }

    private async Task<IReadOnlyList<Stream>> ReconcileAsync(StatementFile file, ImportMap? map)
    {
        var found = map is null ? (await Rehearsal.SuggestAsync(file, form.Answers, today, scratch)).Suggestion : null;
        var mapping = found is null ? form.Mapping! : MapText.Write(found);
        var reconciler = new Reconciler(_source, await ReadDatesAsync(), form.Choices, MaxReconciled);
        var result = found?.Questions is [_, ..] questions
            ? Reconciliation.Asking(mapping, questions)
            : (await reconciler.RunAsync(map ?? ImportMap.Parse(mapping), mapping, file, scratch)).Result;
        var answer = scratch.Create();
        await JsonSerializer.SerializeAsync(answer, result, PreviewJson.Default.Reconciliation, cancel);
        answer.Position = 0;
        return [answer];
    }

    private async Task<ImportLedger> ReadDatesAsync()
    {
        var closed = (await client.ReadLedgerAsync(ledger.Name, cancel)).ClosedBefore;
        Timestamp? date = form.Choices.DayOf(Effective) is { } day ? ledger.Calendar.BeginOf(day) : null;
        return date < closed
            ? throw new ChoiceException(Effective, "This day is in the closed period.")
            : ledger with { ClosedBefore = closed, Effective = date, Now = Timestamp.From(today) };
    }
}
