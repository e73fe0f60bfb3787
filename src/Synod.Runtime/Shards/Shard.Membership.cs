using Synod.Proofs;

namespace Synod.Runtime;

/// <content>The lists that the operator gives to the running shard of a consortium ledger (docs/operate/members.md).</content>
public sealed partial class Shard
{
    /// <summary>Joins under a list of this ledger; false if nothing shows that it is one.</summary>
    /// <exception cref="RefusedException">This process cannot be that member.</exception>
    internal ValueTask<bool> TryJoinAsync(Membership joining) => BetweenTurnsAsync<bool>(() =>
    {
        var (signers, list, given) = (Read(state => state.Signers), joining.List, _member?.Given);
        if (signers.HasNamed(list.Key) && signers.Members!.Hash != list.Hash)
        {
            throw ListChange.Conflict($"The members have changed since this list. The ledger has the list {signers.Members.Hash}.");
        }

        if (joining.Trust is null && list.Hash != _identity.Members && (signers.HasNamed(list.Key) || given?.Under(list) is not null))
        {
            joining = joining with { Trust = given?.Membership.Trust ?? signers.ToTrustedKeys() };
        }

        if (!IsOfThisLedger(joining))
        {
            return new(false);
        }

        if (_member is { } member)
        {
            member.Join(joining);
            return new(true);
        }

        _ports.Memberships!.Save(Key.Ledger, joining);
        _member = OpenMember();

        // Wakes the loop, which waits for reads.
        _ = _mailbox.AddConfirmation(default);
        return new(true);
    });

    /// <inheritdoc cref="ChangeMembers"/>
    /// <exception cref="RefusedException">This process cannot make that change.</exception>
    internal ValueTask<ConsortiumView?> ChangeMembersAsync(MemberList? next, bool isAfterStop) => BetweenTurnsAsync(async () =>
    {
        var member = _member ?? throw ListChange.Conflict(OnlyReads.Message);
        if (next is null)
        {
            member.Cancel();
        }
        else
        {
            await member.BeginAsync(next, isAfterStop, _ports.Format);
        }

        return Consortium;
    });

    private bool IsOfThisLedger(Membership membership) => membership.ReadHistory()[0].Members!.Hash == _identity.Members;

    private ListChange? OpenMember() => IsOfConsortium && _ports.Memberships?.Read(Key.Ledger) is { } saved && IsOfThisLedger(saved)
        ? new ListChange(new GivenLists(Key.Ledger, _ports.Memberships, saved, _ports.Time, _log), _chain)
        : null;

    private async ValueTask<T> BetweenTurnsAsync<T>(Func<ValueTask<T>> request)
    {
        await _turn.WaitAsync(CancellationToken.None);
        try
        {
            ThrowIfUnavailable();
            return _member is { IsLoaded: false }
                ? throw new UnavailableException(UnavailableReason.Starting, "The member is reading its journal.")
                : await request();
        }
        finally
        {
            _turn.Release();
            _member?.Given.Signal.Wake();
        }
    }
}
