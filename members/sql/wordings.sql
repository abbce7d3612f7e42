-- Which terms a text names. Offers, needs and descriptions are all read by `wordings_in`.

-- The names and related wordings of terms whose words a text has, in any order and inflection. One that is part of a
-- longer one does not count: „medienos frezavimas“ is no milling of metal. `kind` is the related entry, such as
-- "varis = copper", if the wording names only one kind of its term.
CREATE FUNCTION wordings_in(phrase text) RETURNS TABLE (term_id bigint, stems text[], is_name boolean, kind text)
LANGUAGE plpgsql STABLE ROWS 3
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET jit = off
AS $$
#variable_conflict use_column
DECLARE
    both_readings text := public.bare(phrase) || ' ' || public.with_process_nouns(phrase);
    words text[] := string_to_array(both_readings, ' ');
    typed text[] := public.name_stems(both_readings);
BEGIN
    RETURN QUERY
    WITH by_stems AS MATERIALIZED (
        SELECT tag_id, stems, key::text AS wording, NULL::varchar[] AS related FROM public.members_tagname
        WHERE stems[1] = ANY (typed) AND stems <@ typed
        UNION ALL
        SELECT id, string_to_array(joined, ' '), split_part(array_to_string(related, ' = '), ' = ', place::int), related
        FROM public.members_tag, unnest(related_stems) WITH ORDINALITY AS listed (joined, place)
        WHERE public.first_stems(related_stems) && typed AND joined <> '' AND string_to_array(joined, ' ') <@ typed
    ), contained AS (
        SELECT * FROM by_stems
        WHERE (SELECT group_id FROM public.members_tag WHERE id = tag_id) IS NOT NULL AND NOT EXISTS (
            SELECT FROM string_to_table(public.bare(wording), ' ') AS word
            WHERE word <> ALL (words) AND NOT public.short_word_forms(word) && words)
    )
    SELECT DISTINCT tag_id, stems, related IS NULL, entry::text FROM contained AS shorter
        LEFT JOIN unnest(related) AS entry ON entry LIKE '% = %' AND wording = ANY (string_to_array(entry, ' = '))
    WHERE NOT EXISTS (SELECT FROM contained WHERE stems @> shorter.stems AND stems <> shorter.stems);
END $$;

-- The tags that a tag names: itself and, unless it is a term, the terms in its wording.
CREATE OR REPLACE FUNCTION named_tags(own_id bigint, own_name text, is_term boolean) RETURNS bigint[]
LANGUAGE plpgsql STABLE
AS $$
BEGIN
    IF is_term THEN
        RETURN ARRAY[own_id];
    END IF;
    RETURN own_id || ARRAY(SELECT DISTINCT term_id FROM public.wordings_in(own_name));
END $$;

-- The kinds of these terms that a tag names, also within a longer wording: pallet racking is racking too.
DROP FUNCTION kind_words;
CREATE FUNCTION named_kinds(own_name text, terms bigint[]) RETURNS text[] LANGUAGE plpgsql STABLE
AS $$
DECLARE
    typed text[] := public.name_stems(own_name);
BEGIN
    RETURN ARRAY(
        WITH contained AS MATERIALIZED (
            SELECT related, split_part(array_to_string(related, ' = '), ' = ', place::int) AS wording
            FROM public.members_tag, unnest(related_stems) WITH ORDINALITY AS listed (joined, place)
            WHERE id = ANY (terms) AND string_to_array(joined, ' ') <@ typed
        )
        SELECT DISTINCT kind FROM contained, unnest(related) AS kind
        WHERE kind LIKE '% = %' AND wording = ANY (string_to_array(kind, ' = ')) ORDER BY kind);
END $$;

-- The wordings in a phrase that have one of its main words. Where several share it, the most exact term counts:
-- „metalo pjovimas lazeriu“ is about laser cutting, and not about all cutting of metal.
CREATE FUNCTION main_wordings(phrase text) RETURNS TABLE (word text, term_id bigint, stems text[], kind text)
LANGUAGE plpgsql STABLE ROWS 1
AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT word, term_id, stems, kind FROM (
        SELECT word, term_id, stems, kind, rank() OVER (PARTITION BY word ORDER BY is_name DESC, (
            SELECT count(*) FROM public.members_tag AS narrower WHERE is_name AND term.name_lt = ANY (narrower.broader)))
        FROM unnest(public.main_words(phrase)) AS word
            JOIN public.wordings_in(phrase) ON stems && public.name_stems(word)
            JOIN public.members_tag AS term ON term.id = term_id
    ) AS ranked WHERE rank = 1;
END $$;

-- The English names of the terms that an offer or a need is about, or else of all that it names or is placed under.
CREATE FUNCTION english_terms(phrase text, named bigint[], placed_under varchar[]) RETURNS text LANGUAGE plpgsql STABLE
AS $$
DECLARE
    main_terms bigint[] := (
        SELECT array_agg(term_id) FROM public.main_wordings(phrase)
        WHERE term_id = ANY (named) AND NOT public.needs_an_object(word) AND placed_under = '{}');
    terms bigint[] := coalesce(main_terms, named || ARRAY(
        SELECT (SELECT tag_id FROM public.members_tagname WHERE key = public.tag_key(name))
        FROM unnest(placed_under) AS name));
    names text := (
        SELECT string_agg(DISTINCT name_en, ', ' ORDER BY name_en) FROM public.members_tag
        WHERE id = ANY (terms) AND name_en <> '');
BEGIN
    -- A reader who knows no Lithuanian would take a seller of painting equipment for a painter.
    IF main_terms IS NULL AND placed_under = '{}' AND public.is_equipment(phrase) THEN
        names := 'equipment for ' || names;
    END IF;
    RETURN coalesce(names, '');
END $$;
