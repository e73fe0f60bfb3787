using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace Synod.Gateway;

/// <summary>
/// Reads transactions into columns, from JSON (docs/reference/api/transactions.md) or from bytes.
/// It gains over a <see cref="FieldTable{T}"/> on JSON batches.
/// </summary>
/// <param name="key">The id from the header <c>Idempotency-Key</c>; null for none.</param>
/// <param name="dates">Reads dates.</param>
internal sealed class TransactionReader(TransactionId? key, LedgerDates dates) : ItemReader<SubmitTransaction>
{
    /// <summary>Describes a transaction. For speed, this reader has no field table.</summary>
    public static readonly FieldType Body = FieldTypes.Model<TransactionRequestBody>();

    private const int Id = 0;
    private const int Transfers = 1;
    private const int Pending = 2;
    private const int MetadataField = 3;
    private const int Reference = 4;
    private const int Date = 5;
    private const int PastOverdraft = 6;
    private const int Total = 7;
    private const int Bounds = 8;
    private const int Replaces = 9;
    private const int PastFreeze = 10;
    private const int IfRemaining = 11;
    private const int PastLimits = 12;
    private const int SettlesDebt = 13;
    private const int Debit = 0;
    private const int Credit = 1;
    private const int Amount = 2;
    private const int ExpiresAt = 3;
    private static readonly FieldNames Names = new(
        "id", "transfers", "pending", "metadata", "reference", "effectiveAt", "pastOverdraft", "total", "bounds", "replaces", "pastFreeze",
        "ifRemaining", "pastLimits", "settlesDebt");

    private static readonly FieldNames TransferNames = new("debit", "credit", "amount", "expiresAt");
    private static readonly FieldNames FormulaNames = new("share", "of", "atMost");
    private static readonly FieldNames BoundNames = new("account", "atLeast", "atMost");
    private static readonly TransactionOptions NoOptions = new(null, Metadata.None);

    // The formulas of the current transaction.
    private readonly List<Formula> _formulas = [];

    // Its transfers without an amount, which are valid only with a total. That field may come later.
    private List<int>? _withoutAmount;

    // Its transfers that are grants; null for none.
    private List<TransferExpiry>? _expiries;
    private TransactionBatchBuilder _transactions = new(0);

    // The ambiguities by row; null for none.
    private Dictionary<int, string>? _ambiguities;

    public override BodyTypes BodyTypes => BodyTypes.JsonOrLinesOrBulk;

    public override int Count => _transactions.Count;

    public override void Expect(int count) => _transactions = new TransactionBatchBuilder(count);

    public override string? Read(ref Utf8JsonReader json, InputErrors errors)
    {
        Reset(errors);
        var row = Count;
        var id = ReadRow(ref json, errors);
        if (errors.TakeAmbiguity() is { } ambiguity && Count > row)
        {
            (_ambiguities ??= [])[row] = ambiguity;
        }

        return id;
    }

    public override void Undo(int count)
    {
        for (var row = count; row < Count; row++)
        {
            _ambiguities?.Remove(row);
        }

        _transactions.RemoveAfter(count);
    }

    public override IReadOnlyList<SubmitTransaction> ReadBulk(ReadOnlySpan<byte> bytes, GatewayOptions options)
    {
        var taken = default(int?);
        try
        {
            var reader = new BulkTransactionReader(bytes);
            Submission.CheckCount(reader.Count, options);
            for (taken = 0; reader.TryNext(); taken++)
            {
            }

            return reader.End();
        }
        catch (FormatException e)
        {
            var place = taken is null ? "$" : string.Create(CultureInfo.InvariantCulture, $"$[{taken}]");
            throw new ProblemException(Problem.Malformed([new InputError(place, e.Message)]));
        }
    }

    public override IReadOnlyList<SubmitTransaction> End() => _ambiguities is null
        ? _transactions.Build()
        : new AmbiguousCommands<SubmitTransaction>(_transactions.Build(), _ambiguities);

    private string? ReadRow(ref Utf8JsonReader json, InputErrors errors)
    {
        var fields = new JsonFields(Names, errors);
        if (!fields.Enter(ref json))
        {
            return null;
        }

        var id = default(ReadOnlySpan<byte>);
        var pending = default(PendingTerms?);
        var metadata = Metadata.None;
        var reference = default(Reference);
        var effectiveAt = default(Timestamp?);
        var isPastOverdraft = false;
        TransactionOptions? extended = null;
        while (fields.TryNext(ref json, out var field))
        {
            switch (field)
            {
                case Id:
                    id = fields.Text(ref json, field, FieldRules.TransactionId);
                    break;
                case Transfers:
                    ReadTransfers(ref json, ref fields, errors);
                    break;
                case Pending:
                    pending = fields.Pending(ref json, field, dates);
                    break;
                case MetadataField:
                    metadata = fields.Metadata(ref json, field);
                    break;
                case Date:
                    effectiveAt = fields.Date(ref json, field, dates);
                    break;
                case PastOverdraft:
                    isPastOverdraft = fields.Flag(ref json, field);
                    break;
                case Reference:
                    reference = fields.Read<Reference>(ref json, field, Ledger.Reference.TryParse, FieldRules.Reference);
                    break;
                default:
                    extended = ReadExtended(ref json, ref fields, field, extended ?? NoOptions);
                    break;
            }
        }

        CheckTogether(ref fields, errors, pending, isDated: effectiveAt is not null);
        var options = TransactionOptions.Of(pending, Metadata.None, isPastOverdraft, _formulas.Count > 0 ? new([.. _formulas]) : null);
        var isExtended = (extended is not null && extended != NoOptions) || _expiries is not null;
        if (isExtended)
        {
            options = Combine(extended ?? NoOptions, options);
        }
        else if (key is null && !errors.Any && _transactions.TryAdd(id, reference, options, effectiveAt, metadata))
        {
            return null;
        }

        var known = fields.TransactionId(Id, id, key);
        if (!errors.Any && _transactions.TryAdd(known.AsSpan(), reference, options, effectiveAt, metadata) && isExtended)
        {
            CheckNewest(ref fields);
        }

        return known == default ? null : known.Value;
    }

    private static TransactionOptions ReadExtended(ref Utf8JsonReader json, ref JsonFields fields, int field, TransactionOptions read) =>
        field switch
        {
            Total => read with { Total = fields.Amount(ref json, field) },
            Bounds => read with { Bounds = new(fields.Items(ref json, field, Bound.MaxPerTransaction, FieldRules.Bounds, ReadBound)) },
            Replaces =>
                read with { Replaces = fields.Read<TransactionId>(ref json, field, TransactionId.TryParse, FieldRules.TransactionId) },
            PastFreeze => read with { PastFreeze = fields.Flag(ref json, field) },
            PastLimits => read with { PastLimits = fields.Flag(ref json, field) },
            SettlesDebt => read with { SettlesDebt = fields.Flag(ref json, field) },
            IfRemaining => read with
            {
                IfRemaining = new(fields.Items(ref json, field, Transfer.MaxPerTransaction, FieldRules.Amounts, ObjectInput.ReadAmount)),
            },
            _ => throw new UnreachableException(),
        };

    private TransactionOptions Combine(TransactionOptions extended, TransactionOptions? usual) => extended with
    {
        Pending = usual?.Pending,
        PastOverdraft = usual?.PastOverdraft ?? false,
        Formulas = usual?.Formulas,
        Expiries = _expiries is null ? null : new ValueList<TransferExpiry>(_expiries),
    };

    // Drops the remains of a transaction that was abandoned halfway.
    private void Reset(InputErrors errors)
    {
        _ = errors.TakeAmbiguity();
        _transactions.Drop();
        _formulas.Clear();
        _withoutAmount = null;
        _expiries = null;
    }

    // The rules between the fields of a transaction.
    private void CheckTogether(ref JsonFields fields, InputErrors errors, PendingTerms? pending, bool isDated)
    {
        var isPending = pending is not null;
        var isUnscheduled = pending is { PostAt: null };
        fields.Require(Transfers, FieldRules.Transfers);
        if (isPending && isDated)
        {
            fields.Refuse(Date, CommandSyntax.DatedReservation);
        }

        if (_formulas.Count > 0 && (isPending || fields.Has(Total)))
        {
            fields.Refuse(Transfers, isPending ? CommandSyntax.ComputedReservation : "A transaction with a total cannot have formulas.");
        }

        if (_expiries is [var grant, ..] && (isUnscheduled || fields.Has(Total)))
        {
            using var place = fields.At(Transfers);
            using var item = errors.At(grant.Transfer);
            new JsonFields(TransferNames, errors).Refuse(
                ExpiresAt, isUnscheduled ? CommandSyntax.ExpiringReservation : CommandSyntax.ComputedGrant);
        }

        if (_withoutAmount is not null && !fields.Has(Total))
        {
            using var place = fields.At(Transfers);
            foreach (var number in _withoutAmount)
            {
                using var item = errors.At(number);
                new JsonFields(TransferNames, errors).Require(Amount, FieldRules.Amount);
            }
        }
    }

    // A total, bounds and expiries must fit the transfers, which are only in the columns.
    private void CheckNewest(ref JsonFields fields)
    {
        var newest = _transactions.Build()[Count - 1];
        if (CommandSyntax.Problem(newest) is { } problem)
        {
            fields.Refuse(FieldAtFault(newest, fields.Has(Total)), problem);
            Undo(Count - 1);
        }
    }

    private static int FieldAtFault(SubmitTransaction malformed, bool hasTotal) =>
        CommandSyntax.Problem(malformed with { IfRemaining = null }) is null ? IfRemaining
        : CommandSyntax.Problem(malformed with { SettlesDebt = false }) is null ? SettlesDebt
        : CommandSyntax.Problem(malformed with { IfRemaining = null, Replaces = null }) is null ? Replaces
        : CommandSyntax.Problem(malformed with { Bounds = null }) is null ? Bounds
        : hasTotal ? Total : Transfers;

    private void ReadTransfers(ref Utf8JsonReader json, ref JsonFields fields, InputErrors errors)
    {
        if (json.TokenType != JsonTokenType.StartArray)
        {
            fields.Refuse(Transfers, $"{FieldRules.Transfers}, not {StrictJson.KindOf(in json)}.");
            json.Skip();
            return;
        }

        using var place = fields.At(Transfers);
        var count = 0;
        for (; json.Read() && json.TokenType != JsonTokenType.EndArray; count++)
        {
            if (count < Transfer.MaxPerTransaction)
            {
                using var item = errors.At(count);
                ReadTransfer(ref json, errors, count);
            }
            else
            {
                json.Skip();
            }
        }

        if (count is 0 or > Transfer.MaxPerTransaction)
        {
            errors.Add($"{FieldRules.Transfers}. This array has {count}.");
        }
    }

    private void ReadTransfer(ref Utf8JsonReader json, InputErrors errors, int number)
    {
        var fields = new JsonFields(TransferNames, errors);
        if (!fields.Enter(ref json))
        {
            return;
        }

        var debit = default(ReadOnlySpan<byte>);
        var credit = default(ReadOnlySpan<byte>);
        var digits = default(ReadOnlySpan<byte>);
        var formula = default(Formula?);
        while (fields.TryNext(ref json, out var field))
        {
            switch (field)
            {
                case Amount when json.TokenType == JsonTokenType.StartObject:
                    using (fields.At(field))
                    {
                        formula = ReadFormula(ref json, errors);
                    }

                    break;
                case Debit:
                    debit = fields.Text(ref json, field, FieldRules.AccountId);
                    break;
                case Credit:
                    credit = fields.Text(ref json, field, FieldRules.AccountId);
                    break;
                case Amount:
                    digits = fields.Text(ref json, field, FieldRules.Amount);
                    break;
                case ExpiresAt:
                    (_expiries ??= []).Add(new(number, fields.Date(ref json, field, dates) ?? default));
                    break;
                default:
                    throw new UnreachableException();
            }
        }

        if (formula is { } computed)
        {
            // By default, the share is of the paying account.
            var of = computed.Of == default && AccountId.TryParse(debit, out var paying) ? paying : computed.Of;
            _formulas.Add(computed with { Transfer = number, Of = of });
            if (fields.Has(ExpiresAt))
            {
                fields.Refuse(ExpiresAt, CommandSyntax.ComputedGrant);
            }

            if (_transactions.TryAddComputed(debit, credit))
            {
                return;
            }
        }
        else if (!fields.Has(Amount))
        {
            (_withoutAmount ??= []).Add(number);
            _transactions.TryAddComputed(debit, credit);
        }
        else if (Ledger.Amount.TryParse(digits, out var given) && _transactions.TryAddTransfer(debit, credit, given))
        {
            return;
        }

        Explain(ref fields, debit, credit, digits, isComputed: formula is not null);
    }

    // The transfer may be invalid, and its error may have been reported already.
    private static void Explain(
        ref JsonFields fields, ReadOnlySpan<byte> debit, ReadOnlySpan<byte> credit, ReadOnlySpan<byte> digits, bool isComputed)
    {
        fields.CheckAccount(Debit, debit);
        fields.CheckAccount(Credit, credit);
        if (fields.IsGood(Debit) && fields.IsGood(Credit) && debit.SequenceEqual(credit))
        {
            fields.Refuse(Credit, "The debit and the credit account are the same.");
        }

        if (!isComputed && fields.IsGood(Amount) && (!Ledger.Amount.TryParse(digits, out var amount) || amount.IsZero))
        {
            fields.Refuse(Amount, digits.SequenceEqual("0"u8) ? FieldRules.NoAmount + "." : FieldRules.Broken(FieldRules.Amount, digits));
        }
    }

    private static Formula ReadFormula(ref Utf8JsonReader json, InputErrors errors)
    {
        const int Share = 0;
        const int Of = 1;
        const int AtMost = 2;
        var fields = new JsonFields(FormulaNames, errors);
        var formula = new Formula(0, 1, 1, default, null);
        if (fields.Enter(ref json))
        {
            while (fields.TryNext(ref json, out var field))
            {
                switch (field)
                {
                    case Share:
                        var (some, parts) = fields.Read<(ulong, ulong)>(ref json, field, Formula.TryParseShare, FieldRules.Share);
                        formula = formula with { Share = some, Parts = parts };
                        break;
                    case Of:
                        formula = formula with { Of = fields.Read<AccountId>(ref json, field, AccountId.TryParse, FieldRules.AccountId) };
                        break;
                    case AtMost:
                        var most = fields.Read<Amount>(ref json, field, Ledger.Amount.TryParse, FieldRules.Amount);
                        formula = formula with { AtMost = most };
                        break;
                    default:
                        throw new UnreachableException();
                }
            }
        }

        fields.RefuseNull("share", "take a share of 1");
        fields.RefuseNull("of", "read the debited account");
        fields.RefuseNull("atMost", "set no maximum");
        var hasSize = fields.Has(Share) || fields.Has(AtMost);
        return fields.Has(Of)
            ? formula with { Omitted = hasSize ? FormulaOmission.None : FormulaOmission.Share }
            : formula with { Omitted = hasSize ? FormulaOmission.Account : FormulaOmission.All };
    }

    private static Bound ReadBound(ref Utf8JsonReader json, InputErrors errors)
    {
        const int Account = 0;
        const int AtLeast = 1;
        const int AtMost = 2;
        var fields = new JsonFields(BoundNames, errors);
        var bound = default(Bound);
        if (fields.Enter(ref json))
        {
            while (fields.TryNext(ref json, out var field))
            {
                bound = field switch
                {
                    Account => bound with { Account = fields.Read<AccountId>(ref json, field, AccountId.TryParse, FieldRules.AccountId) },
                    AtLeast => bound with { AtLeast = fields.Amount(ref json, field) },
                    AtMost => bound with { AtMost = fields.Amount(ref json, field) },
                    _ => throw new UnreachableException(),
                };
            }

            fields.Require(Account, FieldRules.AccountId);
            fields.RefuseNull("atLeast", "set no minimum");
            fields.RefuseNull("atMost", "set no maximum");
        }

        return bound;
    }
}
