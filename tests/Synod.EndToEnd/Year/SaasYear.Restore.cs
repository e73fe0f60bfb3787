namespace Synod.Scenarios.Year;

/// <content>The end of the story: a restore drill, and a restore to a chosen minute on a new timeline and in the same blobs.</content>
internal sealed partial class SaasYear
{
    private DateTimeOffset _cut;
    private Dictionary<Tenant, Books> _booksAtCut = [];

    private void ChooseCut(DateTimeOffset minute) => (_cut, _booksAtCut) = (minute, _open.ToDictionary(one => one, one => one.Books));

    private async Task RestoreAsync(DateTimeOffset today)
    {
        // The old blobs index an invoice that the restore drops. A service that used them would take its id for a known one.
        var (kept, lost) = (Large.EmailOf(Large.Invoices.Last(one => one.Day < _cut).Id), Large.EmailOf(Large.Invoices[^1].Id));
        await _erasures.RequireStoredAsync([kept, lost], inBlobs: [kept, lost]);
        var oldBlobs = await _copies.ListBlobsAsync();

        await _deployment.DrillAsync(() => EachAsync(tenant => tenant.CheckBalancesAsync()));
        _log($"A copy of the last backup agrees. The restore goes back to {_cut:yyyy-MM-dd HH:mm}.");
        await _deployment.RestoreAsync(_cut);
        var rows = await _deployment.ReadSleepRowsAsync();
        var problems = _open.Where(_booksAtCut.ContainsKey)
            .Select(tenant => rows.TimerProblem(tenant.Name, _booksAtCut[tenant].NextExpiry)).OfType<string>().ToArray();
        Assert.True(problems.Length == 0, "After the restore: " + string.Join(' ', problems));
        await _deployment.StartRestoredAsync();
        await _deployment.AcceptClockAsync();
        _log("The restored silo is ready.");
        await EachAsync(tenant => _booksAtCut.TryGetValue(tenant, out var books)
            ? ResumeAsync(tenant, books, today)
            : tenant.Ledger.GetAsync("accounts/cash").Refuses("404 account-not-found"));
        await Task.WhenAll(_left.Select(tenant => tenant.Ledger.GetAsync("accounts/cash").Refuses("410 ledger-deleted")));
        _log("The tenants have resumed.");

        // Falling asleep publishes the new index.
        await Large.Ledger.DeleteAsync("webhooks/users").Is(200);
        await _deployment.UntilAsleepAsync([Large.Name]);
        Assert.Equal([kept], await _copies.InBlobsAsync([kept, lost]));
        Assert.Equal([kept], await _copies.InVotesAsync([kept, lost]));

        // Erasures cannot reach the replaced store's index, so the new store deletes it in the background.
        await Eventually.ReadAsync(_copies.ListBlobsAsync, blobs => !blobs.Overlaps(oldBlobs));
        await Large.RepeatInvoicesAsync();
        await Large.CheckBalancesAsync();
        await _erasures.CheckStoreAsync();
        await _deployment.AuditAsync();
    }

    private async Task ResumeAsync(Tenant tenant, Books atCut, DateTimeOffset today)
    {
        tenant.Books = atCut.At(today);
        await tenant.UntilLedgerAgreesAsync();
        Assert.Single((await tenant.Ledger.GetAsync("").Is(200)).At("timelines.*"));
        await tenant.CheckCutAsync(_cut);
        await tenant.TradeAsync(today);
        await tenant.EndDayAsync(today);
        await tenant.CheckBalancesAsync();
        await tenant.CheckReceiptsAsync();
    }
}
