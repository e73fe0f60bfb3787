using System.Globalization;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>
/// A few accounts, on one shard or on several, that are used with each other only: so the history of each group can be judged
/// on its own.
/// </summary>
internal sealed class AccountGroup
{
    private readonly ShardLayout _layout;

    public AccountGroup(int number, ShardLayout layout, SimRandom random, bool hasExpiries)
    {
        _layout = layout;
        var shards = layout.Shards;
        HasExpiries = hasExpiries;
        var first = random.Below(shards);
        IsSpread = random.Chance(0.8) && shards > 1;

        // With a second part, an account is mostly on another shard than it would be by its whole id.
        var rest = layout.Together is null ? "" : ":a";
        Prefix = string.Create(CultureInfo.InvariantCulture, $"g{number}.");
        var names = Enumerable.Range(0, 1000)
            .Select(i => AccountId.Parse(string.Create(CultureInfo.InvariantCulture, $"{Prefix}{i}{rest}"))).ToArray();
        Accounts =
        [
            .. Enumerable.Range(0, IsSpread ? 4 : 3).Select(account =>
            {
                var shard = IsSpread ? (first + account) % shards : first;
                return names.Where(id => layout.ShardOf(id) == shard).ElementAt(account);
            }),
        ];
        Overdrafts = [Overdraft.Unlimited, Overdraft.None, new Overdraft(new Amount((ulong)random.Below(50))), Overdraft.None];
    }

    /// <summary>True if its accounts are on several shards. At least two of them are on the same one then.</summary>
    public bool IsSpread { get; }

    /// <summary>True if reservations of it may expire. Time is not in the model of histories, so its history is not judged.</summary>
    public bool HasExpiries { get; }

    /// <summary>The prefix of its accounts' ids, which no other account has.</summary>
    public string Prefix { get; }

    public IReadOnlyList<AccountId> Accounts { get; }

    public IReadOnlyList<Overdraft> Overdrafts { get; }

    /// <summary>
    /// The transactions that clients have sent, newest last. Clients pick from them to post, void, reverse, read and repeat.
    /// </summary>
    public List<SubmitTransaction> Sent { get; } = [];

    /// <summary>How often its last account was changed, as far as clients have heard.</summary>
    public int Revision { get; private set; }

    /// <summary>True if two of its accounts are on one shard.</summary>
    public bool AreTogether(AccountId one, AccountId other) => _layout.ShardOf(one) == _layout.ShardOf(other);

    /// <summary>Takes note that the account is past the revision that a change has named.</summary>
    public void Heard(Command command) => Revision = Math.Max(Revision, ((command as ChangeAccount)?.Revision + 1) ?? 0);

    public OpenAccount Opening(int account) =>
        new(Accounts[account], Asset.Parse("USD/2"), NormalSide.Credit, Overdrafts[account], Metadata.None);
}
