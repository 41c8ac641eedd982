"""Migrates the site and runs concurrent work on it: scenarios.py PORT...

DjangoSiteTest runs this with the ports of two nodes. It also passes on an empty PostgreSQL database. Nothing is
retried, so any database error that a scenario does not expect fails it.
"""
import os
import sys
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

import django

os.environ["DJANGO_SETTINGS_MODULE"] = "settings"
django.setup()

from django.contrib.auth.models import User
from django.contrib.sessions.models import Session
from django.core.management import call_command
from django.db import IntegrityError, OperationalError, connection, transaction
from django.db.migrations.loader import MigrationLoader
from django.db.models import F, Sum
from django.test import Client
from shop.models import Order, Product

PORTS = sys.argv[1:]
WORKERS = 6
ROUNDS = 10
OLD_ORDERS = 6000
TIMEOUT_SECONDS = 120


def concurrently(work, workers=WORKERS):
    """Returns the results of work(number, meet) in threads that alternate between the nodes. meet() is a barrier."""
    barrier = threading.Barrier(workers, timeout=TIMEOUT_SECONDS)

    def run(number):
        connection.settings_dict = {**connection.settings_dict, "PORT": PORTS[number % len(PORTS)]}
        try:
            return work(number, barrier.wait)
        except BaseException:
            barrier.abort()
            raise
        finally:
            connection.close()

    with ThreadPoolExecutor(workers) as threads:
        futures = [threads.submit(run, number) for number in range(workers)]
    # The error that broke the barrier is raised in preference to its consequences.
    for future in sorted(futures, key=lambda each: isinstance(each.exception(), threading.BrokenBarrierError)):
        future.result()
    return [future.result() for future in futures]


def setUpModule():
    call_command("migrate", verbosity=0)


class Scenarios(unittest.TestCase):
    def setUp(self):
        Product.objects.all().delete()

    def test_migrations_run_beside_writers_of_the_previous_version(self):
        call_command("migrate", "shop", "zero", verbosity=0)
        call_command("migrate", "shop", "0001", verbosity=0)
        previous = MigrationLoader(connection).project_state(("shop", "0001_initial")).apps
        old_order = previous.get_model("shop", "Order")
        product = Product.objects.create(name="old")
        orders = old_order.objects.bulk_create(
            old_order(product_id=product.id, quantity=2) for _ in range(OLD_ORDERS))
        migrated = threading.Event()

        def write(count):
            old_order.objects.create(product_id=product.id, quantity=1)
            old_order.objects.filter(id=orders[count * 997 % OLD_ORDERS].id).update(shipments=F("shipments") + 1)

        def work(number, meet):
            if number == 0:
                meet()
                try:
                    call_command("migrate", verbosity=0)
                finally:
                    migrated.set()
                return 0
            write(0)
            meet()
            count = 1
            while not migrated.is_set():
                write(count)
                count += 1
            write(count)
            return count + 1

        writes = sum(concurrently(work, workers=3))
        self.assertEqual(Order.objects.filter(quantity=2, total=20).count(), OLD_ORDERS)
        self.assertEqual(Order.objects.filter(quantity=1).count(), writes)
        self.assertEqual(Order.objects.aggregate(sum=Sum("shipments"))["sum"], writes)
        self.assertEqual(Order.objects.filter(shipments__gte=0).count(), OLD_ORDERS + writes)

    def test_get_or_create_creates_one_row(self):
        def work(number, meet):
            results = []
            for index in range(ROUNDS):
                meet()
                product, created = Product.objects.get_or_create(name=f"p{index}")
                results.append((product.id, created))
            return results

        for results in zip(*concurrently(work)):
            self.assertEqual(len({key for key, _ in results}), 1)
            self.assertEqual(sum(created for _, created in results), 1)

    def test_update_or_create_creates_once_and_then_updates(self):
        def work(number, meet):
            created = 0
            for index in range(ROUNDS):
                meet()
                created += Product.objects.update_or_create(name=f"p{index}", defaults={"stock": number + 1})[1]
            return created

        self.assertEqual(sum(concurrently(work)), ROUNDS)
        self.assertEqual(Product.objects.filter(stock__range=(1, WORKERS)).count(), ROUNDS)

    def test_conditional_f_updates_do_not_oversell(self):
        stock = WORKERS * ROUNDS // 2
        product = Product.objects.create(name="scarce", stock=stock)

        def work(number, meet):
            meet()
            for _ in range(ROUNDS):
                with transaction.atomic():
                    if Product.objects.filter(id=product.id, stock__gt=0).update(stock=F("stock") - 1):
                        Order.objects.create(product=product, quantity=1)

        concurrently(work)
        self.assertEqual((Product.objects.get().stock, Order.objects.count()), (0, stock))

    def test_select_for_update_loses_no_update(self):
        Product.objects.create(name="counted")

        def work(number, meet):
            meet()
            for _ in range(ROUNDS):
                with transaction.atomic():
                    product = Product.objects.select_for_update().get(name="counted")
                    product.stock += 1
                    product.save()

        concurrently(work)
        self.assertEqual(Product.objects.get().stock, WORKERS * ROUNDS)

    def test_skip_locked_ships_each_order_once(self):
        product = Product.objects.create(name="shipped")
        orders = Order.objects.bulk_create(Order(product=product, quantity=1) for _ in range(WORKERS * ROUNDS))

        def work(number, meet):
            shipped = []
            while True:
                with transaction.atomic():
                    queue = Order.objects.select_related("product").select_for_update(skip_locked=True, of=["self"])
                    order = queue.filter(shipments=0).first()
                    if order is None:
                        return shipped
                    if not shipped:
                        meet()
                    order.shipments += 1
                    order.save()
                    shipped.append(order.id)

        self.assertEqual(sorted(sum(concurrently(work), [])), [order.id for order in orders])
        self.assertEqual(Order.objects.filter(shipments=1).count(), len(orders))

    def test_nowait_admits_one_holder(self):
        Product.objects.create(name="held")

        def work(number, meet):
            try:
                with transaction.atomic():
                    Product.objects.select_for_update(nowait=True).get()
                    meet()
                    return "locked"
            except OperationalError as error:
                meet()
                return error.__cause__.pgcode

        self.assertEqual(sorted(concurrently(work)), ["55P03"] * (WORKERS - 1) + ["locked"])

    def test_a_cascading_delete_leaves_no_orphan(self):
        products = [Product.objects.create(name=f"p{index}") for index in range(ROUNDS)]
        Order.objects.bulk_create(Order(product=product, quantity=1) for product in products for _ in range(5))

        def work(number, meet):
            added = deleted = 0
            for product in products:
                meet()
                if number == 0:
                    # Django deletes the orders itself. The lock keeps new ones from committing meanwhile.
                    with transaction.atomic():
                        deleted += Product.objects.select_for_update().get(id=product.id).delete()[1]["shop.Order"]
                    continue
                try:
                    Order.objects.create(product=product, quantity=1)
                    added += 1
                except IntegrityError as error:
                    self.assertEqual(error.__cause__.pgcode, "23503")
            return deleted - added

        self.assertEqual(sum(concurrently(work)), 5 * ROUNDS)
        self.assertEqual((Product.objects.count(), Order.objects.count()), (0, 0))

    def test_one_user_logs_in_from_many_browsers(self):
        User.objects.create_superuser("grace", password="secret")

        def work(number, meet):
            for _ in range(ROUNDS // 2):
                browser = Client()
                meet()
                response = browser.post("/admin/login/?next=/admin/", {"username": "grace", "password": "secret"})
                self.assertEqual(response.status_code, 302)
                self.assertIn(b"grace", browser.get("/admin/auth/user/").content)

        concurrently(work)
        self.assertEqual(Session.objects.count(), WORKERS * (ROUNDS // 2))
        self.assertIsNotNone(User.objects.get().last_login)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1], verbosity=2)
