-- Which offers meet a need. An offer is a tsvector of facts, and a need is a tsquery over them. The facts are:
--   tag:7                 It covers this tag.
--   kind:varis = copper   It names this kind of a term.
--   word:varpu, stem:varp It has this word.
--   main:derinim          It is about this word.
--   last:bending, last:bending 3
--                         A name of a term that it covers ends in this word, and the term is in this group.
--   name:derinim varp     It is outside the vocabulary, and these are all its telling words.

CREATE FUNCTION fact(label text, value text) RETURNS tsquery LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE STRICT
AS $$
BEGIN
    -- The text of a tsvector is quoted as a tsquery needs it.
    RETURN array_to_tsvector(ARRAY[label || ':' || value])::text::tsquery;
END $$;

CREATE AGGREGATE all_of(tsquery) (SFUNC = tsquery_and, STYPE = tsquery);
CREATE AGGREGATE any_of(tsquery) (SFUNC = tsquery_or, STYPE = tsquery);

CREATE FUNCTION joined_stems(words text[]) RETURNS text LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
BEGIN
    RETURN array_to_string(public.name_stems(array_to_string(words, ' ')), ' ');
END $$;

CREATE FUNCTION offer_facts(own_id bigint, is_term boolean, covers bigint[], kinds text[]) RETURNS tsvector
LANGUAGE plpgsql STABLE
AS $$
BEGIN
    RETURN array_to_tsvector(ARRAY(
        WITH names AS MATERIALIZED (
            SELECT name, public.telling_words(name) AS words FROM (
                SELECT unnest(ARRAY[name_lt, name_en]) FROM public.members_tag WHERE id = own_id
                UNION
                SELECT key FROM public.members_tagname WHERE tag_id = own_id AND NOT is_term
            ) AS called (name)
        ), last_words AS MATERIALIZED (
            SELECT group_id, unnest(public.name_stems(
                concat_ws(' ', split_part(name_lt, ' ', -1), split_part(name_en, ' ', -1)))) AS stem
            FROM public.members_tag WHERE id = ANY (covers) AND group_id IS NOT NULL
        )
        SELECT 'tag:' || unnest(covers)
        UNION ALL SELECT 'kind:' || unnest(kinds)
        UNION ALL SELECT 'word:' || unnest(words) FROM names
        UNION ALL SELECT 'stem:' || string_to_table(public.joined_stems(words), ' ') FROM names
        UNION ALL SELECT 'main:' || string_to_table(public.joined_stems(public.main_words(name)), ' ') FROM names
        UNION ALL SELECT 'last:' || unnest(ARRAY[stem, stem || ' ' || group_id]) FROM last_words
        UNION ALL SELECT 'name:' || public.joined_stems(words) FROM names WHERE NOT is_term));
END $$;

-- The offers that have all these bare words, in any inflection.
CREATE FUNCTION having_words(words text[]) RETURNS tsquery LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
BEGIN
    RETURN (
        SELECT public.all_of(coalesce(
            (SELECT public.any_of(public.fact('word', form)) FROM unnest(public.short_word_forms(word)) AS form),
            public.fact('stem', (public.name_stems(word))[1])))
        FROM unnest(words) AS word);
END $$;

-- The offers that cover a term that a need is about. Its other terms are only what the work is done on, so
-- „aliuminio suvirinimas“ asks for welders, and not for everybody who handles aluminium.
CREATE FUNCTION need_by_terms(need text) RETURNS tsquery LANGUAGE plpgsql STABLE
AS $$
DECLARE
    typed text[] := public.name_stems(array_to_string(public.telling_words(need), ' '));
    items text[] := regexp_split_to_array(need, ' (ir|bei|and|&) ');
    main record;
    wanted tsquery;
    alternatives tsquery[];
BEGIN
    FOR main IN SELECT * FROM public.main_wordings(need) ORDER BY word, term_id, kind LOOP
        -- Springs are one kind of metal products, but not every maker of those makes springs.
        wanted := coalesce(public.fact('kind', main.kind), public.fact('tag', main.term_id::text));
        IF NOT public.needs_an_object(main.word) THEN
            -- A kind of the same work, such as the milling of large parts, is worth asking every miller about.
            IF main.word ~ '([iy]m(as|o|ui)|ing)$' AND EXISTS (
                SELECT FROM public.members_tagname WHERE tag_id = main.term_id AND stems && public.name_stems(main.word)
            ) THEN
                wanted := public.fact('tag', main.term_id::text);
            END IF;
            -- A method may belong to only one item of a list, so "laser cutting and welding" asks for any welding.
            alternatives := alternatives || ARRAY(
                SELECT public.fact('tag', alone.term_id::text) FROM unnest(items) AS item, public.main_wordings(item) AS alone
                WHERE cardinality(public.main_words(need)) > 1 AND alone.word = main.word AND alone.kind IS NULL
                    AND alone.term_id = ANY (public.with_broader(ARRAY[main.term_id])));
        ELSIF NOT typed <@ main.stems AND cardinality(array_remove(array_remove(main.stems, 'techn'), 'paslaug')) = 1 THEN
            -- A wording such as „remontas“ or „techninė priežiūra“ lacks its object, so the offer must have one of the
            -- need's. If the vocabulary knows none of these, `wanted` is NULL.
            wanted := wanted && (
                SELECT public.any_of(coalesce(public.fact('kind', kind), public.fact('tag', term_id::text)))
                FROM public.wordings_in(need)
                WHERE NOT stems && public.name_stems(array_to_string(public.main_words(need), ' ')));
        END IF;
        alternatives := alternatives || wanted;
    END LOOP;
    RETURN (SELECT public.any_of(alternative) FROM unnest(alternatives) AS alternative);
END $$;

-- The offers that say the same as a need in more or in fewer words, which the vocabulary need not know.
CREATE FUNCTION need_by_words(need text) RETURNS tsquery LANGUAGE plpgsql STABLE
AS $$
DECLARE
    words text[] := public.telling_words(need);
    core text[] := public.core_words(need);
    main text[] := public.main_words(need);
BEGIN
    RETURN (
        SELECT public.any_of(alternative) FROM (
            -- Where the vocabulary knows better, more words may be another thing, as in „medienos frezavimas“.
            SELECT public.fact('main', public.joined_stems(ARRAY[word])) && public.having_words(words)
            FROM unnest(main) AS word WHERE NOT EXISTS (
                SELECT FROM public.main_wordings(need) AS known
                WHERE known.kind IS NULL AND NOT public.needs_an_object(known.word))
            UNION ALL
            SELECT public.fact('name', public.joined_stems(part)) && public.having_words(part) FROM (
                SELECT words
                UNION
                SELECT core[first:array_position(core, word)]
                FROM unnest(main) AS word, generate_series(1, array_position(core, word)) AS first
            ) AS shortened (part)
        ) AS alternatives (alternative));
END $$;

-- The offers of the terms that a need calls only by their last word, such as "bending" for metal bending. In a list,
-- the other items tell the trade, so "laser cutting and bending" asks for no bending of wood.
CREATE FUNCTION need_by_last_word(need text) RETURNS tsquery LANGUAGE plpgsql STABLE
AS $$
DECLARE
    without_places text := regexp_replace(need, ' (to|from|in|į|iš) (the )?[[:upper:]]\w+', '', 'g');
    items text[] := regexp_split_to_array(without_places, ',? (ir|bei|and|&) |, ');
    item text;
    words text[];
    alternatives tsquery[];
BEGIN
    FOREACH item IN ARRAY items LOOP
        words := public.telling_words(item);
        CONTINUE WHEN cardinality(words) <> 1 OR public.needs_an_object(words[1]);
        CONTINUE WHEN NOT words <@ public.main_words(need) OR EXISTS (SELECT FROM public.wordings_in(item));
        -- A short stem may be another word's.
        CONTINUE WHEN public.short_word_forms(words[1]) IS NOT NULL;
        IF cardinality(items) = 1 THEN
            RETURN public.fact('last', public.joined_stems(words));
        END IF;
        alternatives := alternatives || ARRAY(
            SELECT public.fact('last', public.joined_stems(words) || ' ' || group_id)
            FROM public.main_wordings(need) JOIN public.members_tag ON id = term_id ORDER BY group_id);
    END LOOP;
    RETURN (SELECT public.any_of(alternative) FROM unnest(alternatives) AS alternative);
END $$;

-- The offers of the process by which an English need wants its things made, as in "3D printed prototypes". A participle
-- alone only describes a product, as in "printed boxes", unless the things are mere parts.
CREATE FUNCTION need_by_participle(need text) RETURNS tsquery LANGUAGE plpgsql STABLE
AS $$
DECLARE
    core text := array_to_string(public.core_words(need), ' ');
    process text := substring(core FROM '^(.*\w{3})ed ') || 'ing';
BEGIN
    IF process IS NULL THEN
        RETURN NULL;
    END IF;
    RETURN (
        SELECT public.any_of(public.fact('tag', term_id::text) ORDER BY term_id) FROM public.main_wordings(process)
        WHERE kind IS NULL AND (cardinality(stems) > 1 OR core ~ ' (part|component)s$'));
END $$;

-- What a need asks for, or NULL if it says nothing. `own_id` is NULL for a need that is no tag.
CREATE FUNCTION need_query(own_id bigint, need text, is_term boolean) RETURNS tsquery LANGUAGE plpgsql STABLE
AS $$
DECLARE
    itself tsquery := public.fact('tag', own_id::text);
BEGIN
    IF is_term THEN
        RETURN itself;
    END IF;
    RETURN (
        SELECT public.any_of(alternative)
        FROM unnest(ARRAY[itself, public.need_by_terms(need), public.need_by_words(need),
            public.need_by_last_word(need), public.need_by_participle(need)]) AS alternative);
END $$;

-- Each of these sought names with each offer that meets it. It replaces the function in `vocabulary.sql`.
CREATE OR REPLACE FUNCTION covering(names text[]) RETURNS TABLE (sought text, offer varchar) LANGUAGE plpgsql STABLE
-- The indexes must be used even if the statistics are stale, as after loading the vocabulary.
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET jit = off
AS $$
DECLARE
    need tsquery;
BEGIN
    FOR sought IN SELECT DISTINCT unnest(names) LOOP
        SELECT as_need INTO need FROM public.members_tagcoverage
            WHERE tag_id = (SELECT tag_id FROM public.members_tagname WHERE key = public.tag_key(sought));
        need := coalesce(need, public.need_query(NULL, sought, false));
        RETURN QUERY SELECT sought, (SELECT name_lt FROM public.members_tag WHERE id = tag_id)::varchar
            FROM public.members_tagcoverage WHERE as_offer @@ need;
    END LOOP;
END $$;
