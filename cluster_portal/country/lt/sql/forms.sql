-- Which words are forms of one word. `name_stems` and `member_word_query` replace those of `stems.sql` and
-- `near_matches.sql`.

-- The stems of a name's words, sorted and once each, so that two names can be compared in any order and inflection.
-- Only endings are cut off. The stemmers of the search cut more, and would make "machines" and "machining" one word.
CREATE OR REPLACE FUNCTION name_stems(text) RETURNS text[] LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
DECLARE
    -- These are the endings of Lithuanian nouns and adjectives, and of English plurals. The last line has those of
    -- definite adjectives, so that „minkštieji baldai“ are „minkšti baldai“.
    ending CONSTANT text := '(?<=\w{3})(i?(uose|omis|ams|ais|oms|ose|oje|aus|umi|uje|ai|as|os|us|ui|a|o|u)'
        '|[ei]mis|i?ems|ims|iam|[ey]se|[ey]je|i?es|is|ys|ei|[eiys]'
        '|ieji|[au]sis|i?(oji|ojo|osios|uju|uoju))\M';
    words text := public.bare($1);
BEGIN
    words := regexp_replace(words, '\m(ir|bei|is|su|and|of|for|the)\M', '', 'g');
    -- „Plokščių“ is a form of „plokštės“, and „vamzdžių“ of „vamzdis“.
    words := regexp_replace(regexp_replace(words, 'c(?=i[aou]\w{0,3}\M)', 't', 'g'), 'dz(?=i[aou]\w{0,3}\M)', 'd', 'g');
    -- These only look inflected, so a mark keeps them whole: "furniture" is not „furnitūra“, and "PCBA" is not "PCB".
    words := regexp_replace(words, '(\w{3}ture|\m[b-df-hj-np-tv-xz]{3}a)s?\M', '\1_', 'g');
    words := regexp_replace(words, ending, '', 'g');
    -- An adjective counts as its noun: „lazerinis“ as „lazeris“.
    words := regexp_replace(words, '(?<=\w{5})in\M', '', 'g');
    RETURN ARRAY(SELECT DISTINCT stem COLLATE "C" FROM string_to_table(words, ' ') AS stem WHERE stem <> '' ORDER BY 1);
END $$;

-- The first stem of each of these names, which are in the form of `stems_of_names`.
CREATE FUNCTION first_stems(names text[]) RETURNS text[] LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
BEGIN
    RETURN ARRAY(SELECT split_part(name, ' ', 1) FROM unnest(names) AS name);
END $$;

-- The forms of a bare word with a short stem, or NULL for any other word. Different words often share a short stem,
-- but seldom a declension too: „medus“ and „medis“, or "pins" and "pine".
CREATE FUNCTION short_word_forms(word text) RETURNS text[] LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
DECLARE
    -- Rare endings are left out if they are common in another declension: „laidai“ is hardly ever a form of „laida“.
    declensions text[] := ARRAY[
        'as,o,ui,a,u,ai,ams,us,ais,uose,asis,ojo,uoju,ieji,uju',
        'is,ys,ias,io,iui,i,ia,iu,yje,iai,iams,ius,iais,iuose,iojo',
        'a,os,oje,u,oms,as,omis,ose,oji,osios',
        'ia,ios,ioje,iu,ioms,ias,iomis,iose,ioji,iosios',
        'e,es,ei,eje,iu,ems,emis,ese',
        'is,ies,i,imi,yje,ys,u,iu,ims,imis,yse',
        'us,aus,ui,u,umi,uje,usis',
        'ius,iaus,iui,iu,iumi,iuje',
        -- These are English.
        ',s',
        'y,ies'];
    stem text := (public.name_stems(word))[1];
    endings text;
    forms text[];
    all_forms text[];
BEGIN
    IF stem IS NULL OR length(stem) NOT BETWEEN 3 AND 4 THEN
        RETURN NULL;
    END IF;
    IF right(stem, 1) IN ('h', 's', 'x') THEN
        declensions := declensions || ',es'::text;
    END IF;
    FOREACH endings IN ARRAY declensions LOOP
        forms := ARRAY(
            SELECT CASE
                WHEN left(ending, 2) NOT IN ('ia', 'io', 'iu') THEN stem
                WHEN right(stem, 1) = 't' THEN left(stem, -1) || 'c'
                WHEN right(stem, 1) = 'd' THEN stem || 'z'
                ELSE stem
            END || ending
            FROM string_to_table(endings, ',') AS ending);
        IF word = ANY (forms) THEN
            all_forms := all_forms || forms;
        END IF;
    END LOOP;
    RETURN all_forms;
END $$;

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
    ELSIF length(stem) = 3 AND shape ~ '^[a-z]{4,}$' AND public.short_word_forms(shape) IS NOT NULL THEN
        -- The stem of „medus“ would find „medis“.
        answer := answer || plainto_tsquery('pg_catalog.english', word)
            || array_to_string(public.short_word_forms(shape), ' | ')::tsquery;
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
