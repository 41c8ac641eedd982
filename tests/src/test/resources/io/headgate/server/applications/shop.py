"""A Django application in one file, for RealApplicationsTest."""
import hashlib

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.urls import path

settings.configure(
    ROOT_URLCONF=__name__,
    SECRET_KEY="test",
    ALLOWED_HOSTS=["*"],
    MIDDLEWARE=["django.middleware.common.CommonMiddleware"],
    DATA_UPLOAD_MAX_MEMORY_SIZE=None,
)

urlpatterns = [
    path("django/digest", lambda request: HttpResponse(hashlib.sha256(request.body).hexdigest())),
    path("django/export", lambda request: HttpResponse(b"x" * int(request.GET["bytes"]))),
    path("django/role", lambda request: HttpResponse(request.META.get("HTTP_X_ROLE", "none"))),
]

application = get_wsgi_application()
