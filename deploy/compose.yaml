# Runs the portal and its services in containers. Run all commands in this folder.
#
# To install:
# 1. Generate the secrets:
#      (umask 077; for name in SECRET_KEY ENCRYPTION_KEYS PORTAL_PASSWORD OWNER_PASSWORD; do
#        echo "$name=$(openssl rand -hex 32)"; done > .env)
# 2. Set the portal's DNS name:
#      echo PORTAL_HOST=klasteris.example.org >> .env
# 3. Add EMAIL_URL, DEFAULT_FROM_EMAIL and any other variables that you need to .env. ../.env.example explains them.
#    For Microsoft 365, these include the three EMAIL_OAUTH_ variables of ../docs/email.md.
# 4. Start the containers:
#      docker compose up --build --detach
# 5. Print a one-time log-in link for the coordinator. Replace EMAIL with their email address:
#      docker compose run --rm web python manage.py create_coordinator EMAIL
# 6. Keep .env and the nightly backups on another machine. See “Run in containers” in ../docs/operations.md.
# 7. After two minutes, run the health checks. “Run in containers” translates the commands that they advise.
#      docker compose run --rm web python manage.py doctor
#
# To upgrade the portal and get the images' security updates, do this every month:
# 1. docker compose run --rm migrate python manage.py backup
# 2. git pull
#    Then read “Upgrading” in ../CHANGELOG.md for each new version.
# 3. docker compose pull postgresql valkey caddy
# 4. docker compose build --pull --no-cache
# 5. docker compose up --detach
# 6. docker image prune --force && docker builder prune --force
# 7. Run the health checks, as above.
name: cluster-portal

# By default, Docker keeps a container's whole log until the disk is full.
x-service: &service
  restart: unless-stopped
  logging:
    driver: json-file
    options: {max-size: 20m, max-file: "5"}

x-portal: &portal
  <<: *service
  image: cluster-portal
  # The service `migrate` builds this image. One of the same name in a registry would be a stranger's.
  pull_policy: never
  env_file: .env
  environment: &environment
    SITE_URL: https://${PORTAL_HOST:?}
    ALLOWED_HOSTS: ${PORTAL_HOST}
    DATABASE_URL: postgres://portal:${PORTAL_PASSWORD:?}@postgresql/portal
    REDIS_URL: redis://valkey:6379/0
    # The static files are part of the image, so .env must not override this.
    STATIC_ROOT: /srv/portal/staticfiles
    # The owner's password is hidden, so that an attacker who compromises the portal cannot rewrite the history.
    OWNER_PASSWORD: ""
  volumes: ["files:/var/lib/cluster-portal"]
  read_only: true
  tmpfs: /tmp
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  depends_on:
    migrate: {condition: service_completed_successfully}
    valkey: {condition: service_started}

# Migrations, backups and restores need the owner of the tables.
x-owner: &owner
  <<: *portal
  environment:
    <<: *environment
    DATABASE_OWNER_URL: postgres://portal-owner:${OWNER_PASSWORD:?}@postgresql/portal
    BACKUP_DIR: /var/backups/cluster-portal
  volumes: ["files:/var/lib/cluster-portal", "backups:/var/backups/cluster-portal"]

services:
  web:
    <<: *portal
    command: gunicorn cluster_portal.wsgi --config cluster_portal/gunicorn.conf.py --bind 0.0.0.0:8000 --workers 3 --threads 4 --preload
    healthcheck:
      test: python -c 'from urllib.request import urlopen; urlopen("http://localhost:8000/healthz")'
      start_period: 60s
  worker:
    <<: *portal
    command: celery -A cluster_portal worker --concurrency 2 --loglevel INFO
    # The worker finishes its current task first, and a mail server may take two minutes to accept an email.
    stop_grace_period: 150s
  beat:
    <<: *portal
    command: celery -A cluster_portal beat --schedule /var/lib/cluster-portal/beat-schedule --pidfile= --loglevel INFO
  migrate:
    <<: *owner
    build: {context: .., dockerfile: deploy/Containerfile}
    command: python manage.py migrate
    restart: "no"
    depends_on:
      postgresql: {condition: service_healthy}
  # This service makes a backup when it starts, and then at each midnight UTC. After a failure it tries hourly.
  backup:
    <<: *owner
    command:
      - sh
      - -c
      - |
        while true; do
          until python manage.py backup; do sleep 1h; done
          sleep $$((86400 - $$(date +%s) % 86400))
        done
    # As the container's first process, the shell would ignore the signal to stop.
    init: true

  postgresql:
    <<: *service
    image: docker.io/library/postgres:17
    environment:
      POSTGRES_PASSWORD: ${OWNER_PASSWORD}
      PORTAL_PASSWORD: ${PORTAL_PASSWORD}
    volumes:
      - "database:/var/lib/postgresql/data"
      - "./database.sh:/docker-entrypoint-initdb.d/database.sh:ro"
    healthcheck:
      # PostgreSQL listens on TCP only after database.sh has created the roles.
      test: pg_isready --host localhost --dbname portal
      interval: 5s
      start_period: 60s
  valkey:
    <<: *service
    image: docker.io/valkey/valkey:9
    # Nothing is saved to disk, because the portal can recover from losing the task queue.
    command: valkey-server --save ""
    read_only: true
  caddy:
    <<: *service
    image: docker.io/library/caddy:2
    environment:
      PORTAL_HOST: ${PORTAL_HOST}
    ports: ["80:80", "443:443", "443:443/udp"]
    # Caddy buffers uploads in memory. With this limit, a flood of uploads kills only Caddy and not the database.
    mem_limit: 1g
    volumes:
      - "certificates:/data"
      - "./Caddyfile:/etc/caddy/Caddyfile:ro"

volumes:
  files:
  backups:
  database:
  certificates:
