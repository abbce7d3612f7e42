# The PostgreSQL image runs this script when it initialises its data. It creates the portal's database and the two roles
# that docs/operations.md describes.
psql --set=ON_ERROR_STOP=1 --set=portal="$PORTAL_PASSWORD" --set=owner="$POSTGRES_PASSWORD" <<'SQL'
CREATE ROLE portal LOGIN PASSWORD :'portal';
-- By default PostgreSQL logs failed statements, which can contain the secret links from emails.
ALTER ROLE portal SET log_min_error_statement = panic;
CREATE ROLE "portal-owner" LOGIN CREATEDB PASSWORD :'owner' IN ROLE portal;
CREATE DATABASE portal OWNER "portal-owner" TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8';
SQL
