-- How the vocabulary finds a member's Lithuanian summary and description. Reading them takes too long for a search, so
-- the member's vector keeps a mark for each mention: "#7|3|varis = copper" has the term, the clause and the kind.

-- Words of different clauses make no term together. A denial or a need applies to a whole list, as in „neatliekame
-- suvirinimo, frezavimo ir dažymo“, so its statement is left out. A contrast or another verb begins a new statement.
CREATE FUNCTION clauses(summary text, description text) RETURNS text[] LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
BEGIN
    RETURN ARRAY(
        SELECT clause
        FROM regexp_split_to_table(
                summary || E'\n' || description, '[.;!?](\s|$)|[\r\n|]|, (?=(bet|tačiau|o|\S+[aio]me) )') AS statement,
            regexp_split_to_table(statement, '[,:](\s|$)') AS clause,
            split_part(statement, ',', 1) AS opening,
            left(statement, strpos(statement, clause) + length(clause)) AS up_to_clause
        WHERE clause <> '' AND (NOT public.offers_nothing(statement)
            -- In „atliekame suvirinimą, dažymo neatliekame“ the opening has a verb of its own, which the denial spares.
            -- It also spares the clauses before it, unless only the denial can explain their genitive.
            OR (opening ~ '[aio]me\M'
                AND (clause !~ '(o|ų|[oė]s)$'
                    OR public.bare(clause) ~ '\m(teikia|atlieka|siulo|gamina|daro)me\M'
                    OR public.bare(clause) ~ '[aio]me .*\m(iki \d\S*|is( \S+io)?) \S+$')
                AND NOT public.offers_nothing(up_to_clause))));
END $$;

-- The words that find a description with this term or this kind of it. Of broader terms only the names count,
-- because a description mentions many things in passing.
CREATE FUNCTION described_words(term_id bigint, kind text) RETURNS text LANGUAGE plpgsql STABLE
AS $$
BEGIN
    RETURN (
        SELECT coalesce(kind, public.tag_words(ARRAY[term_id], true) || ' ' || public.tag_words(covers, false))
        FROM public.members_tagcoverage WHERE tag_id = term_id);
END $$;

-- The words and the marks of the terms that the clauses name, unless these offers cover them anyway.
CREATE FUNCTION described_vector(clauses text[], offers varchar[]) RETURNS tsvector LANGUAGE plpgsql STABLE
AS $$
DECLARE
    covered bigint[] := ARRAY(
        SELECT unnest(covers) FROM public.members_tagcoverage
        WHERE tag_id = ANY (ARRAY(SELECT id FROM public.members_tag WHERE name_lt = ANY (offers))));
BEGIN
    RETURN (
        SELECT coalesce(public.words_of(string_agg(public.described_words(term_id, kind), ' ' ORDER BY term_id, kind))
            || array_to_tsvector(array_agg(format('#%s|%s|%s', term_id, place, kind))), '')
        FROM (
            SELECT term_id, kind, min(place) AS place
            FROM unnest(clauses) WITH ORDINALITY AS numbered (clause, place), public.wordings_in(clause)
            WHERE kind IS NOT NULL OR term_id <> ALL (covered)
            GROUP BY term_id, kind
        ) AS mentioned);
END $$;

-- The query for the members whose texts mention a term.
CREATE FUNCTION mentions_of(term_id bigint) RETURNS tsquery LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
BEGIN
    RETURN format('''#%s|'':*', term_id)::tsquery;
END $$;

CREATE FUNCTION mentions_in(search_vector tsvector) RETURNS TABLE (term_id bigint, place integer, kind text)
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE ROWS 5
AS $$
BEGIN
    RETURN QUERY
    SELECT parts[1]::bigint, parts[2]::integer, nullif(parts[3], '')
    FROM unnest(tsvector_to_array(search_vector)) AS mark, string_to_array(substr(mark, 2), '|') AS parts
    WHERE starts_with(mark, '#');
END $$;
