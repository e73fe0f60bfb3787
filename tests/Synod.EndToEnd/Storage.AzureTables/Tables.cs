using Azure.Core.Pipeline;

namespace Synod.Storage.AzureTables.Tests;

/// <summary>A table without a service: the test supplies the answers.</summary>
internal static class Tables
{
    public static AzureTable Over(HttpPipelineTransport transport) =>
        new(TableServices.Connect("UseDevelopmentStorage=true", new RepeatedWrites(), transport), "SynodVotes");
}
