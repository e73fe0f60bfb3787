-- Version 1 of Synod's schema. Later versions only add to it.

create table synod.vote (
    slot bigint, version bigint not null, acceptor int, chain text collate "C", record bytea not null,
    primary key (acceptor, chain, slot));

-- Small rows. Each kind has one with empty keys, which says that the kind exists.
create table synod.item (
    kind text collate "C", part text collate "C", name text collate "C", version bigint not null,
    written timestamptz not null, fields text not null,
    primary key (kind, part, name));

create table synod.piece (name text collate "C" primary key, version bigint not null, bytes bytea not null);

-- Without compression, a range of a piece costs only its own pages. Without statistics, no catalog has samples of the data.
alter table synod.vote alter record set storage external, alter record set statistics 0;
alter table synod.piece alter bytes set storage external, alter bytes set statistics 0;
alter table synod.item alter fields set statistics 0;

-- The number of each process's newest group. Never delete a row: the database would count as set back.
create table synod.writer (id uuid primary key, number bigint not null, timeline text not null, written timestamptz not null)
    with (fillfactor = 20);

create table synod.guard (
    version int primary key, system bigint not null, timeline text collate "C" not null, database oid not null, votes oid not null,
    started timestamptz not null, paused timestamptz, lossless boolean not null default false, marked timestamptz);

-- Client apps need only this view.
create view synod.gateway with (security_barrier) as
    select part as cluster, fields::json ->> 'Status' as status, fields::json ->> 'Address' as address,
        (fields::json ->> 'ProxyPort')::int as port, (fields::json ->> 'Generation')::int as generation
    from synod.item where kind = 'SynodMembers' and part > '';

-- The timeline of the last checkpoint would lag behind a promotion.
create function synod.timeline_1() returns text language sql as $$ select left(pg_walfile_name(pg_current_wal_insert_lsn()), 8) $$;

insert into synod.guard
    select 1, (pg_control_system()).system_identifier, synod.timeline_1(), oid, 'synod.vote'::regclass, pg_postmaster_start_time()
    from pg_database where datname = current_database();

-- Makes this transaction durable, and lets its client see the warning of a cancelled wait for a replica.
create function synod.durable_1() returns text language sql as $$
    select set_config('synchronous_commit', case current_setting('synchronous_commit') when 'remote_apply' then 'remote_apply' else 'on' end, true)
        || set_config('client_min_messages', 'warning', true) || set_config('lock_timeout', '3s', true)
$$;

-- Decides whether a process may use the database, given its last acknowledged group and its table of votes. It writes nothing.
create function synod.verdict_1(me uuid, known bigint, used oid) returns text language plpgsql as $$
declare
    g record;
begin
    if pg_is_in_recovery() then return 'standby'; end if;
    select *, (select number from synod.writer where id = me) as number,
        (select oid from pg_database where datname = current_database()) as this_database
    into g from synod.guard;
    if not found then return 'incomplete'; end if;
    if g.version <> 1 then return 'version'; end if;
    if g.marked is not null then return 'marked'; end if;
    if coalesce(g.number, 0) < known then return 'behind'; end if;
    if g.database <> g.this_database or g.votes <> used then return 'copied'; end if;
    if g.started <> pg_postmaster_start_time() then
        -- This call reads a file.
        if g.system <> (pg_control_system()).system_identifier then return 'copied'; end if;
    end if;
    return case
        when g.timeline <> synod.timeline_1() then 'promoted'
        when current_setting('fsync') <> 'on' then 'fsync'
        when current_setting('transaction_isolation') in ('repeatable read', 'serializable') then 'isolation'
        when g.started <> pg_postmaster_start_time() then 'restarted'
        when clock_timestamp() between g.paused - interval '3 s' and g.paused + interval '3 s' then 'paused'
        else 'open' end;
end $$;

-- Precedes every statement but a group, in its transaction. A refused process sends a group, which records the cause.
create function synod.require_1(me uuid, known bigint, used oid) returns text language plpgsql as $$
declare
    verdict text := synod.verdict_1(me, known, used);
    settings text := synod.durable_1();
begin
    if verdict <> 'open' then
        raise 'Synod does not use this database now: %', verdict using errcode = 'SY001';
    end if;
    return verdict;
end $$;

-- Records the cause of a refusal, and returns the verdict that follows.
create function synod.record_1(me uuid, known bigint, verdict text) returns text language plpgsql as $$
begin
    if verdict = 'behind' then
        update synod.guard set marked = clock_timestamp();
        return 'marked';
    end if;

    -- A point-in-time restore looks like a promotion. Only a process that was writing until the end can tell them apart.
    if verdict = 'restarted' or (verdict = 'promoted' and known > 0 and exists (
        select from synod.guard g, synod.writer w
        where g.lossless and g.timeline < synod.timeline_1() and w.id = me and w.timeline = g.timeline
            and w.written > (select max(written) from synod.writer) - interval '5 s'))
    then
        update synod.guard set timeline = synod.timeline_1(), started = pg_postmaster_start_time(), paused = clock_timestamp();
        return 'paused';
    end if;
    return verdict;
end $$;

-- Writes a group of votes, which are sorted by key. A refusal is a value, since an exception would undo the mark.
create function synod.cast_1(
    me uuid, known bigint, used oid, this_group bigint, declared boolean, is_beat boolean,
    acceptors int[], chains text[], slots bigint[], olds bigint[], news bigint[], records bytea[],
    out verdict text, out done boolean[], out is_async boolean) language plpgsql as $$
declare
    settings text := synod.durable_1();
begin
    verdict := synod.verdict_1(me, known, used);
    done := '{}';
    is_async := false;
    if verdict <> 'open' then
        verdict := synod.record_1(me, known, verdict);
        return;
    end if;

    if known = 0 then
        insert into synod.writer values (me, 0, synod.timeline_1(), clock_timestamp()) on conflict do nothing;
        update synod.guard set lossless = declared where lossless <> declared;
    end if;
    update synod.writer set number = this_group, timeline = synod.timeline_1(), written = clock_timestamp()
    where id = me and number < this_group;
    if not found then
        -- The process has abandoned this group, and a later one has overtaken it.
        verdict := 'late';
        return;
    end if;

    for i in 1 .. cardinality(slots) loop
        if olds[i] = 0 then
            insert into synod.vote values (slots[i], news[i], acceptors[i], chains[i], records[i])
            on conflict (acceptor, chain, slot) do nothing;
        else
            update synod.vote set version = news[i], record = records[i]
            where acceptor = acceptors[i] and chain = chains[i] and slot = slots[i] and version = olds[i];
        end if;
        done[i] := found;
    end loop;

    if is_beat and has_table_privilege('pg_stat_replication', 'select') then
        is_async := (select bool_and(sync_state = 'async') from pg_stat_replication where state = 'streaming') is true;
    end if;
end $$;

-- Accepts a new identity, and returns the verdict before. The pause lets running processes object.
create function synod.confirm_1(used oid) returns text language plpgsql as $$
declare
    verdict text := synod.verdict_1(null, 0, used);
    settings text := synod.durable_1();
begin
    if verdict in ('copied', 'promoted') and used = 'synod.vote'::regclass then
        update synod.guard set system = (pg_control_system()).system_identifier, timeline = synod.timeline_1(), votes = used,
            database = (select oid from pg_database where datname = current_database()),
            started = pg_postmaster_start_time(), paused = clock_timestamp();
    end if;
    return verdict;
end $$;
