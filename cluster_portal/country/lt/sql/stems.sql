-- The stems of a name's words, sorted and once each, so that two names can be compared in any order and inflection.
-- Only endings are cut off. The stemmers of the search cut more, and would make "machines" and "machining" one word.
CREATE FUNCTION name_stems(text) RETURNS text[] LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
DECLARE
    -- These are the endings of Lithuanian nouns and adjectives, and of English plurals. The last line has those of
    -- definite adjectives, so that „minkštieji baldai“ are „minkšti baldai“.
    ending CONSTANT text := '(?<=\w{3})(i?(uose|omis|ams|ais|oms|ose|oje|ai|as|os|us|ui|a|o|u)'
        '|[ei]mis|i?ems|ims|[ey]se|[ey]je|i?es|is|ys|ei|[eiys]'
        '|ieji|[au]sis|i?(oji|ojo|osios|uju))\M';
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

-- The stems of several names, as one text with spaces for each name. "varis = copper" is two names.
CREATE FUNCTION stems_of_names(text[]) RETURNS text[] LANGUAGE sql IMMUTABLE PARALLEL SAFE
AS $$
    SELECT ARRAY(
        SELECT array_to_string(public.name_stems(name), ' ')
        FROM unnest($1) AS entry, string_to_table(entry, ' = ') AS name)
$$;
