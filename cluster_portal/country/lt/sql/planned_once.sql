-- These functions replace those of `words.sql`, and return the same values. PostgreSQL parses and plans a function in
-- the language SQL again for every statement that calls it, which takes longer than its work. PL/pgSQL keeps its plans.

CREATE OR REPLACE FUNCTION f_unaccent(text) RETURNS text LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE STRICT
AS $$
BEGIN
    RETURN public.unaccent('public.unaccent', $1);
END $$;

-- Lower case, no diacritics, letters and digits only: the shape in which words are compared.
CREATE OR REPLACE FUNCTION bare(text) RETURNS text LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
BEGIN
    RETURN trim(regexp_replace(public.f_unaccent(lower(coalesce($1, ''))), '[^[:alnum:]]+', ' ', 'g'));
END $$;

-- Every word in five shapes: stemmed, stemmed without diacritics, bare, the English stem and the bare stem. An
-- adjective also gives the stem of its noun, so that "lazeris" finds "lazerinis".
CREATE OR REPLACE FUNCTION words_of(text) RETURNS tsvector LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
DECLARE
    cleaned text := regexp_replace(coalesce($1, ''), '[^[:alnum:]]+', ' ', 'g');
    stemmed tsvector := to_tsvector('pg_catalog.lithuanian', cleaned);
    stem text;
    roots text[] := '{}';
BEGIN
    FOREACH stem IN ARRAY tsvector_to_array(stemmed) LOOP
        CONTINUE WHEN stem = '';
        stem := public.f_unaccent(stem);
        roots := roots || stem;
        IF stem LIKE '_____%in' THEN
            roots := roots || left(stem, -2);
        END IF;
    END LOOP;
    RETURN stemmed
        || to_tsvector('public.lt_unaccent', cleaned)
        || to_tsvector('pg_catalog.simple', public.bare(cleaned))
        || to_tsvector('pg_catalog.english', cleaned)
        || array_to_tsvector(roots);
END $$;
