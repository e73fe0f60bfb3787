using System.Numerics;

namespace Synod.Import;

/// <summary>
/// Settles doubts: by a person's answers, and by the balances that the file states. A doubt that remains becomes a question, which shows
/// each answer's effect on a line.
/// </summary>
internal sealed class Inquiry(SuggestAnswers answers, MapTrial trial)
{
    // With more combinations than these, the later doubts are tried with their first choices only.
    private const int MaxTrials = 128;

    private static readonly MapChange OpenAmount = MapChanges.Amount(amount => amount with { Column = MapVersion2.Open });

    /// <summary>The mapping of the draft that the file bears out, with the questions that remain.</summary>
    /// <param name="drafts">The drafts that the columns' names and values suggest.</param>
    /// <param name="others">
    /// Drafts for the other columns of money. They are tried if all of the first refuse most lines, or if the balances contradict them.
    /// </param>
    public async Task<Suggestion> ConcludeAsync(IReadOnlyList<Draft> drafts, IEnumerable<Draft> others)
    {
        var tried = await TryAsync(drafts);
        if (await KeepBookingAsync(tried) is [] && await KeepBookingAsync(await TryAsync(others.Where(IsOneColumn))) is [_, ..] booking)
        {
            tried = [.. booking, .. tried.Where(t => IsOneColumn(t.Draft))];
        }
        else if (trial.HasBalances && tried.All(t => t.Evidence == MapTrial.Refuted))
        {
            tried.AddRange((await TryAsync(others)).Where(t => t.Evidence > 0));
        }

        var best = tried.MaxBy(t => t.Evidence)!;
        tried.RemoveAll(t => best.Evidence > 0 && t.Evidence < best.Evidence);

        // Between columns that the balances bear out equally, only a name decides.
        if (tried.Count == 1 || (best.Evidence > 0 && new ColumnName(best.Draft.Amount).IsWholly(ColumnRole.Amount)))
        {
            return await ConcludeAsync(best);
        }

        var choices = tried.Select(t => new Choice(AnswerOption.Amount, t.Draft.Amount, _ => Apply(t.Draft, t.Fitting[0]))).ToArray();
        var document = choices[0].Apply(best.Draft.Document);
        var question =
            await AskAsync("Which column is the amount?", choices, choice => choice.Apply(document));
        return new Suggestion(OpenAmount(document), new Dictionary<string, string>(), [question]);
    }

    // The answer to the question for the amount names one column.
    private static bool IsOneColumn(Draft draft) => draft.Document.Transaction.Amount.Column is not null;

    private static MapDocument2 Apply(Draft draft, IEnumerable<Choice> choices) =>
        choices.Aggregate(draft.Document, (document, choice) => choice.Apply(document));

    private static string Describe(MappedRow row, bool isAssetOpen)
    {
        var money = row.Transaction is null ? ""
            : row.Asset.ToMajor(BigInteger.Abs(row.Change)) + (isAssetOpen ? "" : $" {Currencies.CodeOf(row.Asset)}");
        return row.IsIgnored ? "is left out"
            : row.Transaction is null ? "is refused"
            : row.Change.Sign < 0 ? $"takes {money} out of {row.Account}"
            : $"brings {money} into {row.Account}";
    }

    private ValueTask<TriedDraft[]> KeepBookingAsync(List<TriedDraft> all) => all.ToAsyncEnumerable()
        .Where(async (TriedDraft tried, CancellationToken _) => !await trial.IsMostlyRefusedAsync(Apply(tried.Draft, tried.Fitting[0])))
        .ToArrayAsync();

    private Doubt Answered(Doubt doubt) =>
        doubt.Choices.FirstOrDefault(c => c.Option is not null && answers.Has(c.Option, c.Value)) is { } given
        ? doubt with { Choices = [given] }
        : doubt with { Choices = [.. doubt.Choices.Take(doubt.Tried)] };

    // Rows that state a balance show only once the amounts can be read.
    private async Task<List<TriedDraft>> TryAsync(IEnumerable<Draft> drafts)
    {
        var all = new List<TriedDraft>();
        foreach (var draft in drafts)
        {
            var tried = await TryAsync(draft);
            Doubt[] doubts = [.. draft.Doubts, .. await trial.BalanceRowsAsync(Apply(draft, tried.Fitting[0]))];
            all.Add(doubts.Length == draft.Doubts.Count ? tried : await TryAsync(draft with { Doubts = doubts }));
        }

        return all;
    }

    private async Task<TriedDraft> TryAsync(Draft draft)
    {
        draft = draft with { Doubts = [.. draft.Doubts.Select(Answered).OrderBy(doubt => doubt.Asking)] };
        List<Choice[]> all = [[]];
        var untried = new HashSet<Doubt>();
        foreach (var doubt in draft.Doubts)
        {
            var isTried = doubt.Asking != Asking.Always && all.Count * doubt.Choices.Count <= MaxTrials;
            untried.UnionWith(isTried ? [] : [doubt]);
            var choices = doubt.Choices.Take(isTried ? int.MaxValue : 1);
            all = [.. all.SelectMany(before => choices.Select(choice => (Choice[])[.. before, choice]))];
        }

        var evidence = new int[all.Count];
        for (var i = 0; i < all.Count; i++)
        {
            evidence[i] = await trial.EvidenceAsync(Apply(draft, all[i]));
        }

        // The reading that fits the most balances wins. A reading that leaves lines out has fewer to fit.
        var most = evidence.Max();
        return new TriedDraft(
            draft, most > 0 ? [.. all.Where((_, i) => evidence[i] == most)] : all, untried, most > 0 ? most : evidence.Min());
    }

    private async Task<Suggestion> ConcludeAsync(TriedDraft tried)
    {
        var draft = tried.Draft;
        var fitting = tried.Fitting;
        var open = new List<int>();
        var isFitting = tried.Evidence > 0 && await trial.GapsAsync(Apply(draft, fitting[0])) is [];
        foreach (var (i, doubt) in draft.Doubts.Index())
        {
            var possible = tried.Untried.Contains(doubt) ? doubt.Choices : [.. doubt.Choices.Where(c => fitting.Any(f => f[i] == c))];
            var isSettled = doubt.Choices.Count == 1 || doubt.Asking switch
            {
                Asking.IfRefuted => possible[0] == doubt.Choices[0],
                Asking.Never => true,
                Asking.UnlessFitting when tried.Untried.Contains(doubt) => isFitting,
                _ => possible.Count == 1,
            };
            if (isSettled)
            {
                fitting = [.. fitting.Where(f => f[i] == possible[0])];
            }

            open.AddRange(isSettled ? [] : [i]);
        }

        var chosen = fitting[0];
        var questions = new List<OpenQuestion>();
        foreach (var i in open)
        {
            var doubt = draft.Doubts[i];
            var text = doubt.Asking == Asking.IfRefuted ? $"{doubt.Question} The balances fit the second answer only." : doubt.Question;
            questions.Add(await AskAsync(text, doubt.Choices, choice => Apply(draft, chosen.Select((c, at) => at == i ? choice : c))));
        }

        var document = Apply(draft, chosen.Select((choice, i) => open.Contains(i) ? choice with { Apply = draft.Doubts[i].Open } : choice));
        if (tried.Evidence == MapTrial.Refuted && await AskAboutBalanceAsync(Apply(draft, chosen)) is { } contradiction)
        {
            questions.Add(contradiction);
            document = OpenAmount(document);
        }

        if (questions.Count == 0 && await AskAboutDebtAsync(tried, document) is { } ofDebt)
        {
            questions.Add(ofDebt);
            document = OpenAmount(document);
        }

        var suggestion = new Suggestion(document, new Dictionary<string, string>(), questions);
        return document.Transaction.Balance is not null && tried.Evidence == MapTrial.Refuted ? suggestion.WithoutBalance() : suggestion;
    }

    // One gap may be a missing line. More of them, in most lines, contradict the reading.
    private async Task<OpenQuestion?> AskAboutBalanceAsync(MapDocument2 document) =>
        document.Transaction.Balance is { } column && new ColumnName(column).IsBalanceAfter
        && await trial.GapsAsync(document) is [var first, _, ..] && !answers.Has(AnswerOption.Unrelated, column)
            ? new OpenQuestion(
                $"Most balances in '{column}' contradict the amounts: {first}. If the file has only some of the account's lines, "
                + "or that column is not a balance, "
                + Wording.Of(cli: $"add {SuggestAnswers.Typed(AnswerOption.Unrelated.Name, column)}.", form: "mark it as unrelated."),
                [new(AnswerOption.Unrelated.Name, column, null)])
            : null;

    // Lines that mostly raise a balance may be the purchases on a card. The balances then also fit a debt, with in and out swapped.
    private async Task<OpenQuestion?> AskAboutDebtAsync(TriedDraft tried, MapDocument2 asFunds)
    {
        if (tried.Evidence <= 0 || answers.Of(AnswerOption.Balances) is not null || !await trial.IsMostlyIncomingAsync(asFunds))
        {
            return null;
        }

        var mirrored = await TryAsync(tried.Draft with
        {
            Document = MapChanges.Debt(tried.Draft.Document),
            Doubts = [.. tried.Draft.Doubts.Select(d => d.Asking == Asking.IfRefuted ? d with { Choices = [d.Choices[0]] } : d)],
        });
        var asDebt = Apply(mirrored.Draft, mirrored.Fitting[0]);
        if (mirrored.Evidence < tried.Evidence || await trial.IsMostlyIncomingAsync(asDebt))
        {
            return null;
        }

        return await AskAsync(
            "Are the file's balances money that you have, or money that you owe, as on a card?",
            [new(AnswerOption.Balances, "funds", _ => asFunds), new(AnswerOption.Balances, "debt", _ => asDebt)],
            choice => choice.Apply(asFunds));
    }

    private async Task<OpenQuestion> AskAsync(string question, IReadOnlyList<Choice> choices, Func<Choice, MapDocument2> documentOf)
    {
        var outcomes = new List<Dictionary<long, string>>();
        foreach (var document in choices.Select(documentOf))
        {
            var rows = await trial.ReadAsync(document).ToArrayAsync();
            outcomes.Add(rows.DistinctBy(row => row.Line.Number)
                .ToDictionary(row => row.Line.Number, row => Describe(row, document.Assets[0] == MapVersion2.Open)));
        }

        var line = outcomes[0].Keys.Order().Cast<long?>().FirstOrDefault(n => outcomes.Any(o => o[n!.Value] != outcomes[0][n.Value]));
        var readings = choices
            .Select((choice, i) =>
                new OpenReading(choice.Option!.Name, choice.Value, line is { } n ? $"line {n.Grouped()} {outcomes[i][n]}" : null))
            .ToArray();
        return OpenQuestion.Choosing(question, readings);
    }

    /// <param name="Fitting">The combinations of choices that the balances bear out; all of them if there is none.</param>
    /// <param name="Untried">The doubts of which only the first choice was tried.</param>
    /// <param name="Evidence">The result of <see cref="MapTrial.EvidenceAsync"/>.</param>
    private sealed record TriedDraft(Draft Draft, IReadOnlyList<Choice[]> Fitting, HashSet<Doubt> Untried, int Evidence);
}
