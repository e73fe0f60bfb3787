using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Synod.EntityFrameworkCore;

/// <summary>
/// The JSON of a command in the table, without its metadata. Every later version must read it. It should also write the same text, by
/// which it recognizes a payment that is saved twice.
/// </summary>
/// <param name="Kind">Submit, reverse, capture, post or void, in lower case.</param>
/// <param name="Id">The transaction that it creates, posts or voids.</param>
internal sealed record StoredCommand(string Kind, TransactionId Id)
{
    // A version that skipped an unknown field would send another command than was saved.
    private static readonly JsonSerializerOptions Json = new()
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        IgnoreReadOnlyProperties = true,
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    /// <summary>The transaction that it replaces, reverses or captures.</summary>
    public TransactionId? Target { get; init; }

    public IReadOnlyList<Transfer>? Transfers { get; init; }

    /// <summary>The amounts to refund, capture or post, or those that must remain of a replaced transaction.</summary>
    public IReadOnlyList<Amount>? Amounts { get; init; }

    public Amount? Total { get; init; }

    public PendingTerms? Pending { get; init; }

    public string? Reference { get; init; }

    public Timestamp? EffectiveAt { get; init; }

    public IReadOnlyList<Formula>? Formulas { get; init; }

    public IReadOnlyList<Bound>? Bounds { get; init; }

    public IReadOnlyList<TransferExpiry>? Expiries { get; init; }

    public bool PastOverdraft { get; init; }

    public bool PastFreeze { get; init; }

    public bool PastLimits { get; init; }

    public bool SettlesDebt { get; init; }

    public static StoredCommand Of(Command command) => command switch
    {
        SubmitTransaction submit => new("submit", submit.Id)
        {
            Target = submit.Replaces,
            Transfers = submit.Transfers,
            Amounts = submit.IfRemaining,
            Total = submit.Total,
            Pending = submit.Pending,
            Reference = TextOf(submit.Reference),
            EffectiveAt = submit.EffectiveAt,
            Formulas = submit.Total is null ? submit.Formulas : null,
            Bounds = submit.Bounds,
            Expiries = submit.Expiries,
            PastOverdraft = submit.PastOverdraft,
            PastFreeze = submit.PastFreeze,
            PastLimits = submit.PastLimits,
            SettlesDebt = submit.SettlesDebt,
        },
        ReverseTransaction reverse => new("reverse", reverse.Id)
        {
            Target = reverse.Reverses,
            Amounts = reverse.Amounts,
            Pending = reverse.Pending,
            Reference = TextOf(reverse.Reference),
            EffectiveAt = reverse.EffectiveAt,
            PastOverdraft = reverse.PastOverdraft,
            PastFreeze = reverse.PastFreeze,
            PastLimits = reverse.PastLimits,
        },
        CapturePending capture => new("capture", capture.Id)
        {
            Target = capture.Reservation,
            Amounts = capture.Amounts,
            Total = capture.Total,
            EffectiveAt = capture.EffectiveAt,
        },
        PostPending post => new("post", post.Id) { Amounts = post.Amounts, Total = post.Total, EffectiveAt = post.EffectiveAt },
        VoidPending release => new("void", release.Id),
        _ => throw new ArgumentOutOfRangeException(nameof(command)),
    };

    /// <summary>A command's metadata as JSON; null if it has none.</summary>
    public static string? MetadataJsonOf(Command command)
    {
        var metadata = (command as SubmitTransaction)?.Metadata ?? (command as ReverseTransaction)?.Metadata;
        return metadata is { IsEmpty: false } ? JsonSerializer.Serialize(metadata, Json) : null;
    }

    public static Command Read(string json, string? metadataJson)
    {
        var metadata = metadataJson is null ? Metadata.None : JsonSerializer.Deserialize<Metadata>(metadataJson, Json);
        var stored = JsonSerializer.Deserialize<StoredCommand>(json, Json) ?? throw Lacks("command");
        return stored.ToCommand(metadata ?? throw Lacks("metadata"));
    }

    public string ToJson() => JsonSerializer.Serialize(this, Json);

    private static string? TextOf(Reference reference) => reference.Value.Length == 0 ? null : reference.Value;

    private static Reference ReferenceOf(string? text) => Ledger.Reference.Parse(text ?? "");

    private static JsonException Lacks(string part) => new($"A row of the table of payments is damaged: it lacks its {part}.");

    private Command ToCommand(Metadata metadata) => Kind switch
    {
        "submit" => new SubmitTransaction(Id, Transfers ?? throw Lacks("transfers"), Pending, metadata, ReferenceOf(Reference))
        {
            Replaces = Target,
            IfRemaining = Amounts,
            Total = Total,
            EffectiveAt = EffectiveAt,
            Formulas = Formulas is null ? null : new ValueList<Formula>(Formulas),
            Bounds = Bounds,
            Expiries = Expiries,
            PastOverdraft = PastOverdraft,
            PastFreeze = PastFreeze,
            PastLimits = PastLimits,
            SettlesDebt = SettlesDebt,
        },
        "reverse" => new ReverseTransaction(Id, Target ?? throw Lacks("target"), metadata, ReferenceOf(Reference))
        {
            Amounts = Amounts,
            Pending = Pending,
            EffectiveAt = EffectiveAt,
            PastOverdraft = PastOverdraft,
            PastFreeze = PastFreeze,
            PastLimits = PastLimits,
        },
        "capture" => new CapturePending(Id, Target ?? throw Lacks("target"), Amounts) { Total = Total, EffectiveAt = EffectiveAt },
        "post" => new PostPending(Id, Amounts) { Total = Total, EffectiveAt = EffectiveAt },
        "void" => new VoidPending(Id),
        _ => throw new JsonException($"A newer version of Synod.EntityFrameworkCore has saved a command of the kind '{Kind}'."),
    };
}
