using System.Text.Json;

namespace Synod.Gateway;

/// <summary>How many objects a body holds, and how they are written.</summary>
internal enum SubmissionShape
{
    One,
    Array,
    Lines,
    Bulk,
}

/// <summary>An item of a submission that is not a valid command.</summary>
/// <param name="Index">Its place among all of them.</param>
/// <param name="Id">Its id; null if it could not be read.</param>
/// <param name="Problem">The item's problem.</param>
internal readonly record struct MalformedItem(int Index, string? Id, Problem Problem);

/// <summary>Rules for submissions of any kind.</summary>
internal static class Submission
{
    /// <summary>How many malformed items of a request list all their errors. Each later one lists its first.</summary>
    public const int MaxExplained = 100;

    /// <summary>Collects the errors of an item that follows a number of malformed ones.</summary>
    public static InputErrors ErrorsAfter(int malformed) => new(malformed < MaxExplained ? InputErrors.Max : 1);

    /// <exception cref="ProblemException">There are none, or too many.</exception>
    public static void CheckCount(long count, GatewayOptions options, bool areTogether = false)
    {
        if (count == 0)
        {
            throw Malformed("The body has no items. Send at least one.");
        }

        var most = areTogether ? Math.Min(options.MaxItems, BatchSyntax.MaxItemsTogether) : options.MaxItems;
        if (count > most)
        {
            throw new ProblemException(new Problem(
                ProblemType.TooLarge, $"A request can have at most {most} items. Send them in several requests."));
        }
    }

    public static ProblemException Malformed(string message) =>
        new(Problem.Malformed([new InputError("$", message)]));
}

/// <summary>The body of a request that submits one object or many independent ones.</summary>
/// <param name="Shape">How it is written.</param>
/// <param name="Commands">The objects that are commands, in order. Transactions are columns, unless one is ambiguous.</param>
/// <param name="Malformed">The malformed items, in order.</param>
internal sealed record Submission<T>(SubmissionShape Shape, IReadOnlyList<T> Commands, IReadOnlyList<MalformedItem> Malformed)
    where T : Command
{
    // Nearly all items have at least this many bytes. Used to estimate the number of items.
    private const int UsualSize = 100;

    /// <summary>How many objects there are.</summary>
    public int Count => Commands.Count + Malformed.Count;

    /// <summary>Reads a body. A malformed item does not stop the others; a body that is not JSON is one problem.</summary>
    /// <exception cref="ProblemException">The body, or the only object in it, is malformed, or there are too many items.</exception>
    public static Submission<T> Read(RequestBody body, GatewayOptions options, ItemReader<T> reader) => body.Format switch
    {
        BodyFormat.None => throw Submission.Malformed("The body is empty. Send one object, an array of objects, or NDJSON."),
        BodyFormat.Lines => ReadLines(body.Bytes, options, reader),
        BodyFormat.Bulk => new Submission<T>(SubmissionShape.Bulk, reader.ReadBulk(body.Raw, options), []),
        _ => ReadValue(body.Bytes.Span, options, reader),
    };

    private static Submission<T> ReadValue(ReadOnlySpan<byte> bytes, GatewayOptions options, ItemReader<T> reader)
    {
        var length = bytes.Length;
        var errors = new InputErrors();
        var malformed = new List<MalformedItem>();
        var count = StrictJson.Read<int?>(bytes, errors, (ref json, all) =>
        {
            if (json.TokenType != JsonTokenType.StartArray)
            {
                reader.Expect(1);
                reader.Read(ref json, all);
                return null;
            }

            reader.Expect(Math.Min((length / UsualSize) + 1, options.MaxItems));
            var items = 0;
            var wrong = new InputErrors();
            for (; json.Read() && json.TokenType != JsonTokenType.EndArray; items++)
            {
                if (items >= options.MaxItems)
                {
                    json.Skip();
                }
                else if (reader.Read(ref json, wrong) is var id && wrong.Any)
                {
                    malformed.Add(new MalformedItem(items, id, Problem.Malformed(wrong.ToList())));
                    wrong = Submission.ErrorsAfter(malformed.Count);
                }
            }

            return items;
        });
        errors.ThrowIfAny();
        if (count is { } many)
        {
            Submission.CheckCount(many, options);
        }

        return new Submission<T>(count is null ? SubmissionShape.One : SubmissionShape.Array, reader.End(), malformed);
    }

    private static Submission<T> ReadLines(ReadOnlyMemory<byte> bytes, GatewayOptions options, ItemReader<T> reader)
    {
        var lines = NdJson.Lines(bytes, options.MaxItems);
        Submission.CheckCount(lines.Count, options);
        reader.Expect(lines.Count);
        JsonValueReader<string?> read = reader.Read;
        var malformed = new List<MalformedItem>();
        var errors = new InputErrors();
        for (var i = 0; i < lines.Count; i++)
        {
            var before = reader.Count;
            if (StrictJson.Read(lines[i].Span, errors, read) is var id && errors.Any)
            {
                // The object may have been read completely, with the error after it.
                reader.Undo(before);
                malformed.Add(new MalformedItem(i, id, Problem.Malformed(errors.ToList())));
                errors = Submission.ErrorsAfter(malformed.Count);
            }
        }

        return new Submission<T>(SubmissionShape.Lines, reader.End(), malformed);
    }
}

/// <summary>Reads the objects of a submission and collects their commands.</summary>
internal abstract class ItemReader<T>
    where T : Command
{
    /// <summary>The accepted formats of the body.</summary>
    public abstract BodyTypes BodyTypes { get; }

    /// <summary>How many commands were added.</summary>
    public abstract int Count { get; }

    /// <summary>A hint of how many items will come. More may follow.</summary>
    public virtual void Expect(int count)
    {
    }

    /// <summary>Reads the value at the reader's position, and adds its command. If it is malformed, adds all its errors instead.</summary>
    /// <returns>Its id, as far as it could be read; otherwise null.</returns>
    public abstract string? Read(ref Utf8JsonReader json, InputErrors errors);

    /// <summary>Removes the newest command if there are more than the given number.</summary>
    public abstract void Undo(int count);

    /// <summary>Reads all items of <see cref="BodyFormat.Bulk"/>.</summary>
    /// <exception cref="ProblemException">
    /// An item is malformed. In the bulk format, the start of the next one cannot be found then.
    /// </exception>
    public virtual IReadOnlyList<T> ReadBulk(ReadOnlySpan<byte> bytes, GatewayOptions options) =>
        throw new InvalidOperationException("These items have no binary form.");

    /// <summary>The commands, in order. Nothing may be read afterwards.</summary>
    public abstract IReadOnlyList<T> End();
}

/// <summary>Newline-delimited JSON: one value a line. Blank lines are skipped.</summary>
internal static class NdJson
{
    public const string MediaType = "application/x-ndjson";

    /// <summary>The lines that are not blank, without their ends; one more than <paramref name="max"/> at most.</summary>
    public static IReadOnlyList<ReadOnlyMemory<byte>> Lines(ReadOnlyMemory<byte> bytes, int max)
    {
        var lines = new List<ReadOnlyMemory<byte>>();
        while (!bytes.IsEmpty && lines.Count <= max)
        {
            var end = bytes.Span.IndexOf((byte)'\n');
            var line = end < 0 ? bytes : bytes[..end];
            bytes = end < 0 ? default : bytes[(end + 1)..];
            if (line.Span.IndexOfAnyExcept(" \t\r"u8) >= 0)
            {
                lines.Add(line);
            }
        }

        return lines;
    }
}
