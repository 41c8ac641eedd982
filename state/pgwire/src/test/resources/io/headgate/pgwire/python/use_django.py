"""Starts, migrates, uses and inspects a Django project, in the empty database that PG* names."""
import subprocess
import sys
import tempfile
from pathlib import Path

SETTINGS = """
import os
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"]}}
INSTALLED_APPS.append("fleet")
ALLOWED_HOSTS = ["testserver"]
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
"""

FIRST_MODELS = """
from django.db import models

class Port(models.Model):
    name = models.CharField(max_length=20, unique=True)

class Ship(models.Model):
    port = models.ForeignKey(Port, on_delete=models.CASCADE)
    name = models.CharField(max_length=20, db_index=True)
    cargo = models.JSONField(default=dict)
    length = models.IntegerField(null=True)
    built = models.DateTimeField()
    obsolete = models.BooleanField(default=False)
"""

SECOND_MODELS = """
from django.db import models

class Port(models.Model):
    name = models.CharField(max_length=40, unique=True)

class Ship(models.Model):
    port = models.ForeignKey(Port, on_delete=models.SET_NULL, null=True)
    name = models.TextField()
    cargo = models.JSONField(default=dict)
    length = models.DecimalField(max_digits=7, decimal_places=2, default=1)
    built = models.DateTimeField()
    crew = models.PositiveSmallIntegerField(default=3)
    visited = models.ManyToManyField(Port, related_name="visitors")

    class Meta:
        unique_together = [("port", "name")]
        indexes = [models.Index(fields=["-built"], name="newest", condition=models.Q(crew__gt=0))]
        constraints = [models.CheckConstraint(check=models.Q(length__gt=0), name="has_length")]
"""

PRELUDE = """
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from django.db import IntegrityError, transaction
from django.db.models import Avg, Count, Exists, F, OuterRef, Q, Window, functions
from fleet.models import Port, Ship

def expect(actual, expected):
    assert actual == expected, f"{actual!r} (expected: {expected!r})"
"""

WRITE = """
kiel, _ = Port.objects.get_or_create(name="Kiel")
Ship.objects.bulk_create(
    Ship(port=kiel, name=f"ship {i}", cargo={"tons": i, "kinds": ["ore", f"k{i}"]}, length=i * 10 or None,
         built=datetime(2020 + i, 6, 1, tzinfo=timezone.utc))
    for i in range(4))
try:
    with transaction.atomic():
        Ship.objects.create(port_id=99, name="lost", built=datetime.now(timezone.utc))
    raise AssertionError("the deferred foreign key was not checked")
except IntegrityError:
    expect(Ship.objects.count(), 4)
"""

QUERY = """
def names(ships):
    return [ship.name[-1] for ship in ships.order_by("id").iterator(chunk_size=2)]

expect(list(Ship.objects.order_by("id").values_list("length", "crew")), [(Decimal(n), 3) for n in (1, 10, 20, 30)])
expect(names(Ship.objects.filter(cargo__tons__gte=2, cargo__has_key="kinds")), ["2", "3"])
expect(names(Ship.objects.filter(Q(cargo__contains={"kinds": ["k1"]}) | Q(cargo__kinds__1="k3"))), ["1", "3"])
expect(names(Ship.objects.filter(port__name__iexact="KIEL", name__iregex="^SHIP [01]", built__year=2021)), ["1"])
expect(names(Ship.objects.filter(built__gt=F("built") - timedelta(days=1), built__week_day=2)), ["0"])
expect(Ship.objects.aggregate(mean=Avg("length"), n=Count("port", distinct=True)), {"mean": Decimal("15.25"), "n": 1})
expect([moment.year for moment in Ship.objects.datetimes("built", "year")], [2020, 2021, 2022, 2023])
ranked = Ship.objects.annotate(rank=Window(functions.Rank(), order_by=F("length").desc())).order_by("id")
expect([ship.rank for ship in ranked], [4, 3, 2, 1])
with transaction.atomic():
    oslo, _ = Port.objects.update_or_create(name="Oslo")
    ships = list(Ship.objects.select_for_update().order_by("id"))
    oslo.visitors.add(*ships[:2])
    for ship in ships:
        ship.crew = ship.id
    Ship.objects.bulk_update(ships, ["crew"])
expect(list(Port.objects.annotate(n=Count("visitors")).order_by("id").values_list("n", flat=True)), [0, 2])
Port.objects.filter(Exists(Ship.objects.filter(port=OuterRef("pk")))).delete()
expect(Ship.objects.filter(port=None).count(), 4)

from django.contrib.auth.models import User
from django.test import Client
User.objects.create_superuser("ada", password="secret")
browser = Client()
expect(browser.post("/admin/login/", {"username": "ada", "password": "secret"}).status_code, 302)
expect(browser.post("/admin/auth/group/add/", {"name": "crew", "permissions": [1, 2]}).status_code, 302)
expect(browser.get("/admin/auth/user/", {"q": "AD"}).status_code, 200)
"""


def run(*arguments):
    result = subprocess.run([sys.executable, *arguments], cwd=project, capture_output=True, text=True)
    assert result.returncode == 0, f"{arguments[:2]} failed:\n{result.stdout}{result.stderr}"
    return result.stdout


def manage(*arguments):
    return run("manage.py", *arguments)


def migrate_to(models):
    (project / "fleet/models.py").write_text(models)
    manage("makemigrations", "fleet", "--no-input")
    manage("migrate")


def evaluate(code):
    manage("shell", "-c", f"exec({PRELUDE + code!r}, {{}})")


with tempfile.TemporaryDirectory() as directory:
    project = Path(directory)
    run("-m", "django", "startproject", "shipping", ".")
    manage("startapp", "fleet")
    with open(project / "shipping/settings.py", "a") as settings:
        settings.write(SETTINGS)
    migrate_to(FIRST_MODELS)
    evaluate(WRITE)
    # PostgreSQL cannot fill in the nulls and alter the foreign key in one transaction.
    migrate_to(SECOND_MODELS.replace("default=1", "null=True"))
    migrate_to(SECOND_MODELS)
    evaluate(QUERY)

    inspected = manage("inspectdb")
    assert "Unable to inspect" not in inspected, inspected
    for line in (
            "id = models.BigAutoField(primary_key=True)",
            "name = models.CharField(unique=True, max_length=40)",
            "cargo = models.JSONField()",
            "length = models.DecimalField(max_digits=7, decimal_places=2)",
            "port = models.ForeignKey(FleetPort, models.DO_NOTHING, blank=True, null=True)",
            "unique_together = (('port', 'name'),)"):
        assert line in inspected, f"{line} is missing from:\n{inspected}"

    manage("dumpdata", "fleet", "--output", "fleet.json")
    manage("flush", "--no-input")
    manage("loaddata", "fleet.json")
    evaluate("expect((Ship.objects.count(), Port.objects.create(name='Bergen').id), (4, 3))")
    manage("flush", "--no-input")
    manage("migrate", "fleet", "zero")
print("done")
