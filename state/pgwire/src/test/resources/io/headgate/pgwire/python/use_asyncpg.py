"""Creates, migrates, writes, queries and introspects with asyncpg, in the empty database that PG* names."""
import asyncio
import io
import json
import uuid
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal

import asyncpg

VALUES = {
    "bool": True, "int2": -7, "int4": 2**31 - 1, "int8": -2**63, "float4": 0.5, "float8": 0.1,
    "numeric": Decimal("-12345.67800"), "text": "Ünion 😀", "varchar": "", "bytea": b"\x00\xff",
    "uuid": uuid.UUID(int=2**127 + 5), "date": date(1999, 12, 31), "time": time(1, 2, 3, 4),
    "timetz": time(1, 2, tzinfo=timezone(timedelta(hours=2))), "timestamp": datetime(2026, 2, 3, 4, 5, 6, 7),
    "timestamptz": datetime(2026, 2, 3, tzinfo=timezone.utc), "interval": timedelta(days=-3, seconds=5),
    "jsonb": {"a": [1, None]}, "state": "sailing",
}


def expect(actual, expected):
    assert actual == expected, f"{actual!r} (expected: {expected!r})"


async def decode_json(db):
    await db.set_type_codec("jsonb", schema="pg_catalog", encoder=json.dumps, decoder=json.loads)


async def create(db):
    await db.execute("""
        create type state as enum ('docked', 'sailing');
        create table ships (id serial primary key, name text not null unique)""")
    async with db.transaction():
        await db.execute("alter table ships add state state not null default 'docked', add stops int[]")


async def send_all_types(db):
    for name, value in VALUES.items():
        expect(await db.fetchval(f"select $1::{name}", value), value)
        expect(await db.fetchval(f"select $1::{name}[]", [value, None]), [value, None])
    expect(await db.fetchval("select $1::int[]", [[1, 2], [3, 4]]), [[1, 2], [3, 4]])
    expect(await db.fetchval("select row(1, 'a'::text, null::date)"), (1, "a", None))


async def write(db):
    await db.executemany("insert into ships (name, stops) values ($1, $2)", [(f"ship {i}", [i, 9]) for i in range(3)])
    records = [(f"copy {i}", "sailing", [i]) for i in range(100)]
    expect(await db.copy_records_to_table("ships", records=records, columns=["name", "state", "stops"]), "COPY 100")
    async with db.transaction(isolation="serializable"):
        expect(await db.execute("delete from ships where id > $1", 53), "DELETE 50")
        try:
            async with db.transaction():
                await db.execute("insert into ships (name) values ($1)", "ship 0")
            raise AssertionError("the duplicate was accepted")
        except asyncpg.UniqueViolationError as error:
            expect(error.constraint_name, "ships_name_key")


async def query(db):
    rows = await db.fetch("select state, count(*) from ships where state = any($1) group by 1 order by 1",
                          ["sailing", "docked"])
    expect([tuple(row) for row in rows], [("docked", 3), ("sailing", 50)])
    expect(tuple(await db.fetchval("select ships from ships where id = $1", 2)), (2, "ship 1", "docked", [1, 9]))
    async with db.transaction(readonly=True):
        expect([row[0] async for row in db.cursor("select id from ships order by id", prefetch=7)], list(range(1, 54)))
        cursor = await db.cursor("select id from ships order by id")
        await cursor.forward(10)
        expect((await cursor.fetchrow())["id"], 11)
    output = io.BytesIO()
    await db.copy_from_query("select name, stops from ships where id = $1", 1, output=output, format="csv")
    expect(output.getvalue(), b'ship 0,"{0,9}"\n')


async def introspect(db):
    statement = await db.prepare("select * from ships where state = $1 and stops && $2")
    expect([each.name for each in statement.get_parameters()], ["state", "int4[]"])
    expect([(each.name, each.type.name) for each in statement.get_attributes()],
           [("id", "int4"), ("name", "text"), ("state", "state"), ("stops", "int4[]")])
    # The driver prepares a cached statement again when its result type changes.
    expect(len(await db.fetchrow("select * from ships where id = 1")), 4)
    await db.execute("alter table ships add built date")
    expect(len(await db.fetchrow("select * from ships where id = 1")), 5)


async def main():
    async with asyncpg.create_pool(min_size=2, max_size=4, init=decode_json) as pool:
        for step in (create, send_all_types, write, query, introspect):
            async with pool.acquire() as db:
                await step(db)
        names = await asyncio.gather(*(pool.fetchval("select name from ships where id = $1", i) for i in (1, 2, 3) * 4))
        expect(names, ["ship 0", "ship 1", "ship 2"] * 4)
    print("done")


asyncio.run(main())
