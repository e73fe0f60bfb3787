namespace Synod.Silo.Tests;

public sealed class ApplicationArgumentsTests
{
    [Theory]
    [InlineData("--ConnectionStrings:app=Host=db;Database=shop --alone", "--alone", "--ConnectionStrings:app=Host=db;Database=shop")]
    [InlineData("--Logging:LogLevel:Default Debug --log json", "--log json", "--Logging:LogLevel:Default=Debug")]
    [InlineData("--environment Staging --contentRoot /srv/shop", "", "--environment=Staging --contentRoot=/srv/shop")]
    [InlineData("--applicationName Shop --Database x --Retries -1", "", "--applicationName=Shop --Database=x --Retries=-1")]
    [InlineData("--alone Region=north /Mode fast /Empty=", "--alone", "--Region=north --Mode=fast --Empty=")]
    [InlineData("--store Host=db;Port=1 --key=a=b AllowedHosts=a;b", "--store Host=db;Port=1 --key=a=b", "--AllowedHosts=a;b")]
    [InlineData("Store=x Data:Path=y --Key:Vault z", "", "--Store=x --Data:Path=y --Key:Vault=z")]
    [InlineData("--store Host=db; --Region north", "--store Host=db;", "--Region=north")]
    [InlineData("urls=http://localhost:1", "--urls http://localhost:1", "")]
    [InlineData("--Urls http://localhost:1", "--urls http://localhost:1", "")]
    public void Settings_are_told_from_options(string line, string ofSilo, string settings)
    {
        var arguments = Split(line);

        Assert.Empty(arguments.Problems);
        Assert.Equal(ofSilo, string.Join(' ', arguments.OfSilo));
        Assert.Equal(settings, string.Join(' ', arguments.Settings));
    }

    [Theory]
    [InlineData("--help")]
    [InlineData("/h")]
    [InlineData("--alone true stray")]
    [InlineData("-must-exist=true")]
    [InlineData("--store Host=a;Database=books Host=b;Database=books")]
    [InlineData("--store postgres://a/books postgres://b/books?sslmode=require")]
    public void Other_words_are_left_to_the_parser(string line) => Assert.Equal(line.Split(' '), Split(line).OfSilo);

    [Theory]
    [InlineData("--stor sesame", "Unknown option --stor. Did you mean --store? To give the application this setting, write Stor=VALUE,")]
    [InlineData("--MustExist=true", "Unknown option --MustExist. Did you mean --must-exist?")]
    [InlineData("--alnoe --alone", "Unknown option --alnoe. Did you mean --alone?")]
    [InlineData("first-key=sesame", "Unknown option first-key. Did you mean --first-key?")]
    [InlineData("--store:postgres://shop:sesame@db", "Unknown option --store:NAME. Did you mean --store?")]
    [InlineData("--store Host=db; Database=books; Password=sesame", "The value of --store ends with a semicolon")]
    [InlineData("--store=Password=sesame; SslMode=Require", "The value of --store ends with a semicolon")]
    [InlineData("--verbose --alone", "Unknown option --verbose. A setting of the application needs a value")]
    public void A_word_that_may_be_an_option_is_refused_without_its_value(string line, string message)
    {
        var problem = Assert.Single(Split(line).Problems);

        Assert.StartsWith(message, problem, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_misspelling_by_one_letter_is_refused()
    {
        var names = new SiloSettings().OfApplication.Select(option => option.Name).ToArray();
        var misspelled = names.SelectMany(name => Enumerable.Range(2, name.Length - 2).Select(at => name.Remove(at, 1).Insert(at, "q")));

        Assert.All(misspelled.Except(names), word => Assert.Single(Split($"{word} value").Problems));
    }

    [Fact]
    public void A_file_may_have_both_kinds()
    {
        using var scratch = new Scratch();
        var file = scratch.Write("arguments", "--alone\n--Region north\n");

        var arguments = new ApplicationArguments(["@" + file], new SiloSettings().OfApplication, isFromTool: false);

        Assert.Equal("--alone", Assert.Single(arguments.OfSilo));
        Assert.Equal("--Region=north", Assert.Single(arguments.Settings));
    }

    [Fact]
    public void A_tools_settings_and_their_sections_are_never_misspelled_options()
    {
        var arguments = Split("--Audience=shop --data= --data:path=x --URLS=http://localhost:1 --open=true", isFromTool: true);

        Assert.Empty(arguments.Problems);
        Assert.Equal("--open=true", Assert.Single(arguments.OfSilo));
        Assert.Equal("--Audience=shop --data= --data:path=x --URLS=http://localhost:1", string.Join(' ', arguments.Settings));
    }

    private static ApplicationArguments Split(string line, bool isFromTool = false) =>
        new(line.Split(' '), new SiloSettings().OfApplication, isFromTool);
}
