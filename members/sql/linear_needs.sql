-- Which offers meet a need. These functions replace those of `needs.sql`, whose comments list an offer's facts.
--
-- PostgreSQL cannot store a tsquery outside its row, which holds 8 KB. A need may therefore have only a few facts for
-- each of its words. Anything longer belongs among the offer's facts, because a tsvector has no such limit.

-- The facts of an offer. A short word is there in all its forms, so that a need can ask for it in its own form.
CREATE OR REPLACE FUNCTION offer_facts(own_id bigint, is_term boolean, covers bigint[], kinds text[]) RETURNS tsvector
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
        UNION ALL SELECT 'word:' || unnest(public.short_word_forms(word)) FROM names, unnest(words) AS word
        UNION ALL SELECT 'stem:' || string_to_table(public.joined_stems(words), ' ') FROM names
        UNION ALL SELECT 'main:' || string_to_table(public.joined_stems(public.main_words(name)), ' ') FROM names
        UNION ALL SELECT 'last:' || unnest(ARRAY[stem, stem || ' ' || group_id]) FROM last_words
        UNION ALL SELECT 'name:' || public.joined_stems(words) FROM names WHERE NOT is_term));
END $$;

-- The offers that have all these bare words, in any inflection.
CREATE OR REPLACE FUNCTION having_words(words text[]) RETURNS tsquery LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
BEGIN
    RETURN (
        SELECT public.all_of(DISTINCT CASE
            WHEN public.short_word_forms(word) IS NULL THEN public.fact('stem', (public.name_stems(word))[1])
            ELSE public.fact('word', word)
        END)
        FROM unnest(words) AS word);
END $$;

-- The offers that cover a term that a need is about. Its other terms are only what the work is done on, so
-- „aliuminio suvirinimas“ asks for welders, and not for everybody who handles aluminium.
CREATE OR REPLACE FUNCTION need_by_terms(need text) RETURNS tsquery LANGUAGE plpgsql STABLE
AS $$
DECLARE
    typed text[] := public.name_stems(array_to_string(public.telling_words(need), ' '));
    main_words text[] := public.main_words(need);
    main record;
    wanted tsquery;
    alternatives tsquery[];
    whole_terms bigint[];
    lacking_object tsquery[];
BEGIN
    FOR main IN SELECT * FROM public.main_wordings(need) LOOP
        -- Springs are one kind of metal products, but not every maker of those makes springs.
        wanted := coalesce(public.fact('kind', main.kind), public.fact('tag', main.term_id::text));
        IF NOT public.needs_an_object(main.word) THEN
            -- A kind of the same work, such as the milling of large parts, is worth asking every miller about.
            IF main.word ~ '([iy]m(as|o|ui)|ing)$' AND EXISTS (
                SELECT FROM public.members_tagname WHERE tag_id = main.term_id AND stems && public.name_stems(main.word)
            ) THEN
                wanted := public.fact('tag', main.term_id::text);
            END IF;
            whole_terms := whole_terms || main.term_id;
        ELSIF NOT typed <@ main.stems AND cardinality(array_remove(array_remove(main.stems, 'techn'), 'paslaug')) = 1 THEN
            lacking_object := lacking_object || wanted;
            CONTINUE;
        END IF;
        alternatives := alternatives || wanted;
    END LOOP;
    -- A method may belong to only one item of a list, so "laser cutting and welding" asks for any welding.
    IF whole_terms IS NOT NULL AND cardinality(main_words) > 1 THEN
        whole_terms := public.with_broader(whole_terms);
        alternatives := alternatives || ARRAY(
            SELECT public.fact('tag', term_id::text)
            FROM regexp_split_to_table(need, ' (ir|bei|and|&) ') AS item, public.main_wordings(item)
            WHERE word = ANY (main_words) AND kind IS NULL AND term_id = ANY (whole_terms));
    END IF;
    -- A wording such as „remontas“ or „techninė priežiūra“ lacks its object, so the offer must have one of the need's.
    -- If the vocabulary knows none of these, the alternative is NULL.
    IF lacking_object IS NOT NULL THEN
        alternatives := alternatives || ((SELECT public.any_of(DISTINCT work) FROM unnest(lacking_object) AS work) && (
            SELECT public.any_of(DISTINCT coalesce(public.fact('kind', kind), public.fact('tag', term_id::text)))
            FROM public.wordings_in(need) WHERE NOT stems && public.name_stems(array_to_string(main_words, ' '))));
    END IF;
    RETURN (SELECT public.any_of(DISTINCT alternative) FROM unnest(alternatives) AS alternative);
END $$;

-- The offers that say the same as a need in more or in fewer words, which the vocabulary need not know. Fewer words
-- are the need without its circumstances, or up to three of its words that end in a main word.
CREATE OR REPLACE FUNCTION need_by_words(need text) RETURNS tsquery LANGUAGE plpgsql STABLE
AS $$
DECLARE
    words text[] := public.telling_words(need);
    core text[] := ARRAY(SELECT word FROM unnest(public.core_words(need)) AS word WHERE word NOT IN ('ir', 'bei', 'and'));
    main text[] := public.main_words(need);
    in_more_words tsquery;
    in_fewer_words tsquery;
BEGIN
    -- Where the vocabulary knows better, more words may be another thing, as in „medienos frezavimas“.
    IF NOT EXISTS (SELECT FROM public.main_wordings(need) WHERE kind IS NULL AND NOT public.needs_an_object(word)) THEN
        SELECT public.any_of(DISTINCT public.fact('main', public.joined_stems(ARRAY[word]))) && public.having_words(words)
            INTO in_more_words FROM unnest(main) AS word;
    END IF;
    SELECT public.any_of(DISTINCT public.fact('name', public.joined_stems(part)) && public.having_words(part))
    INTO in_fewer_words FROM (
        SELECT words
        UNION
        SELECT core[:array_position(core, main[cardinality(main)])]
        UNION
        SELECT core[first:last]
        FROM unnest(main) AS word, array_position(core, word) AS last, generate_series(last - 2, last) AS first
    ) AS shortened (part);
    RETURN (SELECT public.any_of(alternative) FROM unnest(ARRAY[in_more_words, in_fewer_words]) AS alternative);
END $$;

-- The offers of the terms that a need calls only by their last word, such as "bending" for metal bending. In a list,
-- the other items tell the trade, so "laser cutting and bending" asks for no bending of wood.
CREATE OR REPLACE FUNCTION need_by_last_word(need text) RETURNS tsquery LANGUAGE plpgsql STABLE
AS $$
DECLARE
    without_places text := regexp_replace(need, ' (to|from|in|į|iš) (the )?[[:upper:]]\w+', '', 'g');
    items text[] := regexp_split_to_array(without_places, ',? (ir|bei|and|&) |, ');
    main text[] := public.main_words(need);
    item text;
    words text[];
    last_stems text[];
BEGIN
    FOREACH item IN ARRAY items LOOP
        words := public.telling_words(item);
        CONTINUE WHEN cardinality(words) <> 1 OR public.needs_an_object(words[1]);
        CONTINUE WHEN NOT words <@ main OR EXISTS (SELECT FROM public.wordings_in(item));
        -- A short stem may be another word's.
        CONTINUE WHEN public.short_word_forms(words[1]) IS NOT NULL;
        last_stems := last_stems || public.joined_stems(words);
    END LOOP;
    IF last_stems IS NULL OR cardinality(items) = 1 THEN
        RETURN public.fact('last', last_stems[1]);
    END IF;
    RETURN (
        SELECT public.any_of(DISTINCT public.fact('last', stem || ' ' || group_id))
        FROM unnest(last_stems) AS stem, public.main_wordings(need) JOIN public.members_tag ON id = term_id);
END $$;

-- What a need asks for, or NULL if it says nothing. `own_id` is NULL for a need that is no tag.
CREATE OR REPLACE FUNCTION need_query(own_id bigint, need text, is_term boolean) RETURNS tsquery LANGUAGE plpgsql STABLE
AS $$
DECLARE
    itself tsquery := public.fact('tag', own_id::text);
    wanted tsquery;
BEGIN
    IF is_term THEN
        RETURN itself;
    END IF;
    SELECT public.any_of(alternative) INTO wanted
        FROM unnest(ARRAY[itself, public.need_by_terms(need), public.need_by_words(need),
            public.need_by_last_word(need), public.need_by_participle(need)]) AS alternative;
    -- A cluster's own vocabulary may give one word to any number of terms. The tag must be saved even then.
    IF own_id IS NOT NULL AND pg_column_size(wanted) > 7000 THEN
        RETURN itself;
    END IF;
    RETURN wanted;
END $$;
