-- Time zones and daylight saving time.

create view around_transitions as
select t, t::timestamptz as instant, to_char(t::timestamptz, 'TZ OF') as zone
from unnest('{2024-03-31 01:59, 2024-03-31 02:30, 2024-03-31 03:00, 2024-10-27 01:59, 2024-10-27 02:30,
    2024-10-27 03:00, 2024-03-10 02:30, 2024-11-03 01:30, 2024-04-07 01:45, 2024-10-06 02:15, 1800-01-01,
    3000-07-01}'::timestamp[]) t;
set time zone 'europe/berlin';
show timezone;
select * from around_transitions;
select timestamptz '2024-03-30 12:00' + s, timestamptz '2024-10-27 12:00' - s
from unnest('{1 day, 24 hours, 1 mon -1 day}'::interval[]) s;
select timestamptz '2024-04-01' - '2024-03-31', age(timestamptz '2024-04-01', '2024-03-31');
select generate_series(timestamptz '2024-03-30 02:30', '2024-04-01 04:00', '1 day');
select t, date_trunc('hour', t), date_trunc('day', t), date_trunc('day', t, 'Asia/Kolkata'), t::time, t::timetz
from generate_series(timestamptz '2024-10-27 00:30+00', '2024-10-27 01:30+00', '1 hour') t;
select date '2024-07-01' = timestamptz '2024-06-30 22:00+00', timestamp '2024-07-01' < timestamptz '2024-07-01 00:00+01',
    date '300000-01-01' > timestamptz '294276-01-01', date '300000-01-01' < timestamp 'infinity';
set time zone 'Australia/Lord_Howe';
select * from around_transitions;
set time zone 'CET-1CEST,M3.5.0,M10.5.0/3';
select * from around_transitions;
set time zone 'abc5def';
show timezone;
select * from around_transitions;
set time zone '<+10>-10<+11>,J279/2,97/3';
select * from around_transitions;
set time zone -3.5;
select current_setting('timezone'), timestamptz 'epoch';
set time zone interval '+05:45' hour to minute;
select current_setting('timezone'), timestamptz 'epoch';
set time zone 'Mars/Olympus';
set time zone 'PST';
set time zone 200;
reset timezone;

select z, timestamp '2012-07-01 12:00' at time zone z, timestamptz '2020-07-01 12:00+00' at time zone z
from unnest('{UTC, pdt, CET, MSK, VET, America/Sao_Paulo, Pacific/Apia, UTC+3, +03, -05:30, EST, ROC}'::text[]) z;
select timestamp '2011-12-30 12:00' at time zone 'Pacific/Apia';
select timestamp '2020-01-01' at time zone interval '-08:00', timetz '23:00+01' at time zone 'JST';
select timestamp '2020-01-01' at time zone interval '1 day';
select timestamp '2020-01-01' at time zone 'Mars/Olympus';
select z, make_timestamptz(2020, 7, 1, 12, 0, 0.5, z) from unnest('{+02, -0330, EDT, Europe/Dublin}'::text[]) z;
select make_timestamptz(2020, 7, 1, 12, 0, 0, '2');
select make_timestamptz(2020, 7, 1, 12, 0, 0, '+16');
select * from pg_timezone_names where name in ('UTC', 'Asia/Tokyo', 'Asia/Dubai') order by name;
select * from pg_timezone_abbrevs where abbrev in ('CEST', 'MSK', 'NPT') order by abbrev;

-- The JDK treats these zones as aliases of others, whose early history differs.
select z, timestamptz '1900-01-01 12:00+00' at time zone z, timestamp '1960-07-01 12:00' at time zone z
from unnest('{Europe/Amsterdam, Europe/Oslo, Atlantic/Reykjavik, Asia/Kuala_Lumpur}'::text[]) z;
