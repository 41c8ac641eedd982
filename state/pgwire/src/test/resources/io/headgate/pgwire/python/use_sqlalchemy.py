"""Creates, migrates, writes, queries and reflects with SQLAlchemy and Alembic, in the empty database that PG* names."""
import uuid
from datetime import timedelta
from decimal import Decimal

import sqlalchemy as sa
from alembic.autogenerate import compare_metadata
from alembic.migration import MigrationContext
from alembic.operations import Operations
from sqlalchemy import orm
from sqlalchemy.dialects import postgresql as pg


def expect(actual, expected):
    assert actual == expected, f"{actual!r} (expected: {expected!r})"


Base = orm.declarative_base()


class Port(Base):
    __tablename__ = "ports"
    __table_args__ = {"comment": "Home ports"}
    id = sa.Column(sa.Integer, primary_key=True)
    name = sa.Column(sa.String(40), nullable=False, unique=True, comment="As on the chart")
    ships = orm.relationship("Ship", back_populates="port", order_by="Ship.id")


class Ship(Base):
    __tablename__ = "ships"
    __table_args__ = (
        sa.CheckConstraint("length > 0", name="has_length"),
        sa.Index("sailing", "name", postgresql_where=sa.text("state = 'sailing'")))
    id = sa.Column(sa.BigInteger, sa.Identity(start=10), primary_key=True)
    port_id = sa.Column(sa.ForeignKey("ports.id", ondelete="CASCADE"), index=True)
    name = sa.Column(sa.Text, nullable=False)
    state = sa.Column(sa.Enum("docked", "sailing", name="state"), server_default="docked")
    length = sa.Column(sa.Numeric(6, 2))
    tags = sa.Column(pg.ARRAY(sa.Text))
    cargo = sa.Column(pg.JSONB)
    token = sa.Column(pg.UUID(as_uuid=True), default=uuid.uuid4)
    voyage = sa.Column(sa.Interval)
    added = sa.Column(sa.DateTime(timezone=True), server_default=sa.func.now())
    port = orm.relationship(Port, back_populates="ships")


def write(session):
    ships = [
        Ship(name=f"ship {i}", length=Decimal("10.25") * i, tags=["a", f"t{i}"], cargo={"tons": i, "kind": "ore"},
             voyage=timedelta(days=i))
        for i in range(1, 5)]
    session.add_all([Port(name="Kiel", ships=ships[:3]), Port(name="Ålesund", ships=ships[3:])])
    session.commit()
    try:
        with session.begin_nested():
            session.add(Port(name="Kiel"))
        raise AssertionError("the duplicate was accepted")
    except sa.exc.IntegrityError:
        ships[0].state = "sailing"
    upsert = pg.insert(Port).values(name="Kiel")
    upsert = upsert.on_conflict_do_update(index_elements=["name"], set_={"name": upsert.excluded.name + " Nord"})
    expect(session.execute(upsert.returning(Port.id, Port.name)).all(), [(1, "Kiel Nord")])
    session.commit()


def query(session):
    def names(*conditions):
        return session.scalars(sa.select(Ship.name).where(*conditions).order_by(Ship.id).with_for_update()).all()

    expect(names(Ship.cargo["tons"].as_integer() > 3, Ship.cargo.contains({"kind": "ore"})), ["ship 4"])
    expect(names(Ship.tags.any("t2") | (Ship.state == "sailing")), ["ship 1", "ship 2"])
    expect(names(Ship.port.has(Port.name.ilike("kiel%")), Ship.name.regexp_match("[34]$")), ["ship 3"])
    totals = sa.select(Port.name, sa.func.sum(Ship.length), sa.func.max(Ship.voyage)).join(Ship).group_by(Port.id)
    expect(session.execute(totals.order_by(Port.id)).all(),
           [("Kiel Nord", Decimal("61.50"), timedelta(days=3)), ("Ålesund", Decimal("41.00"), timedelta(days=4))])
    first = session.query(Port).options(orm.joinedload(Port.ships)).order_by(Port.id).first()
    expect([ship.id for ship in first.ships], [10, 11, 12])
    expect(len(list(session.query(Ship).yield_per(2))), 4)


def reflect(db):
    expect(compare_metadata(MigrationContext.configure(db, opts={"compare_type": True}), Base.metadata), [])
    inspector = sa.inspect(db)
    expect(sorted(inspector.get_table_names()), ["ports", "ships"])
    expect(inspector.get_table_comment("ports"), {"text": "Home ports"})
    expect([(each["name"], each["labels"]) for each in inspector.get_enums()], [("state", ["docked", "sailing"])])
    expect(inspector.get_pk_constraint("ships"), {"constrained_columns": ["id"], "name": "ships_pkey"})
    expect([(key["referred_table"], key["options"]) for key in inspector.get_foreign_keys("ships")],
           [("ports", {"ondelete": "CASCADE"})])
    expect([each["name"] for each in inspector.get_check_constraints("ships")], ["has_length"])
    expect([each["name"] for each in inspector.get_indexes("ships")], ["ix_ships_port_id", "sailing"])
    columns = {each["name"]: each for each in inspector.get_columns("ships")}
    expect(columns["id"]["identity"]["start"], 10)
    expect([columns[name]["default"] for name in ("state", "added")], ["'docked'::state", "now()"])


def migrate(db):
    change = Operations(MigrationContext.configure(db))
    change.add_column("ships", sa.Column("crew", sa.Integer, nullable=False, server_default="3"))
    change.alter_column("ships", "length", type_=sa.Numeric(9, 3), new_column_name="metres")
    change.drop_column("ships", "token")
    change.create_unique_constraint("one_name", "ships", ["port_id", "name"])
    ships = sa.Table("ships", sa.MetaData(), autoload_with=db)
    expect(str(ships.c.metres.type), "NUMERIC(9, 3)")
    db.execute(sa.delete(Port).where(Port.id == 1))
    expect(db.execute(sa.select(ships.c.metres, ships.c.crew)).all(), [(Decimal("41.000"), 3)])


engine = sa.create_engine("postgresql+psycopg2://", future=True, pool_pre_ping=True)
Base.metadata.create_all(engine)
for step in (write, query):
    with orm.Session(engine) as opened:
        step(opened)
for step in (reflect, migrate):
    with engine.begin() as connection:
        step(connection)
Base.metadata.drop_all(engine)
expect(sa.inspect(engine).get_table_names(), [])
print("done")
