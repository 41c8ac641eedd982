-- Operators and functions on dates, times and intervals.

select date '2024-01-31' + 30, 1 + date '2024-01-31', date '2024-03-01' - date '2023-03-01', date 'infinity' - 1,
    date '2024-01-31' + interval '1 month', date '2024-01-31' + time '24:00', date '2024-01-31' + timetz '01:00+02';
select time '23:00' + interval '1 day 2 hours', time '01:00' - time '23:00', timetz '01:00+02' - interval '2 hours',
    timestamp '2024-03-31 12:00' - interval '1 mon 1 day', timestamp '2024-01-01' - timestamp '2024-03-01 12:00';
select interval '1 mon 1 day 1 sec' * 1.5, 0.3 * interval '-7 mons', interval '1 year 1 day' / 7, -interval '1 day -1 h',
    interval '1 mon' = interval '720 hours', interval '1 year' < interval '361 days', timetz '12:00+01' < '11:00+00';
select date '5874897-12-31' + 1;
select date 'infinity' - date '2024-01-01';
select date '300000-01-01'::timestamp;
select timestamp '294276-12-31' + interval '1 day';
select interval '2147483647 days' + interval '1 day';
select interval '1 day' * 'NaN';
select interval '1 day' / 0;
select timestamp '294276-01-01' - timestamp '4000-01-01 BC'; -- unsupported
select justify_hours(s), justify_days(s), justify_interval(s)
from unnest('{50 hours, -65 days, 1 mon -1 hour, -1 mon 35 days -30 hours}'::interval[]) s;
select age(a, b), age(b, a) from (values (timestamp '2024-03-01', timestamp '2024-01-31 12:00'),
    ('2025-02-28', '2024-02-29'), ('0001-01-01', '0001-12-31 BC')) v (a, b);

create view fields as select unnest('{microseconds, milliseconds, second, minute, hour, day, month, quarter, year, decade,
    century, millennium, epoch}'::text[]) as f;
select f, t, pg_catalog.extract(f, t), date_part(f, t)
from (table fields union all select unnest('{week, dow, isodow, doy, isoyear, julian}'::text[])) f,
    unnest('{2021-01-03 04:05:06.789, 2000-12-31 23:59, 0011-06-01 BC, -infinity}'::timestamp[]) t;
select f, pg_catalog.extract(f, s), date_part(f, s)
from fields, unnest('{1234 years 7 mons 8 days 30:05:06.789, -14 mons -00:00:01.5}'::interval[]) s;
select extract(epoch from date '2024-02-29'), extract(julian from date '2024-02-29'), date_part('hour', date '2024-02-29'),
    extract(epoch from timetz '01:00:00.5+02'), extract(timezone_minute from timetz '01:00-03:30'),
    extract(second from time '01:02:03.4'), extract(epoch from timestamp '294276-01-01 00:00:00.123456');
select extract(hour from date '2024-02-29');
select extract(timezone from timestamp '2024-02-29');
select extract(fortnight from time '01:00');

select f, date_trunc(f, timestamp '2000-08-17 04:05:06.789123'), date_trunc(f, timestamp '0155-08-17 BC'),
    date_trunc(f, interval '-1234 years -7 mons 8 days 30:05:06.789123')
from fields where f <> 'epoch';
select date_trunc('week', timestamp '2021-01-03 12:00');
select date_trunc('week', interval '10 days');
select date_trunc('epoch', timestamp '2021-01-03');
select date_bin('15 min', t, '2020-01-01 00:02:30') from unnest('{2021-01-03 12:00, 1999-01-03 12:00}'::timestamp[]) t;
select date_bin('1 mon', now(), now());
select date_bin('0', now(), now());

select make_date(-44, 3, 15), make_time(24, 0, 0), make_timestamp(2024, 2, 29, 1, 2, 3.4567891),
    make_interval(weeks => 1, secs => 0.5), to_timestamp(1e9 + 0.25), to_timestamp('-infinity'), isfinite(date 'infinity');
select make_date(2023, 2, 29);
select make_time(10, 0, 60.5);
select to_timestamp('NaN');
select a, b, c, d, (a, b) overlaps (c, d), (a, interval '1 hour') overlaps (c, d)
from unnest('{01:00, 03:00, null}'::time[]) a, unnest('{02:00, null}'::time[]) b,
    unnest('{01:00, 02:00, null}'::time[]) c, unnest('{01:30, null}'::time[]) d;
select generate_series(timestamp '2024-03-31', '2023-12-01', '-1 month');
select generate_series(now(), now(), '0');
select sum(s), avg(s), avg(s) filter (where false) from unnest('{1 mon, 1 day, 1 hour, null}'::interval[]) s;
select d, sum(s) over (order by d range between '1 day' preceding and '1 month' following)
from (values (date '2024-01-30', interval '1 hour'), ('2024-01-31', '1 day'), ('2024-03-01', '1 mon')) v (d, s);
select count(*) over (order by time '01:00' range interval '-1 hour' preceding);

-- Templates.
select p, to_char(t, p) from unnest('{2021-01-03 00:05:06.789123, 0044-03-12 13:00 BC}'::timestamptz[]) t, unnest(array[
    'HH HH12 HH24 MI SS MS US FF1 FF4 SSSS', 'AM pm A.M. p.m. BC ad B.C.', 'Y,YYY YYYY YYY YY Y IYYY IYY IY I CC',
    'MONTH Month month MON Mon mon MM RM rm|', 'DAY Day day DY Dy dy DDD IDDD DD D ID W WW IW J Q', 'TZ tz TZH:TZM OF FMOF',
    'FMDay, FMDDth FMMonth TMMonth DDTH FMHH24', '"YYYY \"x\"" \"YYYY\" é\', '']) p;
select to_char(s, 'YYYY-MM-DD HH HH24:MI:SS.MS DDD RM') from unnest('{14 mons 3 days 40:05:06.7, -2 mons -01:02}'::interval[]) s;
select to_char(interval '1 day', 'Day');
select to_char(timestamp 'infinity', 'YYYY');
select v, p, to_timestamp(v, p), to_date(v, p) from (values ('05 dec 2021', 'DD Mon YYYY'), ('20211205', 'YYYYMMDD'),
    ('  2021///JUN', 'YYYY///MON'), ('2021  6', 'YYYY-MM-DD'), ('2021y6m', 'YYYY"y"MM"m"'), ('69 1', 'YY DDD'),
    ('520', 'YYY'), ('21 00', 'CC YY'), ('44 BC', 'YYYY BC'), ('2,021 XI 3rd', 'Y,YYY RM DDth'), ('2020-53-7', 'IYYY-IW-ID'),
    ('2021 10', 'YYYY WW'), ('2459281', 'J'), ('12:05:06.3 am', 'HH:MI:SS.MS AM'), ('1.2345', 'SS.FF2'), ('3725', 'SSSS'),
    ('2021 -03:30', 'YYYY TZH:TZM'), ('2021/06', 'FXYYYY MM'), ('Friday 2021', 'Day YYYY')) t (v, p);
select to_date('2021-02-29', 'YYYY-MM-DD');
select to_date('2021 xyz', 'YYYY Mon');
select to_date('2021 1', 'YYYY IW');
select to_date('2021 2022', 'YYYY YYYY');
select to_date('21', 'YYYYMM');
select to_date('100', 'DDD');
select to_timestamp('13', 'HH12');
select to_timestamp('24', 'HH24');
select to_timestamp('+16', 'TZH');
select to_timestamp('UTC', 'TZ');
