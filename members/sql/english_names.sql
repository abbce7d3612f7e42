-- What English pages show beside an offer or a need that has no English name.

-- The English name of what a phrase says with all its telling words, or NULL. Only a term's names and its kinds of two
-- wordings, as in "varis = copper", are translations. Of other wordings, neither the language nor the meaning is known.
CREATE FUNCTION exact_english_name(phrase text, terms bigint[]) RETURNS text LANGUAGE plpgsql STABLE
AS $$
DECLARE
    typed text[] := public.name_stems(array_to_string(public.telling_words(phrase), ' '));
BEGIN
    RETURN (
        SELECT english
        FROM public.wordings_in(phrase), coalesce(
            (SELECT name_en FROM public.members_tag WHERE id = term_id AND is_name),
            -- An abbreviation may be followed by its Lithuanian wording.
            substring(kind FROM '^[^=]*[[:lower:]] = ([^=]+)$')) AS english
        WHERE term_id = ANY (terms) AND stems @> typed AND english <> ''
        ORDER BY is_name DESC, english LIMIT 1);
END $$;

-- The English name of the very thing that a tag names, or "". A broader term would mistranslate it, because oak stairs
-- are not "wood". This replaces the function in `wordings.sql`, and keeps the arguments that `lay_out_tags` passes.
CREATE OR REPLACE FUNCTION english_terms(phrase text, named bigint[], placed_under varchar[]) RETURNS text
LANGUAGE plpgsql STABLE
AS $$
DECLARE
    english text := public.exact_english_name(phrase, named);
    without_object text := regexp_replace(phrase, '^(\w+(ų|o|[oė]s|aus) )+', '');
BEGIN
    IF english IS NULL AND public.is_equipment(phrase) THEN
        english := 'equipment for ' || public.exact_english_name(regexp_replace(phrase, ' \S+$', ''), named);
    -- Work with a method is the same whatever it is done on, as in „lakštų pjovimas lazeriu“. One word is not: the
    -- „dažymas“ of hair is no painting.
    ELSIF english IS NULL AND without_object ~ '[iy]mas\M'
        AND public.joined_stems(public.telling_words(without_object)) LIKE '% %'
    THEN
        english := public.exact_english_name(without_object, named);
    END IF;
    RETURN coalesce(english, '');
END $$;
