CREATE TABLE samples (id int PRIMARY KEY, small int2, large int8, exact numeric, float float8, flag bool, span interval);
INSERT INTO samples VALUES
    (1, 3, 9223372036854775807, 1.5, 0.25, true, '1 day'),
    (2, -7, 9223372036854775806, 2.125, 4, true, '1 mon'),
    (3, NULL, NULL, NULL, NULL, NULL, NULL),
    (4, 3, -9223372036854775808, 1.50, -1.5, false, '3 hours'),
    (5, 32767, 9223372036854775807, 100, 1024, true, '-2 days'),
    (6, 12, 5, 7, 4, true, '1 day');

SELECT count(*), count(small), sum(small), sum(id), sum(large), sum(exact), sum(float), sum(float::float4) FROM samples;
SELECT avg(small), avg(id), avg(large), avg(exact), avg(float), avg(float::float4) FROM samples;
SELECT min(small), max(large), min(exact), max(float), min(span), max(id::text), max(ARRAY[small]) FROM samples;
SELECT bool_and(flag), bool_or(flag), every(id > 0), bit_and(small), bit_or(large), bit_xor(id) FROM samples;
SELECT var_pop(small), var_samp(large), variance(exact), stddev(id), stddev_pop(exact), stddev_samp(float) FROM samples;
SELECT regr_count(float, id), regr_sxx(float, id), regr_syy(float, id), regr_sxy(float, id), regr_avgx(float, id),
    regr_avgy(float, id), regr_r2(float, id), regr_slope(float, id), regr_intercept(float, id), corr(float, id),
    covar_pop(float, id), covar_samp(float, id)
FROM samples;

-- No rows, one row, and values that are not finite.
SELECT count(*), sum(id), avg(exact), max(id), bool_and(flag), bit_or(id), var_pop(float), corr(id, id) FROM samples WHERE id > 9;
SELECT var_pop(exact), var_samp(exact), stddev_pop(float), stddev(float), corr(id, id), covar_samp(id, id) FROM samples WHERE id = 1;
SELECT sum(x), avg(x), var_pop(x), sum(x::float8), avg(x::float8), var_pop(x::float8), regr_sxy(x, 1)
FROM unnest('{1,Infinity}'::numeric[]) x;
SELECT sum(x), sum(x::float8) FROM unnest('{Infinity,1,-Infinity}'::numeric[]) x;
SELECT sum(x) FROM unnest('{1e308,1e308}'::float8[]) x;
SELECT avg(x) FROM unnest('{1e200,-1e200}'::float8[]) x;

-- Moving frames remove rows.
SELECT id, count(small) OVER w, sum(small) OVER w, sum(large) OVER w, avg(large) OVER w, sum(exact) OVER w,
    var_samp(exact) OVER w, bool_and(flag) OVER w, sum(nullif(exact, 7) + CASE id WHEN 2 THEN 'NaN' ELSE 0.0 END) OVER w
FROM samples WINDOW w AS (ORDER BY id ROWS 1 PRECEDING);
SELECT id, count(*) OVER (ORDER BY large RANGE BETWEEN 2 PRECEDING AND 9223372036854775807 FOLLOWING),
    count(*) OVER (ORDER BY exact DESC RANGE 0.625 PRECEDING), count(*) OVER (ORDER BY float RANGE 'Infinity' PRECEDING)
FROM samples;
SELECT count(*) OVER (ORDER BY float RANGE 'NaN' PRECEDING) FROM samples;

SELECT mode() WITHIN GROUP (ORDER BY small), mode() WITHIN GROUP (ORDER BY id DESC),
    percentile_disc(0.5) WITHIN GROUP (ORDER BY small), percentile_disc('{0,NULL,1}'::float8[]) WITHIN GROUP (ORDER BY span),
    percentile_cont(0.3) WITHIN GROUP (ORDER BY float), percentile_cont('{0.1,0.9}'::float8[]) WITHIN GROUP (ORDER BY span)
FROM samples;
SELECT percentile_cont(1.5) WITHIN GROUP (ORDER BY id) FROM samples;
SELECT rank(12) WITHIN GROUP (ORDER BY small), dense_rank(12) WITHIN GROUP (ORDER BY small),
    percent_rank(3, 2) WITHIN GROUP (ORDER BY small DESC, id), cume_dist(3) WITHIN GROUP (ORDER BY small NULLS FIRST)
FROM samples;
SELECT rank(1) WITHIN GROUP (ORDER BY id), percent_rank(1) WITHIN GROUP (ORDER BY id), mode() WITHIN GROUP (ORDER BY id)
FROM samples WHERE false;
