from django.db import migrations, models


class Migration(migrations.Migration):
    initial = True
    operations = [
        migrations.CreateModel("Product", [
            ("id", models.BigAutoField(primary_key=True)),
            ("name", models.CharField(max_length=40, unique=True)),
            ("stock", models.IntegerField(default=0)),
        ]),
        migrations.CreateModel("Order", [
            ("id", models.BigAutoField(primary_key=True)),
            ("product", models.ForeignKey("shop.Product", on_delete=models.CASCADE)),
            ("quantity", models.IntegerField()),
            ("shipments", models.IntegerField(default=0)),
        ]),
    ]
