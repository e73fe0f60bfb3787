using System.Globalization;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>Creates the exception for a request to an acceptor that has timed out.</summary>
internal static class NoAnswer
{
    public static StoreException From(string acceptor, TimeSpan timeout, Exception? cause = null) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{acceptor} did not answer in {timeout.TotalSeconds:0.#} s."), cause);
}
