using Synod.Engine.Consortium;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <content>Consortium ledgers.</content>
public sealed partial class LocalLedgers
{
    // Joins run one at a time, so that a refused join cannot overwrite the member list of another join.
    private readonly SemaphoreSlim _joining = new(1);

    private IEnumerable<string> Lies =>
        from shard in Shards
        from member in shard.Consortium?.Members ?? []
        where member.Evidence is not null
        select $"The member {member.Member.Name} of the ledger '{shard.Key.Ledger}' lies: {member.Evidence!.Lie}.";

    internal override async ValueTask<LedgerCreation> JoinConsortiumAsync(Membership membership, CancellationToken cancellationToken)
    {
        var list = membership.List;
        var create = new CreateLedger(MemberBlocks.LedgerOf(list), 1) { Members = membership.ReadHistory()[0].Members!.Hash };
        var memberships = _ports.Memberships ?? throw NoMember;
        if (list.Founded > _ports.Time.GetUtcNow())
        {
            // With a founding time in the future, all later blocks would have a time in the future too.
            throw new RefusedException(new Refusal(
                RefusalCode.EffectiveInFuture, $"The member list's time, {Timestamp.From(list.Founded)}, is in the future."));
        }

        await _joining.WaitAsync(CancellationToken.None);
        try
        {
            // Save the member list before creating the ledger, so that a start after a crash never finds the ledger without its list.
            var search = new SearchLedgers(new ListLedgers(1, Among: [create.Name]));
            var known = (await RunAsync(search, cancellationToken)).SingleOrDefault();
            if (known is null)
            {
                memberships.Save(create.Name, membership);
            }
            else if (known.Members is not null)
            {
                await OpenAsync(known);
                var role = MemberRole.Of(FindConsortium(known.Name)!);
                if (await role.TryJoinAsync(membership))
                {
                    create = create with { Members = known.Members };
                }
            }

            return await RunAsync(new CreateAndOpenLedger(create), CancellationToken.None);
        }
        finally
        {
            _joining.Release();
        }
    }

    private Shard? FindConsortium(LedgerName name) =>
        _ledgers.TryGetValue(name, out var ledger) && ledger.Router.Info.Members is not null ? ledger.Shards[0] : null;
}
