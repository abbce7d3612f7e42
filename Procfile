# Not for Heroku or the like: this lists the commands that `portal run NAME` starts on a server (docs/operations.md).
web: gunicorn cluster_portal.wsgi --config cluster_portal/gunicorn.conf.py --bind 127.0.0.1:${PORT:-8000} --workers 3 --threads 4 --preload
worker: celery -A cluster_portal worker --concurrency 2 --loglevel INFO
beat: celery -A cluster_portal beat --schedule ${DATA_DIR:-.local}/beat-schedule --pidfile= --loglevel INFO
release: python manage.py migrate && python manage.py collectstatic --no-input
