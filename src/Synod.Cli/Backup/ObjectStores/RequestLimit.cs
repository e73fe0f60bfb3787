using Synod.Engine.Ports;

namespace Synod.Cli;

/// <summary>The time limit of one try of a request to a bucket. It grows with the bytes that the request sends or receives.</summary>
internal sealed class RequestLimit : IDisposable
{
    // The size of a full segment.
    private const int UsualBytes = 8 << 20;

    // For each try. The first finds a lost response soon, and the last gets a segment through a slow link.
    private static readonly int[] MinBytesPerSecond = [256 << 10, 64 << 10, 14 << 10];

    private readonly int _bytesPerSecond;
    private readonly CancellationTokenSource _deadline;
    private readonly CancellationTokenSource _stop;

    private RequestLimit(int bytesPerSecond, TimeProvider time, CancellationToken cancellationToken)
    {
        _bytesPerSecond = bytesPerSecond;
        _deadline = new CancellationTokenSource(Timeouts.BucketRequest, time);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(_deadline.Token, cancellationToken);
        Token = _stop.Token;
    }

    /// <summary>Ends the try.</summary>
    public CancellationToken Token { get; }

    /// <summary>Sends a request, and again if it takes too long. An earlier try may have taken effect.</summary>
    /// <exception cref="TimeoutException">No try has ended in time.</exception>
    public static T Send<T>(Func<RequestLimit, Task<T>> request, TimeProvider time, CancellationToken cancellationToken)
    {
        foreach (var bytesPerSecond in MinBytesPerSecond)
        {
            using var limit = new RequestLimit(bytesPerSecond, time, cancellationToken);
            try
            {
                // An SDK may ignore the token while it gets credentials.
                return Task.Run(() => request(limit), limit.Token).WaitAsync(limit.Token).GetAwaiter().GetResult();
            }
            catch (Exception) when (limit.Token.IsCancellationRequested)
            {
                // An aborted connection fails with all kinds of exceptions.
                cancellationToken.ThrowIfCancellationRequested();
            }
        }

        throw new TimeoutException();
    }

    /// <summary>Restarts the limit, with time for this many bytes.</summary>
    public void Allow(long bytes) => _deadline.CancelAfter(Timeouts.BucketRequest + TimeSpan.FromSeconds(bytes / _bytesPerSecond));

    /// <summary>Reads the body of a response.</summary>
    /// <param name="length">Its declared length; not positive if it has none.</param>
    public async Task<byte[]> ReadAsync(Stream body, long length)
    {
        Allow(length > 0 ? length : UsualBytes);
        using var bytes = new MemoryStream();
        await body.CopyToAsync(bytes, Token);
        return bytes.ToArray();
    }

    public void Dispose()
    {
        _stop.Dispose();
        _deadline.Dispose();
    }
}
