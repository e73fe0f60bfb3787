using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace Synod.Grains;

/// <summary>Adds <see cref="KeylessCalls.RemoteMark"/> to the request context in the headers of one connection's messages.</summary>
/// <remarks>
/// It reads and writes each header with Orleans' own serializer, which is internal. With a second parser, a client could craft a header
/// that the two read differently.
/// </remarks>
internal sealed class HeaderMarker(IServiceProvider services)
{
    // The lengths of a message's header and body.
    private const int Lengths = 2 * sizeof(int);

    private static readonly Type Serializer =
        Found(typeof(MessagingOptions).Assembly.GetType("Orleans.Runtime.Messaging.MessageSerializer"));
    private static readonly MethodInfo Read = Found(Serializer.GetMethod("TryRead"));
    private static readonly MethodInfo Write = Found(Serializer.GetMethod("Write"));
    private static readonly PropertyInfo Context = Found(Write.GetParameters()[1].ParameterType.GetProperty("RequestContextData"));

    private readonly object _serializer = services.GetRequiredService(Serializer);
    private readonly Pipe _written = new(new PipeOptions(pauseWriterThreshold: 0));

    /// <summary>Returns a header with the mark.</summary>
    public async ValueTask<byte[]> MarkAsync(ReadOnlySequence<byte> header)
    {
        var message = ReadWithoutBody(header);
        var context = (Dictionary<string, object>?)Context.GetValue(message) ?? [];
        context[KeylessCalls.RemoteMark] = true;
        Context.SetValue(message, context);

        Call(Write, [_written.Writer, message]);
        await _written.Writer.FlushAsync();
        var frame = (await _written.Reader.ReadAsync()).Buffer;
        var marked = frame.Slice(Lengths).ToArray();
        _written.Reader.AdvanceTo(frame.End);
        return marked;
    }

    private static T Found<T>(T? member)
        where T : MemberInfo => member ?? throw new NotSupportedException(
            "With this version of Orleans, a silo that has started without API keys serves no other machine. Create a key, then restart.");

    private object ReadWithoutBody(ReadOnlySequence<byte> header)
    {
        var frame = new byte[Lengths + header.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, (int)header.Length);
        header.CopyTo(frame.AsSpan(Lengths));
        object?[] arguments = [new ReadOnlySequence<byte>(frame), null];
        Call(Read, arguments);
        return arguments[1]!;
    }

    private void Call(MethodInfo method, object?[] arguments) =>
        method.Invoke(_serializer, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);
}
