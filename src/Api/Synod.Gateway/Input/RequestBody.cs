using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Synod.Gateway;

/// <summary>The whole body of a request, at most as long as the limit.</summary>
internal sealed class RequestBody : IDisposable
{
    // The body limit of Kestrel, IIS and HTTP.sys, unless the application sets one.
    private const long ServerDefault = 30_000_000;

    private readonly BodyLimits _limits;

    // The declared length is not trusted, so memory grows with the bytes received: first larger arrays, then a region with room for the
    // largest allowed body.
    private byte[] _array;
    private BodyRegion? _region;
    private MemoryLease? _lease;
    private int _length;

    private RequestBody(BodyFormat format, BodyLimits limits, byte[] array)
    {
        Format = format;
        _limits = limits;
        _array = array;
    }

    public BodyFormat Format { get; }

    /// <summary>The bytes as they came.</summary>
    public ReadOnlySpan<byte> Raw => Buffer.Span[.._length];

    /// <summary>The bytes without a byte order mark, which RFC 8259 allows a reader to ignore.</summary>
    public ReadOnlyMemory<byte> Bytes
    {
        get
        {
            var bytes = Buffer[.._length];
            return bytes.Span.StartsWith("\uFEFF"u8) ? bytes[3..] : bytes;
        }
    }

    private Memory<byte> Buffer => _region is null ? _array : _region.Memory;

    /// <summary>Reads the body.</summary>
    /// <exception cref="ProblemException">
    /// It is over the limit, or of a type that is not read here, or came too slowly, or there is no memory for it.
    /// </exception>
    /// <exception cref="ClientGoneException">The connection broke.</exception>
    public static async Task<RequestBody> ReadAsync(HttpContext httpContext, BodyLimits limits, BodyTypes types)
    {
        var request = httpContext.Request;
        if (httpContext.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == false || request.ContentLength == 0)
        {
            return new RequestBody(BodyFormat.None, limits, []);
        }

        var format = BodyFormats.Of(request, types, out var refusal);
        refusal ??= request.ContentLength > limits.MaxBytes ? TooLarge(limits) : null;
        if (refusal is not null && request.ContentLength is not null)
        {
            throw new ProblemException(refusal);
        }

        // The server's default may be below our limit, and it counts the framing of chunks too. A limit that the application chose stays.
        if (httpContext.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false, MaxRequestBodySize: ServerDefault } limit)
        {
            limit.MaxRequestBodySize = null;
        }

        var body = new RequestBody(format, limits, ArrayPool<byte>.Shared.Rent(BodyLimits.SmallBody));
        try
        {
            await body.FillAsync(httpContext, refusal);
        }
        catch
        {
            body.Dispose();
            throw;
        }

        if (body._length == 0)
        {
            body.Dispose();
            return new RequestBody(BodyFormat.None, limits, []);
        }

        return body;
    }

    public void Dispose()
    {
        FreeArray();
        if (_region is not null)
        {
            _limits.Return(_region, _length);
            _region = null;
        }

        _length = 0;
    }

    /// <param name="httpContext">The request.</param>
    /// <param name="refusal">
    /// The problem of a request that must not have a body; null if it may. Without a length, the first byte shows that there is a body.
    /// </param>
    private async ValueTask FillAsync(HttpContext httpContext, Problem? refusal)
    {
        var reader = httpContext.Request.BodyReader;
        ITimer? timer = null;
        try
        {
            while (true)
            {
                ReadResult read;
                try
                {
                    read = await reader.ReadAsync(httpContext.RequestAborted);
                }
                catch (Exception e) when (e is OperationCanceledException or IOException and not BadHttpRequestException)
                {
                    throw new ClientGoneException(e);
                }

                var problem = read.IsCanceled ? Problem.TooSlow
                    : refusal is not null && !read.Buffer.IsEmpty ? refusal
                    : TryAppend(read.Buffer, httpContext);
                reader.AdvanceTo(read.Buffer.End);
                if (problem is not null)
                {
                    throw new ProblemException(problem);
                }

                if (read.IsCompleted)
                {
                    return;
                }

                if (_lease is not null)
                {
                    timer ??= _limits.StartTimer(static state => ((PipeReader)state!).CancelPendingRead(), reader);
                }
            }
        }
        finally
        {
            timer?.Dispose();
        }
    }

    private Problem? TryAppend(in ReadOnlySequence<byte> bytes, HttpContext httpContext)
    {
        var needed = _length + bytes.Length;
        if (needed > _limits.MaxBytes)
        {
            return TooLarge(_limits);
        }

        if (needed > BodyLimits.SmallBody && !TryMakeRoom((int)needed, httpContext))
        {
            return _limits.Exhausted;
        }

        bytes.CopyTo(Buffer.Span[_length..]);
        _length = (int)needed;
        return null;
    }

    private bool TryMakeRoom(int needed, HttpContext httpContext)
    {
        _lease ??= _limits.LeaseForUpload(httpContext);
        if (!_lease.TryGrowTo(needed <= BodyLimits.MediumBody ? BodyLimits.MediumBody : Math.Max(needed, BodyRegion.MinMemory)))
        {
            return false;
        }

        if (needed <= _array.Length || _region is not null)
        {
            return true;
        }

        if (needed <= BodyLimits.MediumBody)
        {
            var larger = ArrayPool<byte>.Shared.Rent(BodyLimits.MediumBody);
            Raw.CopyTo(larger);
            FreeArray();
            _array = larger;
        }
        else
        {
            var region = _limits.RentRegion();
            Raw.CopyTo(region.GetSpan());
            FreeArray();
            _region = region;
        }

        return true;
    }

    private void FreeArray()
    {
        if (_array.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_array);
            _array = [];
        }
    }

    private static Problem TooLarge(BodyLimits limits) => new(
        ProblemType.TooLarge, $"The body is larger than the limit of {limits.MaxBytes} bytes. Send the items in several requests.");
}

/// <summary>
/// Memory for one long body. The system commits its pages as they are written, so a growing body is never copied, and all pages are freed
/// at once. An array would outlive many collections, since a slow body reaches the old generation.
/// </summary>
internal sealed unsafe class BodyRegion : MemoryManager<byte>
{
    /// <summary>The least memory that a region in use is counted with, since the system may back it with a huge page.</summary>
    public const int MinMemory = 2 << 20;

    // glibc keeps pieces of up to 32 MiB when they are freed (mallopt, M_MMAP_THRESHOLD).
    private const int MinSize = 33 << 20;

    private readonly int _size;
    private byte* _start;

    public BodyRegion(int maxBytes)
    {
        _size = Math.Max(maxBytes, MinSize);
        _start = (byte*)NativeMemory.Alloc((nuint)_size);
    }

    /// <exception cref="ObjectDisposedException">It is free already.</exception>
    public override Span<byte> GetSpan()
    {
        ObjectDisposedException.ThrowIf(_start is null, this);
        return new Span<byte>(_start, _size);
    }

    public override MemoryHandle Pin(int elementIndex = 0) => new(_start + elementIndex);

    public override void Unpin()
    {
    }

    protected override void Dispose(bool disposing)
    {
        NativeMemory.Free(_start);
        _start = null;
    }
}
