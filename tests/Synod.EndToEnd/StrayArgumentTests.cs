namespace Synod.EndToEnd;

[Trait("Tier", "Thorough")]
public class StrayArgumentTests
{
    [Theory]
    [InlineData("Synod.Server.dll")]
    [InlineData("Synod.Silo.dll")]
    public async Task A_URL_without_its_option_is_refused_without_the_password(string program)
    {
        var (exitCode, output, error) = await Tool.TryAsync(ServerProcess.Program(program, ["postgres://me:sesame@%2Fnowhere/books"]));

        Assert.Equal(1, exitCode);
        Assert.Contains("postgres://me:***@", error, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", output + error, StringComparison.Ordinal);
    }
}
