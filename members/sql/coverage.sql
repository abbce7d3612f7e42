-- What the triggers store for each tag and each member. These functions replace those of `vocabulary.sql`.

-- The groups of an offer that names these tags: their own and those of their broader terms. A term that the coordinator
-- has placed is only in the group that the desk shows.
CREATE FUNCTION groups_of_tags(named bigint[]) RETURNS bigint[] LANGUAGE plpgsql STABLE
AS $$
DECLARE
    placed bigint[] := ARRAY(
        SELECT id FROM public.members_tag WHERE id = ANY (named) AND is_placed_by_hand AND group_id IS NOT NULL);
    terms bigint[] := placed
        || public.with_broader(ARRAY(SELECT unnest(named) EXCEPT SELECT unnest(public.with_broader(placed))));
BEGIN
    RETURN ARRAY(
        SELECT DISTINCT group_id FROM public.members_tag WHERE id = ANY (terms) AND group_id IS NOT NULL ORDER BY 1);
END $$;

-- The offers in any of the groups with these slugs.
CREATE OR REPLACE FUNCTION offers_in_groups(slugs text[]) RETURNS varchar[] LANGUAGE sql STABLE
AS $$
    SELECT ARRAY(
        SELECT name_lt FROM public.members_tag WHERE id = ANY (ARRAY(
            SELECT tag_id FROM public.members_tagcoverage
            WHERE groups && ARRAY(SELECT id FROM public.members_taggroup WHERE slug = ANY (slugs)))))
$$;

-- Whether a text has all the stems of any of these wordings, which are in the form of `stems_of_names`.
CREATE FUNCTION may_name(phrase text, wordings text[]) RETURNS boolean LANGUAGE plpgsql IMMUTABLE
AS $$
DECLARE
    -- The last reading is that of `need_by_participle`.
    typed text[] := public.name_stems(
        concat_ws(' ', phrase, public.with_process_nouns(phrase), regexp_replace(phrase, 'ed\M', 'ing', 'gi')));
BEGIN
    RETURN EXISTS (
        SELECT FROM unnest(wordings) AS wording
        WHERE split_part(wording, ' ', 1) = ANY (typed) AND string_to_array(wording, ' ') <@ typed);
END $$;

-- Bring the coverage up to date after these tags or their names have changed, and then the members that it concerns.
CREATE OR REPLACE FUNCTION lay_out_tags(changed bigint[]) RETURNS void LANGUAGE plpgsql
-- An import makes thousands of tags, and planning again for each takes longer than the work.
SET plan_cache_mode = force_generic_plan
AS $$
DECLARE
    affected bigint[] := changed || ARRAY(SELECT tag_id FROM public.members_tagcoverage WHERE covers && changed);
    renewed varchar[];
    wordings text[] := ARRAY(
        SELECT unnest(related_stems || ARRAY(
            SELECT array_to_string(stems, ' ') FROM public.members_tagname WHERE tag_id = term.id))
        FROM public.members_tag AS term WHERE id = ANY (changed) AND group_id IS NOT NULL);
    fresh_words text;
BEGIN
    -- Other tags may now name a changed term, in their own wording or among their broader terms.
    IF wordings <> '{}' THEN
        affected := affected || ARRAY(
            SELECT id FROM public.members_tag WHERE group_id IS NULL AND public.may_name(name_lt, wordings)
            UNION
            SELECT tag_id FROM public.members_tagcoverage WHERE covers && ARRAY(
                SELECT id FROM public.members_tag, unnest(broader) AS wider
                WHERE public.tag_key(wider) IN (SELECT key FROM public.members_tagname WHERE tag_id = ANY (changed))));
    END IF;
    -- A tag without names is about to be deleted.
    DELETE FROM public.members_tagcoverage AS coverage WHERE tag_id = ANY (changed)
        AND NOT EXISTS (SELECT FROM public.members_tagname WHERE tag_id = coverage.tag_id);
    WITH written AS (
        INSERT INTO public.members_tagcoverage
                (tag_id, covers, direct_words, all_words, groups, english_terms, as_offer, as_need)
            SELECT tag.id, covers,
                array_to_string(public.tag_words(named, false) || kinds, ' '),
                public.tag_words(covers, true),
                public.groups_of_tags(named),
                CASE WHEN tag.name_en = '' THEN public.english_terms(tag.name_lt, named, tag.broader) ELSE '' END,
                public.offer_facts(tag.id, tag.group_id IS NOT NULL, covers, kinds),
                public.need_query(tag.id, tag.name_lt, tag.group_id IS NOT NULL)
            FROM public.members_tag AS tag, public.named_tags(tag.id, tag.name_lt, tag.group_id IS NOT NULL) AS named,
                public.with_broader(named) AS covers, public.named_kinds(tag.name_lt, covers) AS kinds
            WHERE tag.id = ANY (affected) AND EXISTS (SELECT FROM public.members_tagname WHERE tag_id = tag.id)
            EXCEPT
            SELECT tag_id, covers, direct_words, all_words, groups, english_terms, as_offer, as_need
            FROM public.members_tagcoverage WHERE tag_id = ANY (affected)
        ON CONFLICT (tag_id) DO UPDATE
            SET covers = excluded.covers, direct_words = excluded.direct_words, all_words = excluded.all_words,
                groups = excluded.groups, english_terms = excluded.english_terms, as_offer = excluded.as_offer,
                as_need = excluded.as_need
        RETURNING tag_id, direct_words
    )
    SELECT array_agg((SELECT name_lt FROM public.members_tag WHERE id = tag_id)), string_agg(direct_words, ' ')
        INTO renewed, fresh_words FROM written;
    PERFORM public.remember_words(concat_ws(' ', fresh_words,
        (SELECT string_agg(array_to_string(related, ' '), ' ') FROM public.members_tag WHERE id = ANY (changed))));
    -- Deeper in triggers, the tag has just been made for a member that is being saved, and no other member has it.
    IF pg_trigger_depth() <= 1 THEN
        UPDATE public.members_member SET search_vector = NULL
        WHERE offers && renewed OR seeks && renewed
            OR search_vector @@ ANY (ARRAY(SELECT public.mentions_of(id) FROM unnest(affected) AS id))
            OR (wordings <> '{}' AND public.may_name(summary_lt || ' ' || description_lt, wordings));
    END IF;
END $$;

-- Names and codes (A); offers, the terms that they name, certificates and summaries (B); broader terms, related words,
-- place, areas and website (C); needs, by their own names only, and descriptions with their terms (D). The name is also
-- glued together ("alfaled" for "Alfa LED") and shortened to its first letters, and the beginnings of its words are
-- marked.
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
        || setweight(public.words_of(concat_ws(' ', sought, NEW.description_lt, NEW.description_en)), 'D')
        || public.described_vector(public.clauses(NEW.summary_lt, NEW.description_lt), NEW.offers);
    PERFORM public.remember_words(concat_ws(' ', NEW.name, NEW.legal_name, NEW.summary_lt, NEW.summary_en, place,
        activities, array_to_string(NEW.certifications, ' ')));
    RETURN NEW;
END $$;
