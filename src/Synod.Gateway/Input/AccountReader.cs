using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads <see cref="OpenAccount"/> from JSON (docs/reference/api/accounts.md).</summary>
internal sealed class AccountReader : ItemReader<OpenAccount>
{
    private const int Id = 0;
    private const int Asset = 1;
    private const int Side = 2;
    private const int Limit = 3;
    private const int MetadataField = 4;
    private static readonly FieldNames Names = new("id", "asset", "normalSide", "overdraft", "metadata");
    private readonly List<OpenAccount> _accounts = [];

    public override BodyTypes BodyTypes => BodyTypes.JsonOrLines;

    public override int Count => _accounts.Count;

    public override string? Read(ref Utf8JsonReader json, InputErrors errors)
    {
        var fields = new JsonFields(Names, errors);
        if (!fields.Enter(ref json))
        {
            return null;
        }

        var account = new OpenAccount(default, default, NormalSide.Credit, Overdraft.None, Metadata.None);
        while (fields.TryNext(ref json, out var field))
        {
            account = field switch
            {
                Id => account with { Id = fields.Read<AccountId>(ref json, field, AccountId.TryParse, FieldRules.AccountId) },
                Asset => account with { Asset = fields.Read<Asset>(ref json, field, Ledger.Asset.TryParse, FieldRules.Asset) },
                Side => account with
                {
                    NormalSide = fields.Read<NormalSide>(ref json, field, FieldRules.TryParseSide, FieldRules.NormalSide),
                },
                Limit => account with { Overdraft = fields.Read<Overdraft>(ref json, field, Overdraft.TryParse, FieldRules.Overdraft) },
                _ => account with { Metadata = fields.Metadata(ref json, MetadataField) },
            };
        }

        fields.Require(Id, FieldRules.AccountId);
        fields.Require(Asset, FieldRules.Asset);
        if (!errors.Any)
        {
            _accounts.Add(account);
        }

        return account.Id == default ? null : account.Id.Value;
    }

    public override void Undo(int count) => _accounts.RemoveRange(count, Count - count);

    public override IReadOnlyList<OpenAccount> End() => _accounts;
}
