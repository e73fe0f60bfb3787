namespace Synod.Scenarios.Year;

/// <summary>Erases personal data and purges ledgers. It first finds the data in each copy, which shows that the search works.</summary>
internal sealed class Erasures(Copies copies)
{
    /// <summary>The addresses that were erased or purged.</summary>
    public string[] Gone { get; private set; } = [];

    /// <summary>Erases a tenant's oldest invoice that still has its address, and the metadata of a user.</summary>
    public async Task EraseAsync(Tenant tenant, string user)
    {
        var invoice = tenant.Invoices.First(one => !Gone.Contains(tenant.EmailOf(one.Id))).Id;
        string[] emails = [tenant.EmailOf(invoice), tenant.EmailOf(user)];
        await RequireStoredAsync(emails, inBlobs: tenant.IsLarge ? emails[..1] : []);
        foreach (var path in (string[])["transactions/" + invoice, "accounts/" + user])
        {
            await tenant.Ledger.DeleteAsync(path + "/metadata").Is(200, "entries=1", "missingAcceptors=[]");
            await tenant.Ledger.GetAsync(path).Is(200, "metadata=null");
        }

        Gone = [.. Gone, .. emails];
        await CheckStoreAsync();
    }

    /// <summary>Purges a sealed ledger whose grace period is over.</summary>
    public async Task PurgeAsync(Tenant tenant)
    {
        string[] emails = [.. tenant.Invoices.Select(one => one.Id).Concat(Books.Users).Select(tenant.EmailOf).Except(Gone)];
        await RequireStoredAsync(emails, inBlobs: tenant.IsLarge ? emails[..1] : []);
        await tenant.Ledger.PostAsync("purge").Is(202);
        await tenant.Ledger.UntilAsync("deletion", deletion => deletion["state"] == "purged");
        await tenant.Ledger.GetAsync("accounts/cash").Refuses("410 ledger-deleted");

        // Each silo drops its part of the index in the background.
        var folder = $"/{tenant.Name}/";
        await Eventually.ReadAsync(copies.ListBlobsAsync, all => !all.Any(one => one.Contains(folder, StringComparison.Ordinal)));
        Gone = [.. Gone, .. emails];
    }

    public async Task CheckStoreAsync()
    {
        Assert.Empty(await copies.InVotesAsync(Gone));
        Assert.Empty(await copies.InBlobsAsync(Gone));
    }

    public Task UntilReplicaHasErasedAsync() =>
        Eventually.ReadAsync(() => Task.FromResult(string.Join(' ', copies.InReplica(Gone))), inReplica => inReplica.Length == 0);

    /// <summary>Requires addresses in the votes, the backup and the replica, and some of them in the blobs.</summary>
    public async Task RequireStoredAsync(string[] emails, string[] inBlobs)
    {
        Assert.Equal(emails, await copies.InVotesAsync(emails));
        Assert.Equal(inBlobs, await copies.InBlobsAsync(inBlobs));
        Assert.Equal(emails, copies.InBackup(emails));

        // The replica writes a block to its disk after it has begun to serve it.
        await Eventually.TrueAsync(() => copies.InReplica(emails).SequenceEqual(emails));
    }
}
