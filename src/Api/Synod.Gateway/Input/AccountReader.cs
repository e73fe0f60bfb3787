using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads <see cref="OpenAccount"/> from JSON (docs/reference/api/accounts.md).</summary>
internal sealed class AccountReader : ItemReader<OpenAccount>
{
    private readonly List<OpenAccount> _accounts = [];

    public override BodyTypes BodyTypes => BodyTypes.JsonOrLines;

    public override int Count => _accounts.Count;

    public override string? Read(ref Utf8JsonReader json, InputErrors errors)
    {
        var account = AccountInput.ReadOpening(ref json, errors);
        if (!errors.Any)
        {
            _accounts.Add(account);
        }

        return account.Id == default ? null : account.Id.Value;
    }

    public override void Undo(int count) => _accounts.RemoveRange(count, Count - count);

    public override IReadOnlyList<OpenAccount> End() => _accounts;
}
