using Synod.Consensus;
using Synod.Engine.Access;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Votes;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary>Checks that the next process which starts on a store can read its API keys.</summary>
internal static class KeyAudit
{
    public static async Task RunAsync(
        AuditedStore store, IAccessStore keys, AuditSession session, TimeProvider clock, CancellationToken cancellationToken)
    {
        // Nothing can be read without a majority, and the lost acceptors are findings already.
        var acceptors = store.Acceptors.Where(acceptor => acceptor.Votes is not null).ToArray();
        if (acceptors.Length < Quorum.Majority(store.Acceptors.Count))
        {
            return;
        }

        var found = session.Findings.Count;
        try
        {
            if (await keys.ReadAsync(cancellationToken) is { } text && AccessKeys.Parse(text).MovedTo is { } first)
            {
                await ScanAsync(acceptors, first, session, cancellationToken);
            }

            await AccessControl.ReadOnceAsync(keys, new CryptographicEntropy(), clock, cancellationToken);
        }
        catch (Exception e) when (e is FormatException or CorruptRecordException || (e is StoreException && session.Findings.Count > found))
        {
            session.Find($"The API keys cannot be read, so a process that starts now accepts none (docs/operate/access.md). {e.Message}");
        }
        catch (Exception e) when (e is StoreException or NoQuorumException)
        {
            // An auditor may be permitted to read the votes, but not the keys.
            session.Note($"The API keys were not checked. {e.Message}");
        }
    }

    // A reader needs only a majority, and would miss damage in the other acceptors.
    private static async Task ScanAsync(AuditedAcceptor[] acceptors, ulong first, AuditSession session, CancellationToken cancellationToken)
    {
        var scans = Array.ConvertAll(acceptors, one => new AcceptorScan(one, ReplicatedValue.KeyLog, session.Find, cancellationToken));
        var isThere = true;
        for (var slot = first; isThere; slot++)
        {
            isThere = false;
            foreach (var scan in scans)
            {
                isThere |= (await scan.ReadAsync(slot)).IsThere;
            }
        }
    }
}
