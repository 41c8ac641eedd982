SELECT castsource AS source, casttarget AS target, castcontext AS context, castmethod AS method, castfunc AS function
FROM pg_cast ORDER BY castsource, casttarget
