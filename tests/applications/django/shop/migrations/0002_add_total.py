from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("shop", "0001_initial")]
    operations = [
        migrations.AddField("Order", "total", models.IntegerField(null=True)),
        migrations.AddIndex("Order", models.Index(fields=["shipments", "id"], name="order_queue")),
    ]
