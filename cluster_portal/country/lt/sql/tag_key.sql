-- The form in which tags' names are compared: case, diacritics and white space do not matter. Without its diacritics a
-- sign may be several, as "½" is, so the key is cut to `TagName.KEY_LENGTH`. It replaces the function in `words.sql`.
CREATE OR REPLACE FUNCTION tag_key(text) RETURNS text LANGUAGE sql IMMUTABLE PARALLEL SAFE
AS $$ SELECT left(public.f_unaccent(lower(trim(regexp_replace(coalesce($1, ''), '\s+', ' ', 'g')))), 120) $$;
