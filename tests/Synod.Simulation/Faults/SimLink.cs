using System.Buffers.Binary;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>
/// Both ends of a <see cref="ShardLink"/>, which the shards of a silo share, over a transport that loses, delays and repeats messages. A
/// body is only the number of its call. No call may run twice, and each caller must get the response to its own.
/// </summary>
internal sealed class SimLink
{
    private readonly World _world;
    private readonly SimProcess _process;
    private readonly Func<FaultMix> _faults;
    private readonly TimeSpan _maxDelay;
    private readonly SimRandom _random;
    private readonly ShardLink _caller;
    private readonly ShardLink _leader;
    private readonly List<Call> _calls = [];

    public SimLink(World world, SimProcess process, ShardOptions options, Func<FaultMix> faults)
    {
        _world = world;
        _process = process;
        _faults = faults;
        _maxDelay = 1.5 * options.CommandLifetime;
        _random = world.Random.Fork();

        // A few frames fill a message, and a few messages the queue. A late frame may arrive on either side of its timeout and its expiry.
        var limits = new LinkLimits(options.CommandLifetime / 2) { MaxMessageBytes = 128, MaxQueuedBytes = 256 };
        _caller = new ShardLink(new End(this, isCaller: true), limits, process.Time);
        _leader = new ShardLink(new End(this, isCaller: false), limits, process.Time);
    }

    /// <summary>Runs a call at the other end. A call that the link declines runs directly, like one in a message of its own.</summary>
    /// <exception cref="TimeoutException">The call is given up as lost. It may have run, or may run later.</exception>
    public async Task<T> CallAsync<T>(ShardKey shard, Func<Task<T>> execute)
    {
        var number = _calls.Count;
        var call = new Call(execute);
        _calls.Add(call);
        var sending = _caller.CallAsync(shard.ToString(), confirmed: 0, BodyOf(number));
        if (sending.IsCompleted)
        {
            _world.Log($"{_process} finds its link full");
        }

        if (await sending is not { } response)
        {
            Start(call);
        }
        else if (NumberIn(response) != number)
        {
            Fail($"A call to {shard} got the response to another.");
        }

        return await (Task<T>)(call.Running ?? execute());
    }

    private static byte[] BodyOf(int number)
    {
        var body = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(body, number);
        return body;
    }

    private static int NumberIn(ReadOnlyMemory<byte> body) => BinaryPrimitives.ReadInt32BigEndian(body.Span);

    private void Fail(string why) => _world.Fail(new SimulationFailedException(Checkers.AcknowledgedOnce, why));

    private void Start(Call call)
    {
        if (call.Running is not null)
        {
            Fail($"The link of {_process} has run a call twice.");
            return;
        }

        call.Running = call.Execute();
    }

    private async ValueTask<byte[]?> ExecuteAsync(LinkFrame frame)
    {
        if (_random.Chance(_faults().StrayCopies / 4))
        {
            _world.Log($"{_process} returns a frame for {frame.Shard}, which has moved");
            return null;
        }

        var number = NumberIn(frame.Body);
        var call = _calls[number];
        Start(call);

        // The caller gets the call's exception from the task.
        await call.Running!.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        if (call.Running.Exception?.InnerException is SimulationFailedException failure)
        {
            _world.Fail(failure);
        }

        return BodyOf(number);
    }

    // Returns false if the message is lost or late.
    private bool Send(ShardLink receiver, byte[] message)
    {
        var rate = _faults().StrayCopies;
        if (_random.Chance(rate / 10))
        {
            _world.Log($"{_process} loses a link's message");
            return false;
        }

        if (_random.Chance(rate / 3))
        {
            _world.Log($"{_process} repeats a link's message");
            Arrive(receiver, message, _maxDelay * _random.Fraction());
        }

        var isLate = _random.Chance(rate / 10);
        if (isLate)
        {
            _world.Log($"{_process} delays a link's message");
        }

        Arrive(receiver, message, isLate ? _maxDelay * _random.Fraction() : TimeSpan.Zero);
        return !isLate;
    }

    private void Arrive(ShardLink receiver, byte[] message, TimeSpan delay) => _process.Run(async () =>
    {
        await _process.PassAsync(delay);
        receiver.Receive(message);
    });

    private sealed class Call(Func<Task> execute)
    {
        public Func<Task> Execute => execute;

        public Task? Running { get; set; }
    }

    private sealed class End(SimLink link, bool isCaller) : ILinkHost
    {
        private ShardLink Other => isCaller ? link._leader : link._caller;

        public void Post(byte[] message) => link.Send(Other, message);

        public async Task DeliverAsync(byte[] message)
        {
            var hasArrived = link.Send(Other, message);
            await link._process.PassAsync(TimeSpan.FromMilliseconds(link._random.Below(20)));
            if (!hasArrived)
            {
                throw new TimeoutException("The connection broke.");
            }
        }

        public ValueTask<byte[]?> ExecuteAsync(LinkFrame call) => link.ExecuteAsync(call);
    }
}
