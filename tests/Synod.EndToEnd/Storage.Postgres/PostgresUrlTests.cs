using Npgsql;
using Synod.Storage.Tables;

namespace Synod.Storage.Postgres.Tests;

public class PostgresUrlTests
{
    [Theory]
    [InlineData("postgres://me:secret@db/books", "postgres://me:***@db/books")]
    [InlineData("postgres://db/books?sslpassword=secret", "postgres://db/books?sslpassword=***")]
    [InlineData("Host=db; Password='a;secret'", "Host=db; Password=***")]
    [InlineData("Pwd=a&secret;Host=db", "Pwd=***")]
    public void A_message_shows_no_password(string typed, string shown) =>
        Assert.Equal($"Unknown: {shown}\nSee --help.", PostgresUrl.HidePasswords($"Unknown: {typed}\nSee --help."));

    [Theory]
    [InlineData("postgres://me:secret@db/books\r\n", "db:5432/books", "secret")]
    [InlineData("postgresql://me:secret%2F%3F+:@x@db:6432/books?schema=a", "db:6432/books?schema=a", "secret/?+:@x")]
    [InlineData("postgres://me@a,[::1]:7,[::2]/my%20books?password=secret%3B'", "a:5432,[::1]:7,[::2]:5432/my books", "secret;'")]
    [InlineData("postgres:///books?host=/run/pg&port=7&sslpassword=secret", "/run/pg:7/books", null)]
    [InlineData("Server=db;Port=7;User Id=me;PWD=secret;schema=synod", "db:7/me", "secret")]
    public void A_connection_has_an_address_and_a_stored_form_without_passwords(string text, string address, string? password)
    {
        var url = PostgresUrl.Parse(text);

        Assert.Equal(("postgres://" + address, password), (url.ToString(), url.Settings.Password));
        Assert.DoesNotContain("secret", url.WithoutPasswords(), StringComparison.Ordinal);
        Assert.Equal(url.ToString(), PostgresUrl.Parse(url.WithoutPasswords()).ToString());
    }

    [Theory]
    [InlineData("sslmode=verify-full", SslMode.VerifyFull)]
    [InlineData("sslmode=require&sslrootcert=ca.pem", SslMode.VerifyCA)]
    [InlineData("sslrootcert=system", SslMode.VerifyFull)]
    public void TLS_is_as_strict_as_in_libpq(string query, SslMode mode) =>
        Assert.Equal(mode, PostgresUrl.Parse("postgres://db/books?" + query).Settings.SslMode);

    [Theory]
    [InlineData("postgres://db/books", SslMode.VerifyFull)]
    [InlineData("postgres://db/books?sslrootcert=ca.pem", SslMode.VerifyFull)]
    [InlineData("postgres://10.0.0.4:6432/books", SslMode.VerifyFull)]
    [InlineData("postgres://localhost,db/books", SslMode.VerifyFull)]
    [InlineData("postgres://localhost.example.com/books", SslMode.VerifyFull)]
    [InlineData("postgres://127.0.0.1.example.com/books", SslMode.VerifyFull)]
    [InlineData("Server=db;Database=books", SslMode.VerifyFull)]
    [InlineData("postgres://db/books?sslmode=require", SslMode.VerifyFull)]
    [InlineData("Host=db;Ssl Mode=Require", SslMode.VerifyFull)]
    [InlineData("postgres://localhost/books?sslmode=require", SslMode.Require)]
    [InlineData("postgres://db/books?sslmode=prefer", SslMode.Prefer)]
    [InlineData("postgres://db/books?sslmode=disable", SslMode.Disable)]
    [InlineData("Host=db;sslmode=disable", SslMode.Disable)]
    [InlineData("Host=db;SSL Mode=Prefer", SslMode.Prefer)]
    [InlineData("postgres://localhost:7,127.0.0.2,[::1]:7,[::1]/books", SslMode.Prefer)]
    [InlineData("Host=/run/pg, LOCALHOST, ::1, @pg", SslMode.Prefer)]
    public void A_server_on_another_host_is_verified_unless_a_weaker_mode_is_named(string text, SslMode mode)
    {
        var url = PostgresUrl.Parse(text);

        Assert.Equal(mode, url.Settings.SslMode);
        Assert.Equal(mode, PostgresUrl.Parse(url.WithoutPasswords()).Settings.SslMode);
    }

    [Theory]
    [InlineData("postgres://me:12/secret@db/books", "%2F")]
    [InlineData("postgres://me:12?secret@db/books", "%3F")]
    [InlineData("postgres://me:secret/books", "port")]
    [InlineData("postgres://me:secret@/books", "HOST")]
    [InlineData("postgres://db/books?sslmode=secret", "SSL Mode")]
    [InlineData("postgres://db/books?schema=secret'", "A schema has")]
    [InlineData("host=db password=secret", "Host=HOST;")]
    [InlineData("Host=db;Password=a;secret=b", "keyword")]
    [InlineData("Host=db;Password='secret", "Host=HOST;")]
    [InlineData("Host=db;Multiplexing=true", "Multiplexing")]
    [InlineData("AccountName=a;AccountKey=secret", "postgres://")]
    public async Task A_refusal_quotes_nothing(string text, string words)
    {
        await using var backend = new PostgresBackend();

        var refusal = Assert.Throws<TableStoreException>(() => backend.Connect(text));

        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", refusal.ToString(), StringComparison.Ordinal);
    }
}
