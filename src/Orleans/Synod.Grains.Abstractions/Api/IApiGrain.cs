namespace Synod.Grains;

/// <summary>
/// Takes a request of the API to the gateway of a silo. The gateway authenticates, authorizes and executes it like one that came over HTTP,
/// so neither operations nor rights have a second implementation. All keys lead to the same service.
/// </summary>
[Alias("synod.IApiGrain")]
internal interface IApiGrain : IGrainWithIntegerKey
{
    /// <summary>The client's retry policy limits the wait, whatever timeout the app has for its other grains.</summary>
    [Alias("send")]
    [ResponseTimeout("00:10:00")]
    Task<ApiReply> SendAsync(ApiCall call, CancellationToken cancellationToken);
}

/// <summary>A request. Its target is the escaped path with the query.</summary>
/// <remarks>The client gives it up after <c>AttemptTime</c>.</remarks>
[GenerateSerializer, Immutable, Alias("synod.ApiCall")]
internal sealed record ApiCall(
    string Method, string Target, string? Authorization, string Accept, string? ContentType, byte[] Body, TimeSpan? AttemptTime = null)
{
    // An application's call filter may log arguments, and a record would print the key.
    public override string ToString() => $"{Method} {Target}";
}

/// <summary>A response, with the headers that the client reads.</summary>
[GenerateSerializer, Immutable, Alias("synod.ApiReply")]
internal sealed record ApiReply(int Status, string? RetryAfter, string? Link, byte[] Body)
{
    /// <summary>The body as an object, for a client in the gateway's own silo; null if the body is in bytes.</summary>
    [field: NonSerialized]
    public object? Model { get; init; }
}
