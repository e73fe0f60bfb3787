namespace Shop.AppHost;

internal static class Azurite
{
    // The account of every emulator, which is in its documentation: no secret.
    private const string Account = "devstoreaccount1";
    private const string Key = "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw==";

    /// <summary>Runs the emulator of Azure Tables with Node.js. Its data are in memory, and new at each start.</summary>
    public static IResourceBuilder<IResourceWithConnectionString> AddAzurite(this IDistributedApplicationBuilder builder, string name)
    {
        var azurite = builder
            .AddExecutable(
                "azurite", "npx", ".", "--yes", "--package", "azurite@3.37.0", "azurite-table", "--inMemoryPersistence",
                "--disableTelemetry")
            .WithHttpEndpoint()
            .WithHttpHealthCheck("/", statusCode: 400);
        var http = azurite.GetEndpoint("http");
        azurite.WithArgs("--tablePort", http.Property(EndpointProperty.TargetPort));

        var address = ReferenceExpression.Create($"http://127.0.0.1:{http.Property(EndpointProperty.Port)}/{Account}");
        var connection = ReferenceExpression.Create($"AccountName={Account};AccountKey={Key};TableEndpoint={address}");
        return builder.AddConnectionString(name, connection).WaitFor(azurite);
    }
}
