from django.db import migrations, models


def fill_total(apps, schema_editor):
    apps.get_model("shop", "Order").objects.filter(total=None).update(total=models.F("quantity") * 10)


class Migration(migrations.Migration):
    dependencies = [("shop", "0002_add_total")]
    operations = [migrations.RunPython(fill_total, migrations.RunPython.noop)]
