using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Synod.EntityFrameworkCore;

/// <summary>The ids of rows and reservations. Tables and ledgers store them, so they must never change.</summary>
internal static class PaymentIds
{
    private const string AttemptPrefix = "synod:attempt:";

    /// <summary>The id of the row that creates a transaction. It is a hash, because many databases compare text without case.</summary>
    public static string OfRow(LedgerName ledger, TransactionId id) => Hash($"{ledger} {id}");

    /// <summary>The id of a payment's first, second or later reservation.</summary>
    public static TransactionId OfAttempt(string mark, PaymentRow payment, int number) =>
        TransactionId.Parse($"{PrefixOf(mark)}{Hash(payment.Id + payment.Command)}:{number.ToString(CultureInfo.InvariantCulture)}");

    /// <summary>True for a reservation of any database.</summary>
    public static bool IsAttempt(string id) => id.StartsWith(AttemptPrefix, StringComparison.Ordinal);

    /// <summary>True for a reservation of the database that has this mark.</summary>
    public static bool IsAttemptOf(string mark, TransactionId id) => id.Value.StartsWith(PrefixOf(mark), StringComparison.Ordinal);

    /// <summary>The first 128 bits of a text's SHA-256, in hex.</summary>
    public static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 16);

    private static string PrefixOf(string mark) => $"{AttemptPrefix}{mark}:";
}
