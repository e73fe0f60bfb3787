using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Synod.Proofs;
using Synod.Simulation;

namespace Synod.TestKit;

/// <summary>An honest witness on a port of this machine.</summary>
internal sealed class TestWitness(WebApplication app, Ed25519Key key) : IAsyncDisposable
{
    public static async Task<TestWitness> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:" + Ports.Free());
        var (app, witness) = (builder.Build(), new PlainWitness("w.example"));
        app.MapPost("/add-checkpoint", async http =>
        {
            using var body = new MemoryStream();
            await http.Request.Body.CopyToAsync(body);
            var answer = witness.Answer(CheckpointProof.Parse(body.ToArray()));
            http.Response.StatusCode = (int)answer.Status!;
            await http.Response.WriteAsync(answer.Body);
        });
        await app.StartAsync();
        return new TestWitness(app, witness.Key);
    }

    /// <summary>Writes a policy that lists no log, and returns its path.</summary>
    public static string WriteEmptyPolicy(string path)
    {
        Replace(path, "quorum none\n");
        return path;
    }

    /// <summary>Writes a policy in which this witness must cosign some logs.</summary>
    public WitnessPolicy WritePolicy(string path, string logs) => Replace(path, $"{logs}witness w {key} {app.Urls.Single()}\nquorum w\n");

    public ValueTask DisposeAsync() => app.DisposeAsync();

    // In one step, since a service may read the file at any time.
    private static WitnessPolicy Replace(string path, string text)
    {
        Hosting.DurableFile.WriteAllText(path, text);
        return WitnessPolicy.Parse(text);
    }
}
