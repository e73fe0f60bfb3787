namespace Synod.Storage.AzureTables.Tests;

/// <summary>The form in which a plan of acceptors has an account. No request is sent.</summary>
public sealed class StoredConnectionTests
{
    private const string Address = "https://127.0.0.1:1/acme";

    [Theory]
    [InlineData("AccountName=acme;AccountKey=ZGV2;TableEndpoint=" + Address)]
    [InlineData(Address + "/")]
    public void An_account_is_stored_as_its_address(string typed) => Assert.Equal(Address, new AzureBackend().ToStored(typed));

    [Fact]
    public void The_command_that_stores_an_address_keeps_the_key_for_it()
    {
        var backend = new AzureBackend();

        var stored = backend.ToStored("AccountName=ofthekey;AccountKey=ZGV2;TableEndpoint=" + Address);

        Assert.Equal(("ofthekey", "acme"), (backend.Connect(stored).Name, new AzureBackend().Connect(stored).Name));
    }

    [Fact]
    public void An_emulator_keeps_its_key_since_plain_HTTP_takes_no_token()
    {
        const string Emulator = "AccountName=dev;AccountKey=ZGV2;TableEndpoint=http://127.0.0.1:1/dev";

        Assert.Equal(Emulator, new AzureBackend().ToStored(Emulator));
    }
}
