using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Synod.Proofs;

namespace Synod.Server;

/// <summary>
/// A server's connections to the other members of its consortia: TCP with TLS (docs/reference/formats.md, "Between members"). Each member
/// dials each other one, and sends only on the connections that it has dialled.
/// </summary>
public sealed partial class MemberNetwork : IMemberNetwork, IAsyncDisposable
{
    // Strangers cannot hold more sockets than this. A new connection displaces the oldest that has not proven a key.
    private const int MaxUnproven = 64;

    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private readonly Socket _listener;
    private readonly ILogger _log;
    private readonly X509Certificate2 _certificate = MemberConnection.NewCertificate();
    private readonly ConcurrentDictionary<Hash256, Links> _ledgers = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;

    // Guarded by itself.
    private readonly List<Socket> _unproven = [];

    private MemberNetwork(Socket listener, ILogger log)
    {
        _listener = listener;
        _log = log;
        Address = (IPEndPoint)listener.LocalEndPoint!;
        _accepting = AcceptAsync();
    }

    /// <summary>Where it listens, with the port that is actually bound.</summary>
    public IPEndPoint Address { get; }

    /// <summary>Listens for other members.</summary>
    /// <param name="address">The address; null for all addresses of this machine.</param>
    /// <param name="port">The port; 0 for any free one.</param>
    /// <param name="log">Logs why a member cannot be reached.</param>
    /// <exception cref="SocketException">The port cannot be bound.</exception>
    public static MemberNetwork Listen(IPAddress? address, int port, ILogger log)
    {
        var listener = address is null ? TcpListener.Create(port) : new TcpListener(address, port);
        listener.Start();
        return new MemberNetwork(listener.Server, log);
    }

    /// <inheritdoc/>
    public IMemberLinks Connect(MemberPorts member, Action<int, byte[]> receive)
    {
        return _ledgers[member.List.Hash] = new Links(this, member, receive);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _certificate.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                var socket = await _listener.AcceptAsync(_stop.Token);
                lock (_unproven)
                {
                    _unproven.Add(socket);
                    if (_unproven.Count > MaxUnproven)
                    {
                        _unproven[0].Dispose();
                        _unproven.RemoveAt(0);
                    }
                }

                _ = Task.Run(() => ServeAsync(socket));
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                // Out of descriptors, for example: do not spin.
                await Task.Delay(AcceptPause, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        try
        {
            await using var connection = new MemberConnection(socket, _certificate, _stop.Token);
            var (member, sender) = await connection.AcceptAsync(list => _ledgers.GetValueOrDefault(list)?.Member);
            Forget(socket);
            if (_ledgers.GetValueOrDefault(member.List.Hash) is { } links)
            {
                await links.ReceiveAsync(sender, connection);
            }
        }
        catch (Exception e) when (MemberConnection.IsBreak(e))
        {
            // The member that has dialled logs it, and dials again.
        }
        catch (Exception e)
        {
            LogReceivingFailed(e);
        }
        finally
        {
            Forget(socket);
            socket.Dispose();
        }
    }

    private void Forget(Socket socket)
    {
        lock (_unproven)
        {
            _unproven.Remove(socket);
        }
    }

    /// <seealso href="docs/operate/consortium.md#failures-and-recovery"/>
    [LoggerMessage(EventId = 2703, Level = LogLevel.Warning, Message = "No connection to the member {Member} at {Address}: {Reason}")]
    private partial void LogUnreachable(string member, string? address, string reason);

    /// <seealso href="docs/operate/runbooks.md#an-unexpected-error-is-logged"/>
    [LoggerMessage(
        EventId = 2704, Level = LogLevel.Error,
        Message = "The connection to the member {Member} failed unexpectedly, and is dialled again.")]
    private partial void LogSendingFailed(Exception failure, string member);

    /// <seealso href="docs/operate/runbooks.md#an-unexpected-error-is-logged"/>
    [LoggerMessage(EventId = 2705, Level = LogLevel.Error, Message = "An incoming connection on the members' port failed unexpectedly.")]
    private partial void LogReceivingFailed(Exception failure);

    /// <summary>The connections of one ledger.</summary>
    private sealed class Links : IMemberLinks
    {
        private readonly MemberNetwork _network;
        private readonly Action<int, byte[]> _receive;
        private readonly CancellationTokenSource _closed;
        private readonly CancellationToken _stop;
        private readonly Outbox[] _outboxes;
        private readonly MemberConnection?[] _incoming;

        public Links(MemberNetwork network, MemberPorts member, Action<int, byte[]> receive)
        {
            _network = network;
            Member = member;
            _receive = receive;
            _closed = CancellationTokenSource.CreateLinkedTokenSource(network._stop.Token);
            _stop = _closed.Token;
            _outboxes = [.. member.List.Members.Select(_ => new Outbox())];
            _incoming = new MemberConnection?[_outboxes.Length];
            foreach (var other in Enumerable.Range(0, _outboxes.Length).Where(other => other != member.Self))
            {
                _ = Task.Run(() => DialAlwaysAsync(other));
            }
        }

        public MemberPorts Member { get; }

        public void Send(int member, byte[] message) => _outboxes[member].Add(message);

        /// <summary>Reads a member's messages. Its connection replaces the one before, so that a faulty member holds only one.</summary>
        public async Task ReceiveAsync(int sender, MemberConnection connection)
        {
            Interlocked.Exchange(ref _incoming[sender], connection)?.Abort();
            using var closing = _stop.Register(connection.Abort);
            await connection.ReceiveAsync(message => _receive(sender, message));
        }

        public void Dispose()
        {
            _network._ledgers.TryRemove(KeyValuePair.Create(Member.List.Hash, this));
            _closed.Cancel();
            _closed.Dispose();
        }

        private async Task DialAlwaysAsync(int other)
        {
            const int FailuresBeforeLog = 8;
            var peer = Member.List.Members[other];
            var failures = 0;
            string? logged = null;
            while (!_stop.IsCancellationRequested)
            {
                try
                {
                    await using var connection = await MemberConnection.DialAsync(Member, other, _network._certificate, _stop);
                    failures = 0;
                    await connection.SendAsync(_outboxes[other]);
                }
                catch (Exception e) when (MemberConnection.IsBreak(e))
                {
                    // Logs once per outage, and only after more failures than a restart causes.
                    if (++failures == FailuresBeforeLog && !_stop.IsCancellationRequested)
                    {
                        _network.LogUnreachable(
                            peer.Name, peer.Address, e is OperationCanceledException ? "It does not answer." : e.Message);
                    }
                }
                catch (Exception e)
                {
                    failures++;
                    if (e.Message != logged)
                    {
                        logged = e.Message;
                        _network.LogSendingFailed(e, peer.Name);
                    }
                }

                // Dropping the queue is safe: the protocol resends the messages that are still needed.
                _outboxes[other].Clear();
                await Task.Delay(TimeSpan.FromMilliseconds(Math.Min(100 * (failures + 1), 1_000)), _stop)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }
}
