using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace Synod.Ledger;

/// <summary>
/// The changes of a block to accounts, over those of the state. An entry is staged first and committed second; a staged change that is not
/// committed leaves no trace.
/// </summary>
/// <remarks>
/// A name is resolved to a place, and everything else is found by place. An account has the same place in the state, in the previous block
/// and here, whether or not the previous block is committed.
/// </remarks>
/// <param name="accounts">The accounts of the state.</param>
/// <param name="before">The changes of the block before, while it is not part of the state; null once it is.</param>
internal sealed partial class AccountOverlay(AccountBook accounts, AccountOverlay? before)
{
    private AccountOverlay? _before = before;
    private readonly OpenedAccounts _opened = new(before?._opened.NextNumber ?? accounts.Count);

    // The accounts that any entry used, committed or not, and their rows by place.
    private readonly ChunkedList<AccountDraft> _drafts = new();
    private readonly RowHashes _rows = new();
    private readonly List<int> _touched = [];
    private readonly Dictionary<int, ChangedAccount> _changed = [];
    private readonly BlockArena<AccountTotals> _totals = new(smallest: 2, largest: 1_024);

    // The objects are reused from entry to entry. Only the first _stagedCount belong to the current entry.
    private readonly List<StagedAccount> _staged = [];
    private int _stagedCount;
    private int _entry;

    // Accounts that count as open while a transaction is tried, each with the number of the newest entry that staged it.
    private Dictionary<AccountId, (Account Account, int Entry, StagedAccount? Staged)>? _supposed;
    private bool _supposesLimits;

    // The rows that a trial has changed, as they were before it.
    private (int Row, AccountDraft Draft)[] _beforeTrial = [];

    /// <summary>True if the committed entries changed more than the totals of accounts.</summary>
    public bool HasChanges => _changed.Count > 0;

    /// <summary>How many accounts there are, with those that the block opened.</summary>
    public int Count => _opened.NextNumber;

    /// <summary>How many accounts the committed entries touched.</summary>
    public int TouchedCount => _touched.Count;

    /// <summary>An account that the committed entries touched, in its state after them.</summary>
    /// <param name="number">Counted from 0 in the order of first touch.</param>
    public ref readonly AccountDraft Touched(int number) => ref _drafts[_touched[number]];

    /// <summary>The accounts that the current entry touches, in the order of first touch.</summary>
    public ReadOnlySpan<StagedAccount> Staged => CollectionsMarshal.AsSpan(_staged)[.._stagedCount];

    /// <summary>True if one of the <see cref="Staged"/> accounts has debit limits, or may get them when it is opened.</summary>
    public bool StagesLimits { get; private set; }

    /// <summary>Makes room for entries of about this many transactions.</summary>
    public void EnsureCapacity(int transactions) => _rows.EnsureCapacity(transactions);

    public bool TryGet(AccountId id, [NotNullWhen(true)] out Account? account)
    {
        var place = FindNumber(id);
        account = place < 0 ? _supposed?.GetValueOrDefault(id).Account : AccountAt(place);
        return account is not null;
    }

    /// <summary>The account at a place, in its state after the block's committed entries.</summary>
    public Account AccountAt(int place)
    {
        var openedAt = place < accounts.Count ? accounts.OpenedAt(place) : Opening(place).OpenedAt;
        var row = FindRow(place);
        var terms = row < 0 ? TermsAt(place) : _drafts[row].Terms;
        var totals = row < 0 ? TotalsBefore(place) : _drafts[row].Totals;
        return new Account(IdAt(place), terms.Asset, terms.NormalSide, terms.Overdraft, openedAt, totals.Unpack())
        {
            Status = terms.Status,
            Change = ChangeAt(place)?.Change,
        };
    }

    /// <summary>The name of the account at a place.</summary>
    public AccountId IdAt(int place) => place < accounts.Count ? accounts.IdAt(place) : Opening(place).Id;

    /// <summary>The account as it was opened, without its totals.</summary>
    public Account OpeningOf(Account account)
    {
        var place = FindNumber(account.Id);
        var terms = place < accounts.Count ? accounts.OpeningTermsAt(place) : Opening(place).Terms;
        return new Account(account.Id, terms.Asset, terms.NormalSide, terms.Overdraft, account.OpenedAt, default);
    }

    /// <summary>An account's number in the order of opening; -1 if there is no such account.</summary>
    public int FindNumber(AccountId id) => FindNumber(id.AsSpan(), IdHash.Of(id.AsSpan()));

    /// <summary>Finds an account's place, for a caller that has the hash of its name.</summary>
    /// <param name="name">The bytes of its id.</param>
    /// <param name="hash">Their <see cref="IdHash"/>.</param>
    public int FindNumber(ReadOnlySpan<byte> name, int hash)
    {
        var place = accounts.Find(name, hash);
        if (place < 0)
        {
            place = _opened.Find(name, hash);
        }

        return place < 0 && _before is { } earlier ? earlier._opened.Find(name, hash) : place;
    }

    /// <summary>Finds an account's place, faster if the guess is right.</summary>
    /// <param name="name">The bytes of its id.</param>
    /// <param name="hash">Their <see cref="IdHash"/>.</param>
    /// <param name="guess">The result of <see cref="GuessNumber"/>.</param>
    public int FindNumber(ReadOnlySpan<byte> name, int hash, int guess) => accounts.IsNamed(guess, name) ? guess : FindNumber(name, hash);

    /// <summary>The block's row for the account at a place, added if it is missing; -1 for no place.</summary>
    public int RowOf(int place)
    {
        if (place < 0)
        {
            return -1;
        }

        var row = FindRow(place);
        return row >= 0 ? row : Add(place, TotalsBefore(place));
    }

    /// <summary>The block's row for the account at a place; -1 if it has none.</summary>
    public int FindRow(int place) => _rows.First(HashOf(place), out _);

    /// <summary>Begins an entry.</summary>
    public void Begin()
    {
        _entry++;
        StagesLimits = false;
        _stagedCount = 0;
    }

    /// <summary>Makes an account part of the current entry.</summary>
    /// <param name="place">Its number in the order of opening.</param>
    /// <param name="held">The account's held amounts.</param>
    public StagedAccount Stage(int place, in Held held)
    {
        var row = RowOf(place);
        ref var draft = ref _drafts[row];
        if (draft.Staging.Entry == _entry)
        {
            return _staged[draft.Staging.Place];
        }

        draft.Staging = (_entry, _stagedCount);
        StagesLimits |= draft.Terms.HasDebitLimits;
        var staged = NextStaged();
        staged.Begin(row, place, draft.Terms, draft.Totals.Unpack(), held);
        return staged;
    }

    /// <summary>Lets missing accounts count as open until the next call. They leave no trace.</summary>
    /// <param name="missing">The accounts.</param>
    /// <param name="mayHaveLimits">True if the chart may give them debit limits.</param>
    public void Suppose(Account[] missing, bool mayHaveLimits = false)
    {
        _supposesLimits = mayHaveLimits;
        _supposed = missing is [] ? null : missing.ToDictionary(account => account.Id, account => (account, -1, (StagedAccount?)null));
    }

    /// <summary>Makes a supposed account part of the current entry; null if it is not supposed.</summary>
    public StagedAccount? StageSupposed(AccountId id)
    {
        if (_supposed is null || !_supposed.TryGetValue(id, out var supposed))
        {
            return null;
        }

        if (supposed.Entry != _entry)
        {
            StagesLimits |= _supposesLimits;
            supposed = (supposed.Account, _entry, NextStaged());
            _supposed[id] = supposed;
            supposed.Staged.Begin(supposed.Account);
        }

        return supposed.Staged;
    }

    /// <summary>Commits the current entry, and returns the new totals of the accounts that it touched.</summary>
    public ArraySegment<AccountTotals> Commit()
    {
        var after = _totals.Take(_stagedCount);
        for (var i = 0; i < after.Count; i++)
        {
            after[i] = Commit(ref _drafts[_staged[i].Row], _staged[i].Row, new PackedTotals(_staged[i].Staged));
        }

        return after;
    }

    /// <summary>Lets the totals of the current entry count as committed until <see cref="EndTrial"/>.</summary>
    public void BeginTrial()
    {
        _beforeTrial = new (int, AccountDraft)[_stagedCount];
        for (var i = 0; i < _stagedCount; i++)
        {
            ref var draft = ref _drafts[_staged[i].Row];
            _beforeTrial[i] = (_staged[i].Row, draft);
            _ = draft.Commit(new PackedTotals(_staged[i].Staged));
        }
    }

    public void EndTrial()
    {
        foreach (var (row, draft) in _beforeTrial)
        {
            _drafts[row] = draft;
        }

        _beforeTrial = [];
    }

    /// <summary>Commits a new account.</summary>
    public ArraySegment<AccountTotals> Open(AccountId id, AccountTerms terms, ulong openedAt)
    {
        var place = _opened.NextNumber;
        _opened.Add(id, terms, openedAt);
        var row = Add(place, default);
        return new[] { Commit(ref _drafts[row], row, default) };
    }

    /// <summary>Commits a change to an existing account.</summary>
    public void Change(AccountId id, ChangedAccount account)
    {
        var row = RowOf(FindNumber(id));
        ref var draft = ref _drafts[row];
        draft.Terms = account.Terms;
        _changed[draft.Place] = account;
        Commit(ref draft, row, draft.Totals);
    }

    /// <summary>Applies the block's changes to the accounts.</summary>
    public void MergeInto(AccountBook target)
    {
        // Opening an account is its first touch, so new accounts come in the order in which they were opened.
        foreach (var row in _touched)
        {
            ref readonly var draft = ref _drafts[row];
            if (draft.Place < target.Count)
            {
                target.Set(draft.Place, draft.Totals);
            }
            else
            {
                var (id, terms, openedAt) = _opened[draft.Place];
                target.Add(id, terms, openedAt, draft.Totals.Unpack());
            }
        }

        foreach (var (place, account) in _changed)
        {
            target.Change(place, account);
        }
    }

    /// <summary>Call this when the block before has become part of the state.</summary>
    public void Rebase() => _before = null;

    private StagedAccount NextStaged()
    {
        if (_stagedCount == _staged.Count)
        {
            _staged.Add(new StagedAccount(this));
        }

        return _staged[_stagedCount++];
    }

    private AccountTotals Commit(ref AccountDraft draft, int row, in PackedTotals totals)
    {
        if (draft.Commit(totals))
        {
            _touched.Add(row);
        }

        return new AccountTotals(draft.Id, draft.Place, totals);
    }

    private int Add(int place, in PackedTotals totals)
    {
        var row = _drafts.Count;
        _drafts.Add() = new AccountDraft(IdAt(place), place, TermsAt(place), totals);
        _rows.Add(HashOf(place), row);
        return row;
    }

    private PackedTotals TotalsBefore(int place)
    {
        var earlierRow = _before?.FindRow(place) ?? -1;
        return earlierRow >= 0 ? _before!._drafts[earlierRow].Totals : accounts.PackedAt(place);
    }

    private ChangedAccount? ChangeAt(int place)
    {
        if (_changed.TryGetValue(place, out var changed))
        {
            return changed;
        }

        return place < accounts.Count ? accounts.ChangeAt(place) : null;
    }

    private AccountTerms TermsAt(int place) => place < accounts.Count ? accounts.TermsAt(place) : Opening(place).Terms;

    // For an account that the state does not have yet.
    private (AccountId Id, AccountTerms Terms, ulong OpenedAt) Opening(int place) =>
        _opened.Has(place) ? _opened[place] : _before!._opened[place];

    // The hash is a bijection, so a matching hash identifies the account. Places that share a slot are a multiple of the table's length
    // apart, so even chosen accounts cause few collisions.
    private static int HashOf(int place) => place * -1_640_531_527;
}

/// <summary>An account that a block uses, in its state so far.</summary>
/// <param name="id">Its name.</param>
/// <param name="place">Its number in the order of opening.</param>
/// <param name="terms">Its terms before the block.</param>
/// <param name="totals">Its totals before the block.</param>
internal struct AccountDraft(AccountId id, int place, AccountTerms terms, in PackedTotals totals)
{
    /// <summary>Its name.</summary>
    public readonly AccountId Id { get; } = id;

    /// <summary>Its number in the order of opening.</summary>
    public readonly int Place { get; } = place;

    /// <summary>Its terms after the block's committed entries.</summary>
    public AccountTerms Terms { get; set; } = terms;

    /// <summary>True once a committed entry of the block has touched it.</summary>
    public bool IsTouched { get; private set; }

    /// <summary>The overlay's number of the newest entry that staged it, and its index among that entry's accounts.</summary>
    public (int Entry, int Place) Staging { get; set; }

    /// <summary>Its totals after the block's committed entries, and after the transfers so far of a posting on the fast path.</summary>
    public PackedTotals Totals { get; set; } = totals;

    /// <summary>Commits an entry's totals; true if the entry is the first of the block to touch the account.</summary>
    public bool Commit(in PackedTotals totals)
    {
        Totals = totals;
        var isFirst = !IsTouched;
        IsTouched = true;
        return isFirst;
    }
}

/// <summary>The accounts that a block opens. Their places come after those of all accounts before the block.</summary>
/// <param name="firstNumber">The place of the first.</param>
internal sealed class OpenedAccounts(int firstNumber)
{
    private readonly List<(AccountId Id, AccountTerms Terms, ulong OpenedAt)> _accounts = [];
    private readonly RowHashes _hashes = new();

    /// <summary>The place of the next account that is opened.</summary>
    public int NextNumber => firstNumber + _accounts.Count;

    /// <summary>The opening data of the account at a place.</summary>
    public (AccountId Id, AccountTerms Terms, ulong OpenedAt) this[int place] => _accounts[place - firstNumber];

    /// <summary>True if the block opened the account at a place.</summary>
    public bool Has(int place) => place >= firstNumber && place < NextNumber;

    /// <summary>The place of an account; -1 if the block opened none of this name.</summary>
    /// <param name="name">The bytes of its id.</param>
    /// <param name="hash">Their <see cref="IdHash"/>.</param>
    public int Find(ReadOnlySpan<byte> name, int hash)
    {
        if (_accounts.Count == 0)
        {
            return -1;
        }

        var row = _hashes.First(hash, out var at);
        while (row >= 0 && !_accounts[row].Id.AsSpan().SequenceEqual(name))
        {
            row = _hashes.Next(hash, ref at);
        }

        return row < 0 ? -1 : firstNumber + row;
    }

    /// <summary>Adds an account, at <see cref="NextNumber"/>.</summary>
    public void Add(AccountId id, AccountTerms terms, ulong openedAt)
    {
        _hashes.Add(IdHash.Of(id.AsSpan()), _accounts.Count);
        _accounts.Add((id, terms, openedAt));
    }
}
