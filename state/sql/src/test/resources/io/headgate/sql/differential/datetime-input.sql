-- The text formats of dates, times and intervals.

-- Dates, in each order of fields.
select v, v::date from unnest(array['2024-02-29', 'March 7, 2021', '7 Mar 2021', '2021-Mar-07', '07-mar-21', '3/7/2021',
    '20210307', '210307', '2021.066', 'J2459281', 'Sunday, March 7, 69', '3.7.70', 'March 15, 44 BC', '0099-01-01',
    '4714-11-24 BC', '5874897-12-31', 'epoch', 'infinity', '-infinity', '2021-03-07 23:59 +14', 'y2021m03d07']) v;
set datestyle = dmy;
select date '03/07/21', date '7 Mar 21', date '2021-03-07';
select date '03/13/21';
set datestyle = ymd;
select date '03/07/21', date '07 Mar 2021', date '21 Mar 07';
reset datestyle;
select date 'tomorrow' - date 'yesterday', date 'today' = current_date, timestamptz 'now' = now();
select date '2023-02-29';
select date '0000-01-01';
select date '4714-11-23 BC';
select date '5874898-01-01';
select date '2021-03';
select date 'March April 2021';
select date '2021-03-07 é';
select repeat('1 ', 100)::date;

-- Times.
select v, v::time, v::timetz from unnest(array['4:05', '04:05:06.7891235', '040506', '0405', 'T040506.5', '12:30 AM',
    '12:30 pm', '24:00', '23:59:60', '05:06.5', 'allballs', '04:05 PST', '04:05-03:30', '040506-08', '04:05+15:59:59',
    '2021-07-01 04:05 Europe/Paris', '04:05 Etc/GMT+3', '04:05 CET DST', '2012-01-01 04:05 MSK']) v;
select time '24:00:00.000001';
select time '13:00 PM';
select time '10:60';
select time '04:05 Europe/Paris';
select timetz '04:05+16';
select time(2) '23:59:59.996', timetz(0) '10:00:00.5+02';

-- Timestamps.
select v, v::timestamp, v::timestamptz from unnest(array['2021-03-07T04:05:06Z', '20210307T040506-0330',
    'Sun Mar 07 04:05:06.5 2021 NZDT', '2021-03-07 04:05 asia/kathmandu', '2021-03-07 24:00', 'J2459281.25',
    '2021-03-07 at 4:05 pm', '2021-07-07 04:05 EST5EDT', '2021-03-07 04:05 UTC+3', '0044-03-15 12:00 BC',
    '294276-12-31 23:59:59.999999', '2021-03-07 04:05 Japan']) v;
select timestamp '294277-01-01';
select timestamptz '294277-01-01 00:00+01', timestamptz '4714-11-23 23:00-01 BC';
select timestamptz '2021-03-07 04:05 Mars/Olympus';
select timestamptz '2021-03-07 04:05 XYZ';
select timestamptz '2021-03-07 04:05+01 +02';
select timestamp(0) '1999-12-31 23:59:59.5', timestamp(0) '2000-01-01 00:00:00.5', timestamptz(3) 'infinity';

-- Output.
create view moments as select t, t::timestamp as local, t::date as day, to_json(t) as json
from unnest('{2021-07-04 05:06:07.08+00, 1850-01-02 12:00+00, 0044-03-15 12:00+00 BC, -infinity}'::timestamptz[]) t;
set time zone 'America/St_Johns';
select * from moments;
set datestyle = 'SQL, European';
select * from moments;
set datestyle = postgres;
select * from moments;
set datestyle = 'postgres, us';
select * from moments;
set datestyle = german;
show datestyle;
select * from moments;
set datestyle = 'iso, sql';
reset datestyle;
reset timezone;

-- Intervals.
create view spans as select v, v::interval as span from unnest(array['0', '1.5 years', '1.75 months', '-1.5 weeks',
    '@ 1 day 2 hours ago', '1 mil 2 c 3 dec', '2 ms 1.5 us', '1-2', '-1-2 3 4:05:06.5', '-3 4:05', '1 day -1 sec',
    '-1 mon +1 day', '100:00', '1 sec', '-0.25', '1h30m', 'P1Y2M3W4DT5H6M7.5S', 'P-1.5D', 'P0001-02-03T04:05:06',
    'P00010203T040506', 'PT1e2S', '178956970 years 7 months', '-9223372036854775808 us']) v;
select * from spans;
set intervalstyle = postgres_verbose;
select * from spans;
set intervalstyle = sql_standard;
select * from spans;
set intervalstyle = iso_8601;
select * from spans;
set intervalstyle = julian;
reset intervalstyle;
select interval '5' year, interval '5' day to hour, interval '1:2' minute to second, interval '1:2' hour to second,
    interval '1 2:03:04.56' day to minute, interval '1 2:03:04.56' day to second(1), interval(0) '-1.5 s',
    interval '17 months 3 days'::interval year;
select interval '1 day 2 days';
select interval '1 quarter';
select interval '1-12';
select interval '2147483648 days';
select interval '178956971 years';
select interval 'P1H';
create table precise (a time(1), b timetz(2), c timestamp(3), d timestamptz(0), e interval hour to second(2));
insert into precise values ('1:2:3.456', '1:2:3.456+01', '2021-03-07 1:2:3.4567', '2021-03-07 1:2:3.5', '1:2:3.456');
select * from precise;
