using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Synod.Import;

/// <summary>A request of the API.</summary>
internal sealed record PlannedWrite(string Method, string Path, PlannedFields Body)
{
    public static PlannedWrite Of(LedgerName ledger, Command command)
    {
        string PathOf(TransactionId id) => $"/v1/ledgers/{ledger}/transactions/{Uri.EscapeDataString(id.Value)}";
        return command switch
        {
            OpenAccount open => new("POST", $"/v1/ledgers/{ledger}/accounts", new(
                open.Id.Value, open.Asset.Value, open.NormalSide == NormalSide.Debit ? "debit" : "credit", open.Overdraft.ToString())),
            ChangeAccount change => new("PATCH", $"/v1/ledgers/{ledger}/accounts/{Uri.EscapeDataString(change.Id.Value)}", new(
                Metadata: PairsOf(change.Metadata!, []), Revision: change.Revision)),
            SubmitTransaction submit => new("POST", $"/v1/ledgers/{ledger}/transactions", new(
                submit.Id.Value, Transfers: [.. submit.Transfers.Select(PlannedTransfer.Of)],
                Reference: submit.Reference == default ? null : submit.Reference.Value, EffectiveAt: submit.EffectiveAt?.ToString(),
                Metadata: PairsOf(submit.Metadata, []))),
            ReverseTransaction undo => new("POST", PathOf(undo.Reverses) + "/reverse", new(
                undo.Id.Value, EffectiveAt: undo.EffectiveAt?.ToString())),
            ChangeMetadata mark => new("PATCH", PathOf(mark.Id), new(Metadata: PairsOf(mark.Set, mark.Remove), Revision: mark.Revision)),
            _ => throw new UnreachableException(),
        };
    }

    public string ToJson() => JsonSerializer.Serialize(this, PlannedWriteJson.Default.PlannedWrite);

    private static Dictionary<string, string?> PairsOf(Metadata set, IEnumerable<string> removed) =>
        set.Pairs.Select(pair => (pair.Key, (string?)pair.Value)).Concat(removed.Select(key => (key, default(string)))).ToDictionary();
}

/// <summary>The body of such a request, with the fields that its route takes.</summary>
internal sealed record PlannedFields(
    string? Id = null, string? Asset = null, string? NormalSide = null, string? Overdraft = null,
    IReadOnlyList<PlannedTransfer>? Transfers = null, string? Reference = null, string? EffectiveAt = null,
    Dictionary<string, string?>? Metadata = null, int? Revision = null);

[JsonSerializable(typeof(PlannedWrite))]
internal sealed partial class PlannedWriteJson : JsonSerializerContext;
