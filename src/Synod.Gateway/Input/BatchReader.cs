using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads one batch of mixed items from JSON (docs/reference/api/batches.md).</summary>
internal sealed class BatchReader(LedgerDates dates, GatewayOptions options)
{
    private const string Rule = "Items is an array of at least one item";

    private static readonly FieldNames Names = new("items", "atomic", "preview");
    private static readonly FieldNames ItemNames = new("open", "submit", "post", "void", "reverse");

    private readonly AccountReader _accounts = new();
    private readonly TransactionReader _transactions = new(key: null, dates);

    /// <summary>Reads the body. A batch of only transactions stays in columns.</summary>
    /// <exception cref="ProblemException">It has too many items.</exception>
    public (IReadOnlyList<Command> Items, bool IsAtomic, bool IsPreview) Read(ref Utf8JsonReader json, InputErrors errors)
    {
        const int Items = 0;
        const int Atomic = 1;
        const int Preview = 2;
        var fields = new JsonFields(Names, errors);
        if (!fields.Enter(ref json))
        {
            return default;
        }

        var (items, isAtomic, isPreview) = (new List<Command?>(), false, false);
        while (fields.TryNext(ref json, out var field))
        {
            items = field == Items ? fields.Items(ref json, field, options.MaxItems, Rule, ReadItem) : items;
            isAtomic |= field == Atomic && fields.Flag(ref json, field);
            isPreview |= field == Preview && fields.Flag(ref json, field);
        }

        fields.Require(Items, Rule);
        if (errors.Any)
        {
            return default;
        }

        Submission.CheckCount(items.Count, options, areTogether: isAtomic || isPreview);
        var (columns, next) = (_transactions.End(), 0);
        return (columns.Count == items.Count ? columns : items.Select(item => item ?? columns[next++]).ToArray(), isAtomic, isPreview);
    }

    // Null for a transaction, which is the next row of the columns.
    private Command? ReadItem(ref Utf8JsonReader json, InputErrors errors)
    {
        var (fields, command, count) = (new JsonFields(ItemNames, errors), default(Command), 0);
        if (!fields.Enter(ref json))
        {
            return null;
        }

        for (; fields.TryNext(ref json, out var field); count++)
        {
            using var place = fields.At(field);
            command = ReadCommand(ref json, errors, ItemNames[field]);
        }

        if (count != 1)
        {
            errors.Add("An item has one of the fields open, submit, post, void and reverse.");
        }

        return command;
    }

    private Command? ReadCommand(ref Utf8JsonReader json, InputErrors errors, string kind)
    {
        switch (kind)
        {
            case "open":
                _accounts.Read(ref json, errors);
                return errors.Any ? null : _accounts.End()[^1];
            case "submit":
                _transactions.Read(ref json, errors);
                return null;
            case "post":
                return ObjectInput.ReadPost(ref json, errors, dates, reservation: null);
            case "void":
                return ObjectInput.ReadVoid(ref json, errors);
            default:
                return ObjectInput.ReadReverse(ref json, errors, dates, reverses: null, key: null);
        }
    }
}
