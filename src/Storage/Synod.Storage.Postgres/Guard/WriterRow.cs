using System.Buffers.Binary;

namespace Synod.Storage.Postgres;

/// <summary>An acknowledged group, and the row of <c>writer</c> that had its number.</summary>
internal sealed record Commit(Guid Writer, long Number);

/// <summary>A commit, and the schema that acknowledged it.</summary>
/// <param name="Born">When the schema got its store, in microseconds. A copy or a dump keeps it, and a rebuilt schema does not.</param>
/// <param name="IsLast">True if its process has stopped cleanly after it, and no later process of that directory has committed.</param>
internal sealed record RememberedCommit(string Address, long Born, Commit Commit, bool IsLast = false)
{
    /// <summary>The SQL of a table <c>m</c> of commits, given the number of the first parameter with its <see cref="Columns"/>.</summary>
    public static string Rows(int first) => $"unnest(${first}, ${first + 1}, ${first + 2}, ${first + 3}) m(born, writer, number, is_last)";

    public static object[] Columns(RememberedCommit[] commits) =>
    [
        Array.ConvertAll(commits, one => one.Born), Array.ConvertAll(commits, one => one.Commit.Writer),
        Array.ConvertAll(commits, one => one.Commit.Number), Array.ConvertAll(commits, one => one.IsLast),
    ];
}

/// <summary>The statements with which a process keeps its row of <c>writer</c>. It sends nothing, and has one group at a time.</summary>
/// <remarks>
/// A long transaction keeps every version of a row, and each request walks them all, so the row moves to a new id now and then. The ids of
/// one process differ only in a counter in their last four bytes, so any of them leads to the later ones.
/// </remarks>
/// <param name="schema">The quoted name of the schema.</param>
/// <param name="process">Random, and new for each start.</param>
/// <param name="remembered">Commits of earlier processes, which the schema must have before this one writes.</param>
internal sealed class WriterRow(string schema, Guid process, RememberedCommit[] remembered, int groupsPerId = 256)
{
    // A plan that was made while the table was small would scan the versions of all ids. A forbidden scan of 'guard' would start the JIT.
    private static readonly Statement UseKeys =
        new("select set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true)") { IsFrequent = true };

    private readonly string _cast = "select * from " + Cast(schema, $"'{schema}.vote'::regclass");
    private volatile Commit _known = new(IdOf(process, 0), 0);
    private long _sent;
    private uint _moves;
    private int _groups;
    private bool _isMoving;

    // An abandoned group that arrived after the deletion of its row would mark the database.
    private bool _mayArriveLate;

    // The row before this one stays until the next move, for reads that are under way.
    private Guid[] _obsolete = [];

    /// <summary>The last acknowledged group; its number is 0 for none. Any thread may read it.</summary>
    public Commit Known => _known;

    /// <summary>The schema's address. A commit that was made at another one may be of the original of this copy.</summary>
    public string Address { get; init; } = "";

    private RememberedCommit[] MadeHere => Array.FindAll(remembered, one => one.Address == Address);

    /// <summary>A query for <see cref="RememberedCommit.Born"/>. It has no row while the schema has no store.</summary>
    public static string Born(string schema) => "select (extract(epoch from written) * 1000000)::bigint "
        + $"from {schema}.item where kind = '{SharedTables.StoreTable}' and part = '' and name = ''";

    /// <summary>The condition that a schema has lost a commit, given the SQL of its two parts.</summary>
    public static string Lacks(string schema, string writer, string number) => $"not exists (select from {schema}.writer w "
        + $"where w.id between {writer} and (left({writer}::text, 28) || 'ffffffff')::uuid and w.number >= {number})";

    /// <summary>Makes its transaction durable. It has one row.</summary>
    public static Statement Durable(string schema) => new($"select {schema}.durable_1()");

    /// <summary>Calls <c>verdict_1</c> or <c>require_1</c>, whose result is the second row. Any thread may call it.</summary>
    public Statement[] Guard(string function)
    {
        var (writer, number) = _known;
        return [UseKeys, new($"select {schema}.{function}($1, $2, '{schema}.vote'::regclass)", writer, number)];
    }

    /// <summary>Its second row is true if the guard would admit a group now, and has admitted none since its last pause.</summary>
    public Statement[] IsFirstAfterPause()
    {
        var query = $"""
            select {schema}.verdict_1($1, $2, '{schema}.vote'::regclass) = 'open'
                and not exists (select from {schema}.writer where written > paused)
            from {schema}.guard where paused is not null
            """;
        return [UseKeys, new(query, _known.Writer, _known.Number)];
    }

    /// <summary>The next group, whose second row is the result of <c>cast_1</c>.</summary>
    public Statement[] NextGroup(CastVote[] votes, bool isBeat, bool? isLossless)
    {
        object[] values =
        [
            _known.Writer, _known.Number, ++_sent, isLossless ?? (object)DBNull.Value, isBeat, All(one => one.Acceptor),
            All(one => one.Chain), All(one => one.Slot), All(one => one.Old), All(one => one.New), All(one => one.Record),
        ];
        var cast = _known.Number == 0 ? CastIfWhole(values) : new Statement(_cast, values) { IsFrequent = true };
        _isMoving = _groups == groupsPerId;
        if (!_isMoving)
        {
            return [UseKeys, cast];
        }

        // The old row gets this group's number too, so that it refuses the earlier groups.
        _groups = 0;
        var copy = $"""
            insert into {schema}.writer select $3, number, timeline, written from {schema}.writer where id = $1 and number = $2
            on conflict (id) do update set number = excluded.number, timeline = excluded.timeline, written = excluded.written
            """;
        return [UseKeys, cast, new(copy, _known.Writer, _sent, IdOf(process, _moves + 1)), Delete(_obsolete)];

        T[] All<T>(Converter<CastVote, T> part) => Array.ConvertAll(votes, part);
    }

    /// <summary>The request that follows a group with this verdict; empty for none.</summary>
    public Statement[] After(string verdict) => verdict switch
    {
        // The process has found its commits on this timeline, so record_1 may let it accept the next before it has written here.
        Verdicts.Paused when _known.Number > 0 =>
        [
            Durable(schema),
            new($"""
                update {schema}.writer set timeline = {schema}.timeline_1()
                where id = $1 and timeline <> {schema}.timeline_1() and {schema}.verdict_1($1, $2, '{schema}.vote'::regclass) = 'paused'
                """,
                _known.Writer, _known.Number),
        ],
        Verdicts.Forgot => [Durable(schema), LossNotes.Leave(schema, MadeHere)],
        Verdicts.Promoted when _known.Number == 0 => [Durable(schema), .. ColdStart.Prove(schema, MadeHere)],
        _ => [],
    };

    /// <summary>Notes that the last group has committed.</summary>
    public void Acknowledge()
    {
        if (_isMoving)
        {
            _obsolete = _mayArriveLate ? [] : [_known.Writer];
            _mayArriveLate = false;
            _moves++;
        }

        _groups++;
        _known = new Commit(IdOf(process, _moves), _sent);
    }

    /// <summary>Notes that the last group has failed, or may still arrive.</summary>
    public void Abandon() => _mayArriveLate = true;

    /// <summary>Deletes the rows that are not needed after the last group.</summary>
    /// <param name="isRemembered">True if a later process may look for this one's commits.</param>
    public Statement Close(bool isRemembered) => Delete(isRemembered || _mayArriveLate ? _obsolete : [.. _obsolete, _known.Writer]);

    private static string Cast(string schema, string votes) => $"{schema}.cast_1($1, $2, {votes}, $3, $4, $5, $6, $7, $8, $9, $10, $11)";

    private static Guid IdOf(Guid process, uint moves)
    {
        var bytes = process.ToByteArray(bigEndian: true);
        BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(12), moves);
        return new Guid(bytes, bigEndian: true);
    }

    private Statement Delete(Guid[] ids) => new($"delete from {schema}.writer where id = any($1)", ids);

    // With the wrong table of votes, cast_1 answers 'copied' and writes nothing: it neither marks nor accepts a promotion.
    private Statement CastIfWhole(object[] values) => new(
        $"""
        select case when verdict <> 'copied' then verdict when lacks then '{Verdicts.Forgot}' when noted then '{Verdicts.Noted}'
            else verdict end, done, is_async
        from (
            select {LossNotes.AreOpen(schema)} as noted, exists (
                select from {RememberedCommit.Rows(12)}
                where m.born = ({Born(schema)}) and {Lacks(schema, "m.writer", "m.number")}) as lacks) memory,
            {Cast(schema, $"case when lacks or noted then 0::oid else '{schema}.vote'::regclass::oid end")}
        """,
        [.. values, .. RememberedCommit.Columns(remembered)]);
}
