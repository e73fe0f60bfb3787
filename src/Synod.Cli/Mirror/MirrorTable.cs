namespace Synod.Cli;

/// <summary>The type of a mirror's column. Each database has its own names for these types.</summary>
internal enum ColumnType
{
    /// <summary>A <see cref="string"/>.</summary>
    Text,

    /// <summary>A <see cref="long"/>.</summary>
    Number,

    /// <summary>An <see cref="Synod.Ledger.Amount"/>.</summary>
    Amount,

    /// <summary>A <see cref="Synod.Ledger.Timestamp"/>.</summary>
    Time,

    /// <summary>The day of a <see cref="Synod.Ledger.Timestamp"/> in the ledger's time zone.</summary>
    Day,

    /// <summary>A <see cref="string"/> of JSON.</summary>
    Json,

    /// <summary>The name of the ledger whose rows are written.</summary>
    Ledger,
}

/// <summary>A column.</summary>
/// <param name="Comment">Its description, for readers of the schema.</param>
/// <param name="Of">Its value in a row.</param>
internal sealed record MirrorColumn<T>(string Name, ColumnType Type, string Comment, Func<T, object?> Of)
{
    /// <summary>The value that is stored for a row of a ledger. A day is a <see cref="DateOnly"/>.</summary>
    public object? ValueOf(T row, MirroredLedger ledger) => Type switch
    {
        ColumnType.Ledger => ledger.Name.Value,
        ColumnType.Day => Of(row) is Timestamp time ? ledger.Calendar.DayOf(time) : null,
        _ => Of(row),
    };
}

/// <summary>A view of a mirror.</summary>
/// <param name="Comment">A description of its rows. It also tells the view from one of the users' own, so it must not change.</param>
/// <param name="Reads">The name of the view that its query reads; null if it reads only tables.</param>
internal sealed record MirrorView(string Name, string Comment, string Query, string? Reads = null);

/// <summary>A table of a mirror, and how its rows are made.</summary>
/// <param name="Key">The columns that identify a row within its ledger.</param>
/// <param name="Comment">A description of its rows, for readers of the schema.</param>
/// <param name="Columns">Its columns, without that of the ledger.</param>
internal sealed record MirrorTable<T>(string Name, string Key, string Comment, params MirrorColumn<T>[] Columns)
{
    /// <summary>Its columns, and that of the ledger.</summary>
    public MirrorColumn<T>[] Columns { get; } = [.. Columns, new(MirrorSchema.Ledger, ColumnType.Ledger, "Its ledger.", _ => null)];

    /// <summary>The names of its columns, for a statement.</summary>
    public string ColumnNames => string.Join(", ", Columns.Select(column => column.Name));

    /// <summary>The definition that follows its name in a statement.</summary>
    public string Definition(MirrorScope scope, Func<ColumnType, string> typeName) => $"""
        ( -- {Comment}
        {string.Concat(Columns.Select(c => $"    {c.Name} {typeName(c.Type)}, -- {c.Comment}\n"))}    primary key ({scope.KeyOf(Key)})
        )
        """;
}
