-- What English pages show beside an offer or a need that has no English name.

-- The English name of what a phrase says with all its telling words, or NULL. Only a term's names and its kinds of two
-- wordings, as in "varis = copper", are translations. Of other wordings, neither the language nor the meaning is known.
CREATE FUNCTION exact_english_name(phrase text, terms bigint[]) RETURNS text LANGUAGE plpgsql STABLE
AS $$
DECLARE
    typed text[] := public.name_stems(array_to_string(public.telling_words(phrase), ' '));
BEGIN
    RETURN (
        SELECT english FROM public.wordings_in(phrase) AS contained, LATERAL (
            SELECT key::text, name_en FROM public.members_tagname JOIN public.members_tag ON id = tag_id
            WHERE tag_id = term_id AND members_tagname.stems = contained.stems
            UNION ALL
            -- An abbreviation may be followed by its Lithuanian wording.
            SELECT split_part(kind, ' = ', 1), substring(kind FROM '^[^=]*[[:lower:]] = ([^=]+)$')
        ) AS translated (wording, english)
        WHERE term_id = ANY (terms) AND stems @> typed AND english <> ''
            -- „Įrangos plovimas“ has the stems of „plovimo įranga“, but it is about something else.
            AND public.joined_stems(public.main_words(wording)) = public.joined_stems(public.main_words(phrase))
        ORDER BY is_name DESC, english LIMIT 1);
END $$;

-- The English name of the very thing that a tag names, or "". A broader term would mistranslate it, because oak stairs
-- are not "wood". This replaces the function in `wordings.sql`, and keeps the arguments that `lay_out_tags` passes.
CREATE OR REPLACE FUNCTION english_terms(phrase text, named bigint[], placed_under varchar[]) RETURNS text
LANGUAGE plpgsql STABLE
AS $$
DECLARE
    english text := public.exact_english_name(phrase, named);
BEGIN
    -- „Darbai“ adds nothing to the name of a process, but „stiklo darbai“ is not glass.
    IF phrase ~* '(?<![iy]mo) darbai$' THEN
        RETURN '';
    END IF;
    IF english IS NULL AND public.is_equipment(phrase) THEN
        english := 'equipment for ' || public.exact_english_name(regexp_replace(phrase, ' \S+$', ''), named);
    END IF;
    RETURN coalesce(english, '');
END $$;
