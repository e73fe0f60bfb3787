using System.Globalization;
using Synod.Client;

namespace Synod.Grains;

/// <summary>Hands a client's requests over as <see cref="ApiCall"/>s, without copying their bodies.</summary>
/// <param name="send">Takes a call to a gateway. It must end as soon as its token is cancelled.</param>
internal sealed class ApiCallTransport(Func<ApiCall, CancellationToken, Task<ApiReply>> send) : IApiTransport
{
    /// <summary>The address of a client on this transport. It only appears in error messages.</summary>
    public static Uri Address { get; } = new("http://orleans");

    public async Task<ApiAnswer> SendAsync(
        Uri server, ApiRequest request, string? apiKey, TimeSpan attemptTime, CancellationToken cancellationToken)
    {
        var authorization = apiKey is null ? null : "Bearer " + apiKey;
        var contentType = request.Body is null ? null : request.ContentType;
        var call = new ApiCall(
            request.Method.Method, "/" + request.Path, authorization, request.Accept, contentType, request.Body ?? [], attemptTime);
        var reply = await send(call, cancellationToken);

        // The gateway answers a cancelled request too, with a status for its logs.
        cancellationToken.ThrowIfCancellationRequested();
        return new ApiAnswer(reply.Status, reply.Body, WaitOf(reply.RetryAfter))
        {
            Model = reply.Model,
            NextPage = ApiAnswer.NextPageIn(reply.Link),
            IsOfWrite = request.IsWrite,
        };
    }

    // The gateway gives seconds, and never a date.
    private static TimeSpan? WaitOf(string? retryAfter) =>
        int.TryParse(retryAfter, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) ? TimeSpan.FromSeconds(seconds) : null;
}
