using System.ComponentModel;
using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>The answers of a host that cannot build its gateway yet, since it waits for its store.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StartingAnswers
{
    /// <summary>Answers <c>/health/live</c> as the gateway does, and every other request with 503 <c>starting</c>.</summary>
    /// <param name="http">The request.</param>
    /// <param name="why">What the host waits for. Every caller sees it.</param>
    public static Task WriteAsync(HttpContext http, string why)
    {
        ArgumentNullException.ThrowIfNull(http);
        var answer = http.Request.Path == "/health/live"
            ? HealthEndpoints.Live()
            : new ProblemAnswer(ProblemMapper.StateOf(new UnavailableException(UnavailableReason.Starting, why)));
        return answer.ExecuteAsync(http);
    }
}
