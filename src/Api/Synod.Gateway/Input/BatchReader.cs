using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads one batch of mixed items from JSON (docs/reference/api/batches.md).</summary>
internal sealed class BatchReader(LedgerDates dates, GatewayOptions options)
{
    private const string Rule = "The items must be an array with at least one item";

    private static readonly FieldTable<Item> ItemFields = new FieldTable<Item>("An item of a batch. It has exactly one of these fields.")
        .Add(new("open", AccountInput.Opening), Kind((batch, ref json, errors) => batch.ReadAccount(ref json, errors)))
        .Add(new("submit", TransactionReader.Body), Kind((batch, ref json, errors) => batch.ReadTransaction(ref json, errors)))
        .Add(new("post", ObjectInput.PostItem),
            Kind((batch, ref json, errors) => ObjectInput.ReadPost(ref json, errors, batch._dates, reservation: null)))
        .Add(new("void", ObjectInput.VoidItem),
            Kind((_, ref json, errors) => ObjectInput.ReadVoid(ref json, errors, reservation: null)))
        .Add(new("reverse", ObjectInput.ReverseItem),
            Kind((batch, ref json, errors) => ObjectInput.ReadReverse(ref json, errors, batch._dates, reverses: null, key: null)));

    private static readonly FieldType Items =
        new(JsonKind.Array, Rule) { Items = ItemFields, Range = (1, Client.SynodClient.MaxBatch) };

    public static readonly FieldTable<Draft> Body =
        new FieldTable<Draft>("Several requests in one. By default they are independent.") { NeverNull = ["atomic", "preview"] }
            .Add(new("items", Items, "The writes; at most 1,000 with atomic or preview.", IsRequired: true),
                (batch, ref json, ref fields, field, _) => batch with { Items = batch.Reader.ReadItems(ref json, ref fields, field) })
            .Optional("atomic", FieldTypes.Flag, (batch, flag) => batch with { IsAtomic = flag },
                "True to apply all items, in order, or none. They must be on one shard.")
            .Optional("preview", FieldTypes.Flag, (batch, flag) => batch with { IsPreview = flag },
                "True to get the outcome without changing anything. Several items must be on one shard.");

    private readonly LedgerDates _dates = dates;
    private readonly AccountReader _accounts = new();
    private readonly TransactionReader _transactions = new(key: null, dates);

    // Returns null for a transaction, which is the next row of the columns.
    private delegate Command? CommandReader(BatchReader batch, ref Utf8JsonReader json, InputErrors errors);

    /// <summary>Reads the body. A batch of only transactions stays in columns.</summary>
    /// <exception cref="ProblemException">It has too many items.</exception>
    public (IReadOnlyList<Command> Items, bool IsAtomic, bool IsPreview) Read(ref Utf8JsonReader json, InputErrors errors)
    {
        var draft = new Draft(this, []);
        if (!Body.TryRead(ref json, errors, ref draft, out var fields) || errors.Any)
        {
            return default;
        }

        var (_, items, isAtomic, isPreview) = draft;
        Submission.CheckCount(items.Count, options, areTogether: isAtomic || isPreview);
        fields.RefuseNull("atomic", "apply each item independently");
        fields.RefuseNull("preview", "apply the items");
        return (CommandsOf(items, errors.TakeAmbiguity()), isAtomic, isPreview);
    }

    private static FieldSetter<Item> Kind(CommandReader read) => (item, ref json, ref fields, field, _) =>
    {
        using var place = fields.At(field);
        return item with { Command = read(item.Reader, ref json, fields.Errors), Kinds = item.Kinds + 1 };
    };

    /// <param name="ofBatch">An ambiguity that applies to every item; null for none.</param>
    private IReadOnlyList<Command> CommandsOf(List<Item> items, string? ofBatch)
    {
        var columns = _transactions.End();
        if (columns.Count == items.Count && ofBatch is null)
        {
            return columns;
        }

        var ofRows = (columns as IAmbiguousCommands)?.Ambiguities;
        var commands = new Command[items.Count];
        var ambiguities = new Dictionary<int, string>();
        var row = 0;
        foreach (var (i, item) in items.Index())
        {
            var own = item.Command is null ? ofRows?.GetValueOrDefault(row) : item.Ambiguity;
            if ((ofBatch ?? own) is { } ambiguity)
            {
                ambiguities.Add(i, ambiguity);
            }

            commands[i] = item.Command ?? columns[row++];
        }

        // A key for only some accounts may send a list of nothing but transactions, so that list keeps its type.
        if (columns.Count == items.Count)
        {
            return new AmbiguousCommands<SubmitTransaction>(columns, ambiguities);
        }

        return ambiguities.Count == 0 ? commands : new AmbiguousCommands<Command>(commands, ambiguities);
    }

    private List<Item> ReadItems(ref Utf8JsonReader json, ref JsonFields fields, int field) =>
        fields.Items(ref json, field, options.MaxItems, Rule, ReadItem);

    private Item ReadItem(ref Utf8JsonReader json, InputErrors errors)
    {
        var item = new Item(this);
        if (ItemFields.TryRead(ref json, errors, ref item, out _) && item.Kinds != 1)
        {
            errors.Add("An item must have exactly one of the fields open, submit, post, void and reverse.");
        }

        return item with { Ambiguity = errors.TakeAmbiguity() };
    }

    private OpenAccount? ReadAccount(ref Utf8JsonReader json, InputErrors errors)
    {
        _accounts.Read(ref json, errors);
        return errors.Any ? null : _accounts.End()[^1];
    }

    private Command? ReadTransaction(ref Utf8JsonReader json, InputErrors errors)
    {
        _transactions.Read(ref json, errors);
        return null;
    }

    public readonly record struct Draft(BatchReader Reader, List<Item> Items, bool IsAtomic = false, bool IsPreview = false);

    public readonly record struct Item(BatchReader Reader, Command? Command = null, int Kinds = 0, string? Ambiguity = null);
}
