-- What a typed word must not be taken for. These functions replace the first ones in `words.sql` and `search.sql`.

-- One typed word in the shapes of `words_of`, as the first letters of a name's words ("=ktu"), and as the beginning of
-- a word. One or two letters begin a name or an offer ("^kt"). Three begin only a name, because most such words are
-- complete: "car" is not cardboard, and "die" is not „diegimas“. Longer words begin any word.
CREATE OR REPLACE FUNCTION member_word_query(word text) RETURNS tsquery LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
DECLARE
    endings CONSTANT text[] := '{a,ai,ais,ams,as,aus,e,ei,eje,emis,ems,es,i,iai,ies,io,is,iu,iui,ius,o,oje,omis,oms,os,'
        'u,ui,uose,us,yje,ys}';
    shape text := public.bare(word);
    -- The stemmer knows "-ėje" and "-ėse", but not "-eje" and "-ese".
    stem text := coalesce(public.f_unaccent(
        (ts_lexize('pg_catalog.lithuanian_stem', regexp_replace(word, 'e([js]e)$', 'ė\1')))[1]), '');
    answer tsquery := plainto_tsquery('pg_catalog.simple', shape);
BEGIN
    IF shape ~ '^[a-z]{3,}ing$' THEN
        -- A process is not the thing that its stem names: "machining" finds "machined", but not "machines".
        answer := answer || plainto_tsquery('pg_catalog.simple', left(shape, -3) || 'ed');
    ELSIF stem ~ '^[a-z]{1,2}$' AND length(shape) > 2 THEN
        -- So short a stem is often another word: that of "ISO" is "is". Its forms stand in for it.
        answer := answer || plainto_tsquery('pg_catalog.english', word)
            || (SELECT string_agg(stem || ending, ' | ') FROM unnest(endings) AS ending)::tsquery;
    ELSE
        answer := answer || plainto_tsquery('pg_catalog.english', word) || plainto_tsquery('pg_catalog.simple', stem)
            || plainto_tsquery('pg_catalog.lithuanian', word) || plainto_tsquery('public.lt_unaccent', word);
    END IF;
    IF shape = '' OR shape ~ ' ' THEN
        RETURN answer;
    END IF;
    RETURN answer || format(
        CASE WHEN length(shape) < 3 THEN '''=%1$s'' | ''^%1$s'''
             WHEN length(shape) = 3 THEN '''=%1$s'' | ''%1$s'':*A'
             ELSE '''=%1$s'' | ''%1$s'':*' END, shape)::tsquery;
END $$;

-- Whether a bare word is in the name of an active member, or in that of a municipality.
CREATE FUNCTION is_proper_name(word text) RETURNS boolean LANGUAGE plpgsql STABLE
AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM public.members_member WHERE search_vector @@ format('%L:A', word)::tsquery AND status = 'active'
    ) OR EXISTS (
        SELECT FROM public.members_municipality
        WHERE word = ANY (string_to_array(public.bare(name_lt || ' ' || name_en), ' ')));
END $$;

-- Only a superuser may fix a setting of an extension in a function before the extension's library is loaded.
SELECT public.similarity('a', 'a');

-- The words to search for: those typed where `source` has rows with all of them; otherwise each typo is replaced by the
-- nearest word that some row has: one slip in 4 to 8 letters, two in more (see `slips`). A word is no typo if a row or
-- the vocabulary has it. A slip in under 6 letters, in the first letter or beside a digit mostly gives another word, as
-- with "chair" and "chain", or "milling" and "filling", so such a slip is corrected only into a proper name.
-- `seen` tells which rows of `source` are public.
CREATE OR REPLACE FUNCTION corrected_words(words text[], source text, seen text) RETURNS text[] LANGUAGE plpgsql STABLE
SET pg_trgm.similarity_threshold = 0.2
-- Whether a row exists is asked of the GIN index (a bitmap); the planner would scan all the rows for the first.
SET enable_seqscan = off
SET enable_indexscan = off
-- A scan that is switched off but unavoidable seems so costly that PostgreSQL would compile its query first.
SET jit = off
AS $$
DECLARE
    known_to text := format('SELECT EXISTS (SELECT FROM public.%I WHERE search_vector @@ $1 AND %s)', source, seen);
    word text;
    shape text;
    near text;
    glued text;
    allowed integer;
    query tsquery;
    is_plain_slip boolean;
    found boolean;
    answer text[] := '{}';
BEGIN
    EXECUTE known_to INTO found USING public.member_query(words);
    IF found THEN
        RETURN words;
    END IF;
    -- Two words that are one ("alfa techno"): as it is written, for another ending would be another word.
    glued := replace(public.bare(array_to_string(words, '')), ' ', '');
    IF array_length(words, 1) > 1 AND glued <> '' THEN
        EXECUTE known_to INTO found USING to_tsquery('pg_catalog.simple', '''' || glued || ''':*');
        IF found THEN
            RETURN ARRAY[array_to_string(words, '')];
        END IF;
    END IF;
    FOREACH word IN ARRAY words LOOP
        shape := public.bare(word);
        allowed := CASE WHEN length(shape) < 9 THEN 1 ELSE 2 END;
        query := public.member_word_query(word);
        EXECUTE known_to INTO found USING query;
        IF NOT found AND shape ~ '^[[:alnum:]]{4,40}$' AND shape ~ '[[:alpha:]]' AND NOT EXISTS (
            SELECT FROM public.members_tagcoverage JOIN public.members_tag AS term ON term.id = tag_id
            WHERE term.group_id IS NOT NULL AND search_vector @@ query
        ) THEN
            FOR near IN
                SELECT candidate.word FROM public.members_searchword AS candidate,
                    LATERAL (SELECT public.slips(shape, candidate.word) AS slips) AS counted
                WHERE candidate.word OPERATOR(public.%) shape AND counted.slips <= allowed + 0.5
                ORDER BY counted.slips, left(candidate.word, 1) <> left(shape, 1), candidate.word LIMIT 20
            LOOP
                is_plain_slip := shape ~ '^[[:alpha:]]{6,}$' AND left(shape, 1) IN (left(near, 1), substr(near, 2, 1));
                CONTINUE WHEN NOT is_plain_slip AND NOT public.is_proper_name(near);
                EXECUTE known_to INTO found USING public.member_word_query(near);
                IF found THEN
                    word := near;
                    EXIT;
                END IF;
            END LOOP;
        END IF;
        answer := answer || word;
    END LOOP;
    RETURN answer;
END $$;
