using Synod.Ledger;
using Synod.Proofs;

if (args is not [var file, var keys])
{
    Console.Error.WriteLine("Arguments: a receipt, and the file of the ledger's key.");
    return 2;
}

var (entry, proof) = LedgerReceipt.Verify(File.ReadAllBytes(file), TrustedKeys.Parse(File.ReadAllText(keys))).Subject;
Console.WriteLine($"{(entry as TransactionEntry)?.Id} is signed by {string.Join(", ", proof.Signers)}");
return 0;
