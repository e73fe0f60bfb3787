using Synod.Ledger;

namespace Synod.Engine.Tests;

public class PermissionTests
{
    [Theory]
    [InlineData("read", "read write")]
    [InlineData("bank/write", "write read")]
    [InlineData("debit:sellers:*", "")]
    [InlineData("bank/credit:till", "")]
    [InlineData("administer", "administer past-overdraft")]
    public void A_permission_is_its_text_and_covers_what_it_says(string text, string rights)
    {
        Assert.True(Permission.TryParse(text, out var permission, out _));
        Assert.Equal(text, permission.ToString());
        var bank = LedgerName.Parse("bank");
        foreach (var word in rights.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            Assert.True(Permission.TryParse(word, out var asked, out _));
            Assert.Equal(text != "read" || word == "read", permission.Covers(asked.Right, bank));
            Assert.Equal(
                !text.StartsWith("bank/", StringComparison.Ordinal) && (text != "read" || word == "read"),
                permission.Covers(asked.Right, null));
        }
    }

    [Theory]
    [InlineData("", "is not a permission. Use one of read, write")]
    [InlineData("rule", "is not a permission. Use one of read, write")]
    [InlineData("Read", "Did you mean read?")]
    [InlineData("shop/admin", "'shop/admin' is not a permission. Did you mean shop/administer?")]
    [InlineData("Bank!/read", "is not a valid ledger name")]
    [InlineData("write:a", "can be limited to accounts")]
    [InlineData("read:", "give an account id after the colon")]
    [InlineData("read:a*b", "give an account id after the colon")]
    [InlineData("read:a**", "give an account id after the colon")]
    public void An_invalid_permission_is_refused_with_the_reason(string text, string why)
    {
        Assert.False(Permission.TryParse(text, out _, out var problem));
        Assert.Contains(why, problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("read:sellers:*", "sellers:1", true)]
    [InlineData("read:sellers:*", "sellers", false)]
    [InlineData("read:a", "a", true)]
    [InlineData("read:a", "a*", false)]
    [InlineData("read:a*", "ab*", true)]
    [InlineData("write", "anything", true)]
    [InlineData("debit:a", "a", false)]
    public void Accounts_are_an_id_or_a_beginning(string text, string account, bool covers)
    {
        Assert.True(Permission.TryParse(text, out var permission, out _));
        Assert.Equal(covers, permission.Covers(Right.Read, LedgerName.Parse("bank"), account));
    }
}
