-- What each offer covers: its own tag, the terms that it names, and their broader terms. A term is a tag with a group.
-- Triggers work it out once for each tag, in `members_tagcoverage`. Search, groups and calls all read that table.

-- The tags that a tag names: itself and, unless it is a term, the terms with a name or a related wording whose
-- stems it contains. One that is part of a longer one does not count: „medienos frezavimas“ is no milling of metal.
-- No function takes a whole row: a restore would then create the table before the functions that its columns need.
CREATE FUNCTION named_tags(own_id bigint, own_name text, is_term boolean) RETURNS bigint[] LANGUAGE plpgsql STABLE
AS $$
DECLARE
    typed text[] := public.name_stems(own_name);
BEGIN
    IF is_term THEN
        RETURN ARRAY[own_id];
    END IF;
    RETURN own_id || ARRAY(
        WITH contained AS (
            SELECT name.tag_id, name.stems FROM public.members_tagname AS name
                JOIN public.members_tag AS term ON term.id = name.tag_id AND term.group_id IS NOT NULL
            WHERE name.stems[1] = ANY (typed) AND name.stems <@ typed
            UNION
            SELECT term.id, string_to_array(wording, ' ')
            FROM public.members_tag AS term, unnest(term.related_stems) AS wording
            WHERE term.group_id IS NOT NULL AND split_part(wording, ' ', 1) = ANY (typed)
                AND string_to_array(wording, ' ') <@ typed
        )
        SELECT tag_id FROM contained AS name
        WHERE NOT EXISTS (SELECT FROM contained WHERE stems @> name.stems AND stems <> name.stems));
END $$;

-- These tags and all their broader terms. UNION drops what was reached before, so a cycle ends.
CREATE FUNCTION with_broader(tags bigint[]) RETURNS bigint[] LANGUAGE plpgsql STABLE
AS $$
BEGIN
    RETURN ARRAY(
        WITH RECURSIVE reached (id) AS (
            SELECT unnest(tags)
            UNION
            SELECT (SELECT tag_id FROM public.members_tagname WHERE key = public.tag_key(wider))
            FROM reached, unnest((SELECT broader FROM public.members_tag WHERE id = reached.id)) AS wider
        )
        SELECT id FROM reached WHERE id IS NOT NULL ORDER BY id);
END $$;

-- All the names of these tags as one text. Each name stays whole, because words that stand together rank higher.
CREATE FUNCTION tag_words(tags bigint[], with_related boolean) RETURNS text LANGUAGE plpgsql STABLE
-- A search calls it for many tags, and planning again for each takes longer than the work.
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET jit = off
AS $$
BEGIN
    RETURN (
        SELECT coalesce(string_agg(name, ' ' ORDER BY name), '') FROM (
            -- Of a name and its alias, the one with diacritics is kept.
            SELECT DISTINCT ON (public.tag_key(name)) name FROM (
                SELECT unnest(ARRAY[name_lt, name_en]) FROM public.members_tag WHERE id = ANY (tags)
                UNION ALL
                -- The kinds among the related entries are left to `kind_words`.
                SELECT entry FROM public.members_tag, unnest(related) AS entry
                WHERE with_related AND id = ANY (tags) AND entry NOT LIKE '% = %'
                UNION ALL
                SELECT key FROM public.members_tagname WHERE tag_id = ANY (tags)
            ) AS called (name) ORDER BY public.tag_key(name), octet_length(name) DESC, name
        ) AS once);
END $$;

-- The kinds of these terms that a tag names, as one text. A kind is a related entry with several wordings, such as
-- "varis = copper". Its words find only the tags that contain one of them, because copper is not brass.
CREATE FUNCTION kind_words(own_name text, terms bigint[]) RETURNS text LANGUAGE plpgsql STABLE
AS $$
DECLARE
    typed text[] := public.name_stems(own_name);
BEGIN
    RETURN (
        SELECT string_agg(DISTINCT kind, ' ' ORDER BY kind)
        FROM public.members_tag AS term, unnest(term.related) AS kind, string_to_table(kind, ' = ') AS wording
        WHERE term.id = ANY (terms) AND kind LIKE '% = %' AND public.name_stems(wording) <@ typed);
END $$;

-- Bring the coverage up to date after these tags or their names have changed, and then the members that it concerns.
CREATE FUNCTION lay_out_tags(changed bigint[]) RETURNS void LANGUAGE plpgsql
-- An import makes thousands of tags, and planning again for each takes longer than the work.
SET plan_cache_mode = force_generic_plan
AS $$
DECLARE
    affected bigint[] := changed || ARRAY(SELECT tag_id FROM public.members_tagcoverage WHERE covers && changed);
    renewed varchar[];
    fresh_words text;
BEGIN
    -- Any tag may name a term.
    IF EXISTS (SELECT FROM public.members_tag WHERE id = ANY (changed) AND group_id IS NOT NULL) THEN
        affected := affected || ARRAY(SELECT id FROM public.members_tag);
    END IF;
    -- A tag without names is about to be deleted.
    DELETE FROM public.members_tagcoverage AS coverage WHERE tag_id = ANY (changed)
        AND NOT EXISTS (SELECT FROM public.members_tagname WHERE tag_id = coverage.tag_id);
    WITH written AS (
        INSERT INTO public.members_tagcoverage (tag_id, covers, direct_words, all_words)
            SELECT tag.id, covers,
                concat_ws(' ', public.tag_words(named, false), public.kind_words(tag.name_lt, covers)),
                public.tag_words(covers, true)
            FROM public.members_tag AS tag, public.named_tags(tag.id, tag.name_lt, tag.group_id IS NOT NULL) AS named,
                public.with_broader(named) AS covers
            WHERE tag.id = ANY (affected) AND EXISTS (SELECT FROM public.members_tagname WHERE tag_id = tag.id)
            EXCEPT
            SELECT tag_id, covers, direct_words, all_words FROM public.members_tagcoverage WHERE tag_id = ANY (affected)
        ON CONFLICT (tag_id) DO UPDATE
            SET covers = excluded.covers, direct_words = excluded.direct_words, all_words = excluded.all_words
        RETURNING tag_id, direct_words
    )
    SELECT array_agg((SELECT name_lt FROM public.members_tag WHERE id = tag_id)), string_agg(direct_words, ' ')
        INTO renewed, fresh_words FROM written;
    PERFORM public.remember_words(concat_ws(' ', fresh_words,
        (SELECT string_agg(array_to_string(related, ' '), ' ') FROM public.members_tag WHERE id = ANY (changed))));
    -- Deeper in triggers, the tag has just been made for a member that is being saved, and no other member has it.
    IF renewed IS NOT NULL AND pg_trigger_depth() <= 1 THEN
        UPDATE public.members_member SET search_vector = NULL WHERE offers && renewed OR seeks && renewed;
    END IF;
END $$;

CREATE FUNCTION tag_names_changed() RETURNS trigger LANGUAGE plpgsql
AS $$
BEGIN
    PERFORM public.lay_out_tags(array_agg(DISTINCT tag_id)) FROM changed HAVING count(*) > 0;
    RETURN NULL;
END $$;

CREATE TRIGGER tag_names_added AFTER INSERT ON members_tagname
    REFERENCING NEW TABLE AS changed FOR EACH STATEMENT EXECUTE FUNCTION tag_names_changed();
CREATE TRIGGER tag_names_removed AFTER DELETE ON members_tagname
    REFERENCING OLD TABLE AS changed FOR EACH STATEMENT EXECUTE FUNCTION tag_names_changed();

CREATE FUNCTION tag_names_moved() RETURNS trigger LANGUAGE plpgsql
AS $$
BEGIN
    PERFORM public.lay_out_tags(array_agg(DISTINCT tag_id))
        FROM ((TABLE earlier EXCEPT TABLE later) UNION (TABLE later EXCEPT TABLE earlier)) AS changed
        HAVING count(*) > 0;
    RETURN NULL;
END $$;

CREATE TRIGGER tag_names_moved AFTER UPDATE ON members_tagname
    REFERENCING OLD TABLE AS earlier NEW TABLE AS later FOR EACH STATEMENT EXECUTE FUNCTION tag_names_moved();

CREATE FUNCTION tags_changed() RETURNS trigger LANGUAGE plpgsql
AS $$
BEGIN
    PERFORM public.lay_out_tags(array_agg(id)) FROM (TABLE later EXCEPT TABLE earlier) AS changed HAVING count(*) > 0;
    RETURN NULL;
END $$;

CREATE TRIGGER tags_changed AFTER UPDATE ON members_tag
    REFERENCING OLD TABLE AS earlier NEW TABLE AS later FOR EACH STATEMENT EXECUTE FUNCTION tags_changed();

-- Each of these sought names with each offer that covers it. A name that is no term also means the tags with the same
-- stems, with or without a word such as „paslaugos“.
CREATE FUNCTION covering(names text[]) RETURNS TABLE (sought text, offer varchar) LANGUAGE sql STABLE
-- With stale statistics, as after loading the vocabulary, nested loops would repeat whole joins for every tag.
SET enable_nestloop = off
SET jit = off
AS $$
    WITH known AS (
        SELECT sought, tag.id, tag.group_id FROM unnest(names) AS sought
            LEFT JOIN public.members_tagname AS name ON name.key = public.tag_key(sought)
            LEFT JOIN public.members_tag AS tag ON tag.id = name.tag_id
    ), stemmed AS MATERIALIZED (
        SELECT sought, public.name_stems(wording) AS stems
        FROM known, unnest(ARRAY[sought, regexp_replace(sought, '\m(darbai|paslaug\w+|services?)\M', '', 'gi')]) AS wording
        WHERE group_id IS NULL
    ), meant AS (
        SELECT sought, id FROM known
        UNION
        SELECT sought, tag_id FROM stemmed JOIN public.members_tagname AS name USING (stems) WHERE stems <> '{}'
    )
    SELECT DISTINCT sought, tag.name_lt FROM meant
        JOIN (SELECT tag_id, unnest(covers) AS id FROM public.members_tagcoverage) AS coverage USING (id)
        JOIN public.members_tag AS tag ON tag.id = coverage.tag_id
$$;

CREATE FUNCTION offers_covering(names text[]) RETURNS varchar[] LANGUAGE sql STABLE
AS $$ SELECT ARRAY(SELECT DISTINCT offer FROM public.covering(names)) $$;

-- The offers that cover a term of any of the groups with these slugs.
CREATE FUNCTION offers_in_groups(slugs text[]) RETURNS varchar[] LANGUAGE sql STABLE
AS $$
    SELECT ARRAY(
        SELECT name_lt FROM public.members_tag WHERE id = ANY (ARRAY(
            SELECT tag_id FROM public.members_tagcoverage WHERE covers && ARRAY(
                SELECT id FROM public.members_tag
                WHERE group_id = ANY (ARRAY(SELECT id FROM public.members_taggroup WHERE slug = ANY (slugs)))))))
$$;

-- Keep the words of a text (bare, of 4 letters and more) as what a typo may have been meant to be.
-- Writers with new words wait for each other, so that two of them can never wait for one another's words.
-- It replaces the function in `search.sql`, whose join reads all the known words for every text.
CREATE OR REPLACE FUNCTION remember_words(text) RETURNS void LANGUAGE plpgsql
AS $$
DECLARE
    typed text[] := ARRAY(
        SELECT word FROM string_to_table(public.bare($1), ' ') AS word WHERE length(word) BETWEEN 4 AND 60);
    fresh text[] := ARRAY(SELECT unnest(typed) EXCEPT SELECT word FROM public.members_searchword WHERE word = ANY (typed));
BEGIN
    IF fresh <> '{}' THEN
        PERFORM pg_advisory_xact_lock(hashtext('members_searchword'));
        INSERT INTO public.members_searchword (word) SELECT unnest(fresh) ON CONFLICT DO NOTHING;
    END IF;
END $$;

CREATE AGGREGATE joined_vectors(tsvector) (SFUNC = tsvector_concat, STYPE = tsvector, INITCOND = '');

-- Names and codes (A); offers, the terms that they name, certificates and summaries (B); broader terms, related words,
-- place, areas and website (C); needs, by their own names only, and descriptions (D). The name is also glued together
-- ("alfaled" for "Alfa LED") and shortened to its first letters, and the beginnings of its words are marked.
CREATE OR REPLACE FUNCTION member_lay_out() RETURNS trigger LANGUAGE plpgsql
-- Planning again for each member takes longer than the work. An import makes the tables grow under the plans that are
-- kept, so these must use the indexes even while the tables are small.
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET jit = off
AS $$
DECLARE
    place text;
    activities text;
    offered text;
    covered tsvector;
    sought text;
    certified text := array_to_string(NEW.certifications, ' ');
    name text := public.bare(NEW.name);
BEGIN
    NEW.offers := public.canonical_tags(NEW.offers);
    NEW.seeks := public.canonical_tags(NEW.seeks);
    -- As people write it: "Kauno r. sav.", "Marijampolės savivaldybė".
    SELECT concat_ws(' ', town.name_lt, town.name_en, 'savivaldybė sav municipality',
        CASE WHEN town.name_lt LIKE '% rajonas' THEN 'r raj' WHEN town.name_lt LIKE '% miestas' THEN 'm' END,
        county.name_lt, county.name_en) INTO place
        FROM public.members_municipality AS town JOIN public.members_county AS county ON county.code = town.county_id
        WHERE town.code = NEW.municipality_id;
    SELECT string_agg(concat_ws(' ', area.name_lt, area.name_en), ' ') INTO activities
        FROM public.members_member_areas AS active JOIN public.members_area AS area ON area.id = active.area_id
        WHERE active.member_id = NEW.id;
    SELECT string_agg(concat_ws(' ', name_lt, name_en), ' '), public.joined_vectors(coverage.search_vector)
        INTO offered, covered
        FROM public.members_tag AS tag JOIN public.members_tagcoverage AS coverage ON coverage.tag_id = tag.id
        WHERE name_lt = ANY (NEW.offers);
    sought := public.tag_words(ARRAY(SELECT id FROM public.members_tag WHERE name_lt = ANY (NEW.seeks)), false);
    -- People write "ISO 9001" and "ISO9001", so each is also stored as the other.
    certified := concat_ws(' ', certified,
        regexp_replace(certified, '([[:alpha:]])[ -]([0-9])', '\1\2', 'g'),
        regexp_replace(certified, '([[:alpha:]])([0-9])', '\1 \2', 'g'));
    NEW.search_vector :=
        setweight(public.words_of(concat_ws(' ', NEW.name, NEW.legal_name, NEW.company_code, NEW.vat_code)), 'A')
        || setweight(to_tsvector('pg_catalog.simple', replace(name, ' ', '')), 'A')
        || (SELECT '''=' || string_agg(left(word, 1), '') || ''':1A'
            FROM regexp_split_to_table(name, ' ') AS word)::tsvector
        || (SELECT string_agg(DISTINCT '''^' || left(word, letters) || ''':1B', ' ')
            FROM regexp_split_to_table(public.bare(concat_ws(' ', NEW.name, NEW.legal_name, offered)), ' ') AS word,
                generate_series(1, 2) AS letters)::tsvector
        || setweight(public.words_of(concat_ws(' ', certified, NEW.summary_lt, NEW.summary_en)), 'B')
        || covered
        || setweight(public.words_of(concat_ws(' ', place, activities, NEW.website)), 'C')
        || setweight(public.words_of(concat_ws(' ', sought, NEW.description_lt, NEW.description_en)), 'D');
    PERFORM public.remember_words(concat_ws(' ', NEW.name, NEW.legal_name, NEW.summary_lt, NEW.summary_en, place,
        activities, array_to_string(NEW.certifications, ' ')));
    RETURN NEW;
END $$;

CREATE TRIGGER public_changed AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON members_taggroup
    FOR EACH STATEMENT EXECUTE FUNCTION public_changed();
CREATE TRIGGER public_changed AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON members_tagcoverage
    FOR EACH STATEMENT EXECUTE FUNCTION public_changed();

SELECT lay_out_tags(ARRAY(SELECT id FROM members_tag)) WHERE EXISTS (SELECT FROM members_tag);
