namespace Synod.Ledger.Tests;

public class IdPartTests
{
    // Applications have these results in their ledgers, so they never change.
    [Theory]
    [InlineData("gpt-4.1", "gpt-4.1")]
    [InlineData("Ada@example.com", "Ada_40example.com")]
    [InlineData("llama3:8b", "llama3_3A8b")]
    [InlineData("llama3_3A8b", "llama3_5F3A8b")]
    [InlineData("a/* ü", "a_2F_2A_20_C3_BC")]
    [InlineData("..", "_2E.")]
    [InlineData("firstname.lastname@accounting.a-very-long-name.example.com", "firstname.last__7956748584e3b3147757af270bc00936d12879bc")]
    public void A_text_has_a_fixed_part(string text, string part) => Assert.Equal(part, IdPart.Of(text));

    [Fact]
    public void Different_texts_give_different_parts_that_fit_into_an_id()
    {
        // All endings of three such pieces, behind beginnings that put the results on both sides of the limit.
        string[] pieces = ["", "a", "A", "_", ":", "3A", "5F", ".", "/", "ü", "😀", "\0"];
        int[] lengths = [1, IdPart.MaxLength - 4, IdPart.MaxLength, 300];
        var texts = (
            from length in lengths
            from first in pieces
            from second in pieces
            from third in pieces
            select new string('x', length) + first + second + third).ToHashSet();

        var parts = texts.Select(IdPart.Of).ToHashSet();

        Assert.Equal(texts.Count, parts.Count);
        Assert.All(parts, part => Assert.Equal(3, AccountId.Parse($"usage:{part}:{part}").Value.Split(':').Length));
    }

    [Fact]
    public void A_user_cannot_type_the_shortened_part_of_another()
    {
        var shortened = IdPart.Of(new string('x', IdPart.MaxLength + 1));

        Assert.NotEqual(shortened, IdPart.Of(shortened));
    }

    [Fact]
    public void A_missing_or_broken_text_is_refused()
    {
        Assert.Throws<ArgumentNullException>(() => IdPart.Of(null!));
        Assert.Throws<ArgumentException>(() => IdPart.Of(""));
        Assert.Throws<ArgumentException>(() => IdPart.Of("😀"[..1]));
    }
}
