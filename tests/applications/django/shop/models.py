from django.db import models


class Product(models.Model):
    name = models.CharField(max_length=40, unique=True)
    stock = models.IntegerField(default=0)


class Order(models.Model):
    product = models.ForeignKey(Product, on_delete=models.CASCADE)
    quantity = models.IntegerField()
    shipments = models.IntegerField(default=0)
    total = models.IntegerField(null=True)

    class Meta:
        indexes = [models.Index(fields=["shipments", "id"], name="order_queue")]
