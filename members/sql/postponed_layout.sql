-- Loading a vocabulary concerns every tag and member, so it does the triggers' work itself, once and in short statements.

-- Bring the coverage of these tags up to date, and return the names of those whose coverage has changed.
CREATE FUNCTION renew_coverage(affected bigint[]) RETURNS varchar[] LANGUAGE plpgsql
-- An import makes thousands of tags, and planning again for each takes longer than the work.
SET plan_cache_mode = force_generic_plan
AS $$
DECLARE
    renewed varchar[];
    fresh_words text;
BEGIN
    -- A tag without names is about to be deleted.
    DELETE FROM public.members_tagcoverage AS coverage WHERE tag_id = ANY (affected)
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
        (SELECT string_agg(array_to_string(related, ' '), ' ') FROM public.members_tag WHERE id = ANY (affected))));
    RETURN renewed;
END $$;

-- Bring the coverage up to date after these tags or their names have changed, and then the members that it concerns.
-- While the setting `portal.tag_layout` postpones that, only note in it that the work is due.
CREATE OR REPLACE FUNCTION lay_out_tags(changed bigint[]) RETURNS void LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan
AS $$
DECLARE
    affected bigint[] := changed || ARRAY(SELECT tag_id FROM public.members_tagcoverage WHERE covers && changed);
    renewed varchar[];
    wordings text[] := ARRAY(
        SELECT unnest(related_stems || ARRAY(
            SELECT array_to_string(stems, ' ') FROM public.members_tagname WHERE tag_id = term.id))
        FROM public.members_tag AS term WHERE id = ANY (changed) AND group_id IS NOT NULL);
BEGIN
    IF current_setting('portal.tag_layout', true) IN ('postponed', 'due') THEN
        PERFORM set_config('portal.tag_layout', 'due', true);
        RETURN;
    END IF;
    -- Other tags may now name a changed term, in their own wording or among their broader terms.
    IF wordings <> '{}' THEN
        affected := affected || ARRAY(
            SELECT id FROM public.members_tag WHERE group_id IS NULL AND public.may_name(name_lt, wordings)
            UNION
            SELECT tag_id FROM public.members_tagcoverage WHERE covers && ARRAY(
                SELECT id FROM public.members_tag, unnest(broader) AS wider
                WHERE public.tag_key(wider) IN (SELECT key FROM public.members_tagname WHERE tag_id = ANY (changed))));
    END IF;
    renewed := public.renew_coverage(affected);
    -- Deeper in triggers, the tag has just been made for a member that is being saved, and no other member has it.
    IF pg_trigger_depth() <= 1 THEN
        UPDATE public.members_member SET search_vector = NULL
        WHERE offers && renewed OR seeks && renewed
            OR search_vector @@ ANY (ARRAY(SELECT public.mentions_of(id) FROM unnest(affected) AS id))
            OR (wordings <> '{}' AND public.may_name(summary_lt || ' ' || description_lt, wordings));
    END IF;
END $$;
